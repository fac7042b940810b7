/** Counts what one attempt of a directed scenario acknowledged and damaged. */
import type { History } from '../../core/history/history.ts'
import type { OpSchema } from '../../core/history/op-schema.ts'
import type { ScriptRecord, Violation } from '../../core/results/script-record.ts'
import { type Totals, totalsOf } from '../../core/results/totals.ts'
import { summarize } from '../judge/summary.ts'

export function attemptTotals(
  { verdict, results, violations }: Pick<ScriptRecord, 'verdict' | 'results' | 'violations'>,
  history: History,
  schema: OpSchema,
): Totals {
  const calls = Object.entries(summarize(history).counts.byFunction).filter(([f]) => !schema[f]?.outsideModel)
  // A refuted fact may show damage in the nodes' files that no client saw, so the checkers' counts are then only lower bounds.
  const isUnseen = verdict === 'invalid' && results.every((each) => each.isMonitor || each.verdict !== 'invalid')
  const totals = totalsOf({
    results,
    verdict: isUnseen ? 'unknown' : verdict,
    counts: { byFunction: Object.fromEntries(calls) },
  })
  if (violations === undefined) return totals
  // From outside, the closing reads tell a loss from a stale read, which linearizability alone cannot.
  const atLeast = (violation: Violation) => ({ count: Number(violations.includes(violation)), isExact: false })
  return {
    ...totals,
    lost: totals.lost?.count ? totals.lost : atLeast('lost-write'),
    stale: totals.stale && atLeast('stale-read'),
  }
}
