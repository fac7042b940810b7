/**
 * Assigns crashed appends to the log's gaps, the offsets that must have been filled although no append returned them.
 * An append can fill a gap iff it was called no later than the gap's deadline, the first return among the operations
 * that must follow it. Its own return constrains nothing.
 * Deadlines grow with offsets, so an append that can fill one gap can fill all later gaps of the same value, and a
 * greedy matching works (earliest deadline first, as with the unit jobs of J. Jackson, "Scheduling a production line to
 * minimize maximum tardiness", 1955). An append that names its offset fills that gap. A gap whose value is known takes
 * the last-called append of that value, which saves the earliest ones. The remaining appends fill the gaps whose value
 * nobody saw, in order of call. The cost is O(n log n).
 */
import type { Operation } from '../operation.ts'
import type { Columns } from './history.ts'

/**
 * A log offset that a crashed append must have filled, since no completed append got it. `value` is absent if nobody
 * read it. `due` is the earliest-returning operation that shows that the log had grown past this offset.
 */
export type Gap = { readonly offset: number; readonly due: number; readonly value?: unknown }

type Appends = readonly Operation<{ readonly value: unknown }, unknown>[]

/**
 * The crashed appends of one value whose offset is unknown, in order of call. `called` is a stack of those that were
 * called early enough to fill the current gap and have not been assigned to a gap yet.
 */
type Class = { readonly appends: number[]; next: number; readonly called: number[] }

/**
 * Assigns a crashed append to each gap (a log offset that no append returned), or returns the first gap that cannot be
 * filled. `gaps` must be in order of offset, and `crashed` in order of call.
 */
export function gapFillers(
  gaps: readonly Gap[],
  crashed: readonly number[],
  operations: Appends,
  { call, end }: Columns,
): ReadonlyMap<number, number> | { readonly unfilled: Gap } {
  const inTime = (append: number | undefined, { due }: Gap): append is number =>
    append !== undefined && (call[append] as number) <= (end[due] as number)
  const { classes, named } = sortedOut(crashed, operations)
  const fillers = new Map<number, number>()
  for (const gap of gaps) {
    const exact = named.get(gap.offset)?.find((append) => fits(gap, operations[append]?.input.value))
    if (inTime(exact, gap)) fillers.set(gap.offset, exact)
    else if ('value' in gap) {
      const same = classes.get(gap.value)
      const last = same === undefined ? undefined : lastInTime(same, (append) => inTime(append, gap))
      if (last === undefined) return { unfilled: gap }
      fillers.set(gap.offset, last)
    }
  }
  const taken = new Set(fillers.values())
  const left = crashed.filter((append) => !taken.has(append) && operations[append]?.output === undefined)
  let next = 0
  for (const gap of gaps) {
    if (fillers.has(gap.offset)) continue
    const append = left[next++]
    if (!inTime(append, gap)) return { unfilled: gap }
    fillers.set(gap.offset, append)
  }
  return fillers
}

function sortedOut(crashed: readonly number[], operations: Appends) {
  const classes = new Map<unknown, Class>()
  /** The crashed appends whose offset is known, grouped by that offset. */
  const named = new Map<unknown, number[]>()
  for (const append of crashed) {
    const { input, output } = operations[append] as Appends[number]
    if (output !== undefined) {
      const same = named.get(output)
      if (same === undefined) named.set(output, [append])
      else same.push(append)
    } else {
      const same = classes.get(input.value)
      if (same === undefined) classes.set(input.value, { appends: [append], next: 0, called: [] })
      else same.appends.push(append)
    }
  }
  return { classes, named }
}

function fits(gap: Gap, value: unknown): boolean {
  return !('value' in gap) || gap.value === value
}

function lastInTime(same: Class, inTime: (append: number | undefined) => boolean): number | undefined {
  for (; inTime(same.appends[same.next]); same.next++) same.called.push(same.appends[same.next] as number)
  return same.called.pop()
}
