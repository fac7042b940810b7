import type { History } from '../harness/core/history/history.ts'
import type { CheckResult, DamagedOperations } from '../harness/core/verdict.ts'

/**
 * Statistics of a checker, as counts by name. A checker computes them for each queue or other object, and sums them.
 */
export type Figures = { readonly [figure: string]: number }

/**
 * Returns `sum` plus `figures`, added name by name. A name that only `sum` has is lost, so both should have the same
 * names.
 */
export function added(sum: Figures, figures: Figures): Figures {
  return Object.fromEntries(Object.entries(figures).map(([name, count]) => [name, (sum[name] ?? 0) + count]))
}

/** A timeline holds hardly more operations than this, and a longer list would only swell the record. */
const MOST_NAMED = 100_000

/** Returns the fields of a result that say which operations were damaged, and when the lost ones were acknowledged. */
export function namedDamage(history: History, found: DamagedOperations): Pick<CheckResult, 'lostAtMs' | 'damaged'> {
  return { ...lossTimes(history, found.lost ?? []), ...damagedOperations(found) }
}

export function damagedOperations(found: DamagedOperations): Pick<CheckResult, 'damaged'> {
  const named = Object.entries(found)
    .filter(([, invocations]) => invocations.length > 0)
    .map(([damage, invocations]) => [damage, invocations.toSorted((a, b) => a - b).slice(0, MOST_NAMED)])
  return named.length === 0 ? {} : { damaged: Object.fromEntries(named) }
}

/**
 * Counts lost writes, given by their invocations, by the time of their acknowledgement. The times keep four digits, so the result stays
 * small for any run, and the results of several keys can be added up.
 */
function lossTimes({ columns }: History, invocations: readonly number[]): Pick<CheckResult, 'lostAtMs'> {
  const lostAtMs: Record<string, number> = {}
  for (const invocation of invocations) {
    const timeNs = columns.time[Math.max(invocation, columns.pair[invocation] as number)] as number
    const timeMs = Number(Math.round(timeNs / 1e6).toPrecision(4))
    lostAtMs[timeMs] = (lostAtMs[timeMs] ?? 0) + 1
  }
  return invocations.length === 0 ? {} : { lostAtMs }
}
