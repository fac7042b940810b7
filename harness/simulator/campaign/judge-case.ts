/**
 * Computes the result of a case: it runs the workload's checkers on the history, compares the members' final states,
 * and counts operations and faults. It misses a follower that acknowledges its whole log instead of the entries that it was sent,
 * which is almost harmless in raft-kv, because the leader resends from the first conflicting entry.
 */

import { overallVerdict } from '../../../checkers/compose.ts'
import type { RunFacts } from '../../contracts/checker.ts'
import type { SimSystem } from '../../contracts/sim-system.ts'
import type { Case } from '../../core/case.ts'
import { because } from '../../core/doubts/doubt.ts'
import type { History } from '../../core/history/history.ts'
import { type ClientOp, isFaultOp, TRANSACTION } from '../../core/history/op.ts'
import { outageKindOf } from '../../core/outages/requests.ts'
import type { StateHash } from '../../core/raft/evidence.ts'
import type { CaseResult } from '../../core/results/case-result.ts'
import { type CheckResult, undecided } from '../../core/verdict.ts'
import { summarize } from '../../run/judge/summary.ts'
import type { ObservableSimCluster } from '../runtime/cluster.ts'
import type { CaseParts } from './case-parts.ts'

/**
 * The checkers that are skipped for a single simulated case. `stats` would call many cases vacuous, because they have
 * only one type of operation or no effective fault. Anything that `acknowledged-writes` finds, `linearizability` finds
 * too. The final reads of a case do not wait for late replicas, which `durable-commits` needs.
 */
const SKIPPED_CHECKERS: readonly string[] = ['stats', 'acknowledged-writes', 'durable-commits']

export function judgeCase(
  { finalReads, settings }: Pick<Case, 'finalReads' | 'settings'>,
  { system, workload, check }: CaseParts,
  history: History,
  cluster: ObservableSimCluster,
): readonly CheckResult[] {
  const { raft } = system
  const stateHashes = finalReads ? hashesOfMembers(cluster, system) : []
  const inside: RunFacts['inside'] = {
    raft: { members: [], stateHashes, atRest: true },
    logged: (request) => raft?.logged(request),
  }
  const isolation = TRANSACTION in workload.schema ? system.isolation?.(settings) : undefined
  return checkCase({ workload, check }, history, { finalReads, isolation, ...(stateHashes.length > 0 && { inside }) })
}

type CaseFacts = Pick<Case, 'finalReads'> & Pick<RunFacts, 'inside'> & { readonly isolation: string | undefined }

/** Runs the checkers on a case that has just ended or was stored. A stored case lacks the nodes' final states (`inside`). */
export function checkCase(
  { workload, check }: Pick<CaseParts, 'workload' | 'check'>,
  history: History,
  { finalReads, isolation, inside }: CaseFacts,
): readonly CheckResult[] {
  const facts: RunFacts = {
    schema: workload.schema,
    ...(workload.model === undefined ? {} : { model: workload.model }),
    ...(isolation === undefined ? {} : { isolation }),
    requestedFaults: [],
    expectsFinalPhase: finalReads,
    ...(inside && { inside }),
  }
  const names = workload.checkers.filter((name) => !SKIPPED_CHECKERS.includes(name))
  const results = check(inside === undefined ? names : [...names, 'state-hash'], history, facts)
  return TRANSACTION in workload.schema && !hasCommittedWrite(history) ? [...results, NOTHING_WRITTEN] : results
}

/** Reads of an empty store fit every isolation level, so they show nothing. */
const NOTHING_WRITTEN: CheckResult = undecided('writes', because('no-success', 'no transaction that writes succeeded'))

function hasCommittedWrite(history: History): boolean {
  return history.ops().some((op) => op.type === 'ok' && op.f === TRANSACTION && outageKindOf(op) === 'write')
}

/** Returns the state hashes of the voters in the leader's configuration. Other nodes need not have the whole log. */
function hashesOfMembers(cluster: ObservableSimCluster, system: SimSystem): readonly StateHash[] {
  const voters = votersOf(cluster, system) ?? []
  const members = [...cluster.states()].filter(([node]) => voters.includes(node))
  return members.flatMap(([node, state]) => system.raft?.stateHash(node, state) ?? [])
}

/** Returns the voters in the leader's configuration, or undefined if there is no leader of a Raft cluster. */
export function votersOf(cluster: ObservableSimCluster, { raft }: SimSystem): readonly string[] | undefined {
  const leading = cluster.states().get(cluster.leader?.() ?? '')
  return leading === undefined ? undefined : raft?.view(leading).voters.flat()
}

/**
 * Returns an invalid result if nodes gave answers that do not fit the workload's schema. No client stands between a
 * simulated node and the history, so the node is at fault. The history has these operations as unknown.
 */
export function malformedAnswers(history: History): readonly CheckResult[] {
  const malformed = [...history.ops()].filter(
    (op): op is ClientOp => 'error' in op && op.error?.code === 'contract-breach',
  )
  const [first] = malformed
  if (first === undefined) return []
  const sentence = `${first.node} gave an answer of the wrong form to ${first.f}, in op ${first.index}`
  const anomalies = [{ name: 'malformed-answer', sentence, ops: [], whiteBox: true }]
  return [{ checker: 'answers', verdict: 'invalid', anomalies, stats: { malformed: malformed.length } }]
}

const END = 'end'

/** Returns false if the simulation was stopped by a limit before it could make its final reads. */
export function hasEnded({ results }: CaseResult): boolean {
  return results.every(({ checker }) => checker !== END)
}

export function notEnded(reason: string): CheckResult {
  return undecided(END, because('out-of-room', reason))
}

export function resultOf(results: readonly CheckResult[], history: History, cluster: ObservableSimCluster): CaseResult {
  const { counts, durationNs } = summarize(history)
  return {
    verdict: overallVerdict(results),
    results,
    eventHash: cluster.eventHash(),
    events: cluster.events(),
    simulatedNs: durationNs,
    operations: counts.byFunction,
    marks: Object.fromEntries([...cluster.marks()].sort(([a], [b]) => (a < b ? -1 : 1))),
    faults: faultsInForce(history),
  }
}

function faultsInForce(history: History): { readonly [family: string]: number } {
  const counts: { [family: string]: number } = {}
  for (let index = 0; index < history.length; index++) {
    if (history.columns.process[index] !== -1) continue
    const op = history.op(index)
    if (isFaultOp(op) && op.value.phase === 'verified') counts[op.f] = (counts[op.f] ?? 0) + 1
  }
  return Object.fromEntries(Object.entries(counts).sort(([a], [b]) => (a < b ? -1 : 1)))
}
