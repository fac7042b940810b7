/**
 * Rechecks that a key has lost a write for good, which is more than recheck.ts confirms. The detectors in anomalies/ begin with a write
 * and look for the reads that miss it. This begins with the final reads, and shares only the translation of the history with them.
 */
import type { HistoryModel, KeyHistory } from './history-model.ts'

/** The reads after the index `final` count as final reads. */
export function confirmsLoss(final: number, { effect }: HistoryModel, { operations }: KeyHistory): boolean {
  const last = operations.filter((each) => each.input.f === 'read' && each.call > final && each.return !== undefined)
  const acknowledged = operations.filter((each) => each.input.f !== 'read' && (each.return ?? Infinity) < final)
  if (last.length === 0) return false
  const left = new Set<unknown>(last.flatMap(({ output }) => output))
  if (effect === undefined) {
    for (const { input } of operations) if (input.f === 'remove') left.add(input.value)
    return acknowledged.some(({ input }) => !left.has(input.value))
  }
  // The history index at which the last write ended that wrote a value seen by the final reads.
  let writtenBy = -1
  for (const { input, output, return: end = Infinity } of operations)
    if (left.has(effect(input, output).writes?.value)) writtenBy = Math.max(writtenBy, end)
  return acknowledged.some(({ input, output, call }) => call > writtenBy && effect(input, output).writes !== undefined)
}
