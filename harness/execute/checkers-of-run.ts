/** Chooses the checkers of a run, and the reader of its system's Raft logs. */
import { withHiddenAnomalies, withHiddenLoss } from '../../checkers/compose.ts'
import { composeWithClosing } from '../../checkers/with-closing.ts'
import { type Budget, DEFAULT_BUDGET, type RunFacts, WHITE_BOX_CHECKERS } from '../contracts/checker.ts'
import type { System } from '../contracts/system.ts'
import type { Workload } from '../contracts/workload.ts'
import { shownHistory } from '../core/history/before-closing.ts'
import type { History } from '../core/history/history.ts'
import type { Scenario } from '../core/scenario.ts'
import type { CheckResult } from '../core/verdict.ts'
import { chosenCheckers } from '../run/judge/run-facts.ts'
import type { EvidenceReader } from '../run/store/evidence.ts'
import { readRaftLog } from '../run/store/raft-log.ts'

/** On a broker with a log for each topic or queue, this checker replaces the other checkers of the nodes' internal state. */
export const BROKER_CHECKER = 'broker-logs'

/** Returns the workload's checkers, plus one for any outage limit, and white-box checkers if there is evidence from inside nodes. */
export function checkersOf(workload: Workload, facts: RunFacts): readonly string[] {
  const { inside, maxOutageMs } = facts
  const own = [...chosenCheckers(workload, facts), ...(facts.terms ? ['terms'] : [])]
  const checkers = [...new Set([...own, ...(maxOutageMs === undefined ? [] : ['availability'])])]
  if (inside === undefined || (inside.logs?.size === 0 && inside.problem === undefined)) return checkers
  return [...checkers, ...(inside.logs === undefined ? WHITE_BOX_CHECKERS : [BROKER_CHECKER])]
}

/**
 * Runs the named checkers. A checker may stop at its first violation, so this then searches for a lost write behind it. If `--expect` names an
 * anomaly, it searches for all hidden anomalies.
 */
export function checkRun(
  names: readonly string[],
  whole: History,
  facts: RunFacts,
  budget: Budget,
  { expect }: Pick<Scenario, 'expect'>,
): readonly CheckResult[] {
  const results = composeWithClosing(names, whole, facts, budget)
  if (results.every(({ verdict }) => verdict !== 'invalid')) return results
  const history = shownHistory(whole, results)
  const found = { results: withHiddenLoss(results, history, facts) }
  return (expect?.anomaly === undefined ? found : withHiddenAnomalies(found, facts, () => history)).results
}

export function budgetOf({ searchSteps, searchBytes }: Scenario): Budget {
  return { steps: searchSteps ?? DEFAULT_BUDGET.steps, bytes: searchBytes ?? DEFAULT_BUDGET.bytes }
}

/** Returns the reader of the system's Raft log, or an empty object if ordeal cannot read that log. */
export function raftLogOf(system: System, workload?: Workload): { readonly raftLog?: EvidenceReader } {
  if (workload?.rewritesLogs) return {}
  if (system.runtime === 'containers') return system.raftLog === undefined ? {} : { raftLog: system.raftLog }
  const { raft } = system
  return raft === undefined ? {} : { raftLog: { read: readRaftLog, logged: (request) => raft.logged(request) } }
}
