/**
 * Finds a read of a set that is wrong about one element, whatever happened to the others. Either the read saw an
 * element that was definitely removed after every possible add, or it missed an element that was definitely added after
 * every possible absence. This finds violations in histories that set.ts declines. The cost is O(reads * changes).
 */
import type { Decision } from '../decision.ts'
import type { SetHistory } from './set-history.ts'

/** The element-by-element check is skipped if the number of reads times the number of operations exceeds this. */
const PAIRS_MAX = 20_000_000

export function misreadElement(history: SetHistory): Decision | undefined {
  const { columns, elements, elementOf, isRemove, reads, starts, seen } = history
  if (reads.length * elementOf.length > PAIRS_MAX) return undefined
  const changes: { readonly adds: number[]; readonly removes: number[] }[] = elements.map(() => ({
    adds: [],
    removes: [],
  }))
  for (const [index, element] of elementOf.entries())
    if (element >= 0) changes[element]?.[isRemove[index] === 1 ? 'removes' : 'adds'].push(index)
  const { call, end } = columns
  const isBefore = (a: number, b: number) => (end[a] as number) < (call[b] as number)
  /**
   * Returns true if one of `those` (say, an element's adds) can be its last change before the read: it was not called
   * after the read returned, and none of `others` (its removes) definitely came in between.
   */
  const canBeLast = (those: readonly number[], others: readonly number[], read: number) =>
    those.some(
      (each) => !isBefore(read, each) && !others.some((other) => isBefore(each, other) && isBefore(other, read)),
    )
  for (const [place, read] of reads.entries()) {
    const own = new Set(seen.subarray(starts[place], starts[place + 1]))
    for (const [element, { adds, removes }] of changes.entries()) {
      const isThere = own.has(element)
      const isPossible = isThere
        ? canBeLast(adds, removes, read)
        : canBeLast(removes, adds, read) || !adds.some((add) => isBefore(add, read))
      if (isPossible) continue
      const why = isThere
        ? 'saw it, though it was not there yet or had definitely been removed'
        : 'missed it, though it had definitely been added'
      return {
        type: 'violation',
        operations: [...adds, ...removes, read],
        proof: `of ${elements[element]}: the read of operation ${read} ${why}`,
      }
    }
  }
  return undefined
}
