/**
 * Rechecks that a key has lost a write for good, which is more than recheck.ts confirms. The detectors in anomalies/ begin with a write
 * and look for the reads that miss it. This begins with the final reads, and shares only the translation of the history with them.
 */
import type { HistoryModel, KeyHistory, KeyOperation } from './history-model.ts'

/** The reads after the index `final` count as final reads. */
export function confirmsLoss(final: number, { effect }: HistoryModel, keyHistory: KeyHistory): boolean {
  if (effect === undefined) return lostElements(final, keyHistory).length > 0
  const { operations } = keyHistory
  const { acknowledged, left } = endOf(final, keyHistory)
  // The history index at which the last write ended that wrote a value seen by the final reads.
  let writtenBy = -1
  for (const { input, output, return: end = Infinity } of operations)
    if (left.has(effect(input, output).writes?.value)) writtenBy = Math.max(writtenBy, end)
  return acknowledged.some(({ input, output, call }) => call > writtenBy && effect(input, output).writes !== undefined)
}

/** Returns the acknowledged writes to a set or list that no final read shows, and that nobody may have removed. */
export function lostElements(final: number, keyHistory: KeyHistory): readonly KeyOperation[] {
  const { acknowledged, left } = endOf(final, keyHistory)
  for (const { input } of keyHistory.operations) if (input.f === 'remove') left.add(input.value)
  return acknowledged.filter(({ input }) => !left.has(input.value))
}

/** Returns what the final reads show, and the writes that they should know of. Without a final read there are no such writes. */
function endOf(
  final: number,
  { operations }: KeyHistory,
): { readonly left: Set<unknown>; readonly acknowledged: readonly KeyOperation[] } {
  const last = operations.filter((each) => each.input.f === 'read' && each.call > final && each.return !== undefined)
  const acknowledged = operations.filter((each) => each.input.f !== 'read' && (each.return ?? Infinity) < final)
  return { left: new Set(last.flatMap(({ output }) => output)), acknowledged: last.length === 0 ? [] : acknowledged }
}
