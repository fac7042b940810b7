/** Finds a counter that is too low, and a queue or stack that is empty too early, even if every unknown outcome is read in its favour. */
import { append } from '../contents.ts'
import type { CounterInput, CounterOutput } from '../models/counter.ts'
import { answered, countEarly, type Loss, type Span } from './loss.ts'

type Change = { readonly call: number; readonly end: number; readonly amount: number }
type Look = Change & { readonly index: number; readonly isExamined: boolean }
type Shortfall = Look & { readonly least: number }

export function lossInCounter(spans: readonly Span<CounterInput, CounterOutput>[]): Loss | undefined {
  const changes = spans.flatMap(({ input, call, end }) => (input.f === 'add' ? { call, end, amount: input.value } : []))
  // Larger sums are rounded, and then depend on the order of the adds.
  const isExact = changes.every(({ amount }) => Number.isInteger(amount))
  if (!isExact || !Number.isSafeInteger(changes.reduce((sum, { amount }) => sum + Math.abs(amount), 0)))
    return undefined
  const looks = answered(spans).flatMap(({ index, input, output, call, end, isExamined }) =>
    input.f === 'read' && typeof output === 'number' ? { index, call, end, isExamined, amount: output } : [],
  )
  const found = firstShortfall(changes, looks)
  if (found === undefined) return undefined
  const sentence = `the read (operation ${found.index}) returned ${found.amount}, but earlier answers make at least ${found.least}`
  return { read: found.index, writes: [], sentence }
}

/** An input without a value is a take. A take counts if it may have removed an acknowledged value. */
export function lossInContainer(spans: readonly Span<{ readonly value: unknown }, unknown>[]): Loss | undefined {
  const done = answered(spans)
  const puts = done.filter(({ input }) => input.value !== null)
  const untaken = new Map<unknown, Span<unknown, unknown>[]>()
  for (const put of puts) append(untaken, put.input.value, put)
  const takes = spans
    .filter(({ input }) => input.value === null)
    .sort((a, b) => a.call - b.call)
    .filter(({ output }) => output === undefined || untaken.get(output)?.pop() !== undefined)
  const changes = [
    ...puts.map(({ call, end }) => ({ call, end, amount: 1 })),
    ...takes.map(({ call, end }) => ({ call, end, amount: -1 })),
  ]
  const looks = done.flatMap(({ index, input, output, call, end, isExamined }) =>
    input.value === null && output === null ? { index, call, end, isExamined, amount: 0 } : [],
  )
  const found = firstShortfall(changes, looks)
  if (found === undefined) return undefined
  const sentence = `the take (operation ${found.index}) found nothing, but at least ${found.least} of the acknowledged values cannot have been taken by then`
  return { read: found.index, writes: [], sentence }
}

/**
 * An increase counts once it was acknowledged, and a decrease as soon as it was called. An increase of unknown outcome counts
 * once a read has shown more than the acknowledged ones can make. `looks` are in order of return.
 */
function firstShortfall(changes: readonly Change[], looks: readonly Look[]): Shortfall | undefined {
  const increases = answered(changes.filter(({ amount }) => amount > 0))
  const decreases = changes.filter(({ amount }) => amount < 0).sort((a, b) => a.call - b.call)
  const gained = runningSums(increases)
  const spent = runningSums(decreases)
  const byCall = increases.toSorted((a, b) => a.call - b.call)
  const begun = runningSums(byCall)
  // For each number of reads, this holds the sum of the unknown increases that those reads have shown.
  const surplus = [0]
  for (const look of looks) {
    const certain = gained[countEarly(increases, ({ end }) => end < look.call)] as number
    const shown = surplus[countEarly(looks, ({ end }) => end < look.call)] as number
    const least = certain + shown + (spent[countEarly(decreases, ({ call }) => call <= look.end)] as number)
    if (look.isExamined && look.amount < least) return { ...look, least }
    const explained = begun[countEarly(byCall, ({ call }) => call <= look.end)] as number
    surplus.push(Math.max(surplus.at(-1) as number, look.amount - explained))
  }
  return undefined
}

function runningSums(changes: readonly Change[]): readonly number[] {
  const sums = [0]
  for (const { amount } of changes) sums.push((sums.at(-1) as number) + amount)
  return sums
}
