/** Counts what one attempt of a directed scenario acknowledged and damaged. */
import { whyUnreadable } from '../../../checkers/raft/log-view.ts'
import { brokenDurability } from '../../../checkers/raft/oracle/durability.ts'
import type { ScriptEvidence } from '../../contracts/script.ts'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { CLOSING_READS, type ScriptRecord } from '../../core/results/script-record.ts'
import { type Totals, totalsOf } from '../../core/results/totals.ts'
import { summarize } from '../judge/summary.ts'
import type { ClosingReads } from './closing-reads.ts'
import { registerCalls } from './register-calls.ts'

export function attemptTotals(
  { verdict, results, violations, damage }: Pick<ScriptRecord, 'verdict' | 'results' | 'violations' | 'damage'>,
  evidence: ScriptEvidence,
  schema: OpSchema,
  closing?: ClosingReads,
): Totals {
  const calls = Object.entries(summarize(evidence.history).counts.byFunction).filter(([f]) => !schema[f]?.outsideModel)
  // A refuted fact may show damage in the nodes' files that no client saw, so the checkers' counts are then only lower bounds.
  const isUnseen = verdict === 'invalid' && results.every((each) => each.isMonitor || each.verdict !== 'invalid')
  const counts = { byFunction: Object.fromEntries(calls) }
  const totalsIn = (some: typeof results) =>
    totalsOf({ results: some, verdict: isUnseen ? 'unknown' : verdict, counts })
  // The closing reads count only losses, and only in a sample. Other checkers look for stale reads.
  const { stale } = totalsIn(results.filter(({ checker }) => checker !== CLOSING_READS))
  const totals = { ...totalsIn(results), stale }
  if (verdict === 'valid' && closing?.reads && !totals.lost?.isExact)
    return { ...totals, readBack: writesReadBack(evidence, closing.reads) }
  if (violations === undefined && !totals.stale?.count) return totals
  // To linearizability, a lost write looks like a stale read. The closing reads or the members' logs tell them apart.
  const lost = violations ? Number(damage?.kind === 'lost' && !damage.wasOnlyRead) : lostInLogs(evidence)
  const isStale = violations ? damage?.kind === 'stale' : lost === 0
  return {
    ...totals,
    lost: totals.lost?.count && (lost > 0 || damage === undefined) ? totals.lost : { count: lost, isExact: false },
    stale: isStale && totals.stale?.count ? totals.stale : totals.stale && { count: Number(isStale), isExact: false },
  }
}

function writesReadBack({ history }: ScriptEvidence, reads: readonly number[]): number {
  return [...registerCalls(history.ops()).values()].filter((calls) => {
    const values = calls.filter(({ index }) => reads.includes(index)).map(({ value }) => value)
    return calls.some(({ f, end, value }) => f === 'write' && end < Infinity && values.includes(value))
  }).length
}

function lostInLogs({ history, raft, logged }: ScriptEvidence): number {
  if (!raft.atRest || raft.members.length === 0 || raft.members.some((member) => whyUnreadable(member))) return 0
  // A removed member's log stays behind, so a missing majority proves nothing. Only a write that every log lacks counts.
  const [first = [], ...others] = raft.members.map((member) =>
    brokenDurability(history, { ...raft, members: [member] }, logged).flatMap(({ name, ops }) =>
      name === 'lost-write' ? ops : [],
    ),
  )
  return first.filter((op) => others.every((ops) => ops.includes(op))).length
}
