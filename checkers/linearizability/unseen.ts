/**
 * Leaves out operations of unknown outcome that can make no difference: reads, and writes of values that nobody saw. If
 * the other operations can be explained with such a write, they can be explained without it: it may never have
 * happened, and whatever saw the register after it saw another value, so another write came between. Each of these
 * operations would double the work of the search.
 * Nothing is left out if an operation showed only which value the register did not hold, because an unseen write may be
 * the reason. The cost is O(operations), except for chains of compare-and-sets of unknown outcome.
 */
import type { Scalar } from 'porcupine-ts'
import type { HistoryModel, KeyHistory, KeyOperation } from './history-model.ts'

export function withoutUnseen(keyHistory: KeyHistory, { effect }: HistoryModel): KeyHistory {
  if (effect === undefined) return keyHistory
  const { operations } = keyHistory
  const isUnknown = ({ return: end }: KeyOperation) => end === undefined
  const effects = operations.map(({ input, output }) => effect(input, output))
  if (!operations.some(isUnknown) || effects.some(({ differsFrom }) => differsFrom !== undefined)) return keyHistory
  const seen = new Set<Scalar | null>(
    operations.flatMap((each, i) => (isUnknown(each) ? [] : (effects[i]?.observes?.value ?? []))),
  )
  // If somebody saw the value that a compare-and-set writes, its expected value counts as seen too, so the write of
  // that value must also stay. Repeat this until nothing changes.
  for (let before = -1; before < seen.size; ) {
    before = seen.size
    for (const { writes, observes } of effects)
      if (writes !== undefined && observes?.value != null && seen.has(writes.value)) seen.add(observes.value)
  }
  const kept = operations.filter((each, i) => {
    const writes = effects[i]?.writes
    return !isUnknown(each) || (writes !== undefined && seen.has(writes.value))
  })
  return kept.length === operations.length ? keyHistory : { ...keyHistory, operations: kept }
}
