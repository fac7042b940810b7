/** Weakens a register's history so that its reads may be stale. A violation that remains has another cause. */
import type { KeyOperation, RegisterModel } from './history-model.ts'

/** `original` is the operation as it was recorded. The weakened one allows every order that the original allows. */
export type Weakened = KeyOperation & { readonly original: KeyOperation }

/**
 * Lets each read begin as early as the first write of its value. Final reads that all agree must still be current. A refused
 * compare-and-set that returns a value counts as a read, unless it went through the store's log.
 */
export function allowingStaleReads(
  { effect }: RegisterModel,
  operations: readonly KeyOperation[],
  final: number,
  hasOneLog = false,
): readonly Weakened[] {
  const writers = Map.groupBy(operations, ({ input, output }) => effect(input, output).writes?.value)
  const finalReads = operations.filter(({ call, output }) => call > final && output !== undefined)
  const isSettled = new Set(finalReads.map(({ output }) => JSON.stringify(output))).size === 1
  return operations.map((original) => {
    const { observes, writes } = effect(original.input, original.output)
    const isCurrent = (isSettled && original.call > final) || (hasOneLog && original.input.f === 'cas')
    if (observes === undefined || writes !== undefined || isCurrent) return { ...original, original }
    return { ...original, original, call: Math.min(original.call, writers.get(observes.value)?.[0]?.call ?? 0) }
  })
}
