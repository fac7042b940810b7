/**
 * Checks the members' Raft logs against Raft's own properties (Raft paper, Figure 3), and against the answers that
 * clients received. It is a white-box checker, and applies only if the logs were collected.
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { RaftEvidence } from '../../harness/core/raft/evidence.ts'
import { type CheckResult, undecided } from '../../harness/core/verdict.ts'
import { RAFT_LOG_ANOMALIES } from './declared.ts'
import { whyUnreadable } from './log-view.ts'
import { committedLog } from './oracle/committed-log.ts'
import { brokenDurability, conflictsOf } from './oracle/durability.ts'
import { logMismatches } from './oracle/log-matching.ts'
import { brokenPromises } from './oracle/member-promises.ts'

const NAME = 'raft-log'
const NO_LOGS = 'there are no Raft logs of this run'

export const raftLog: Checker = {
  name: NAME,
  summary: "white-box: the members' Raft logs match, keep what they promised, and have every acknowledged write",
  anomalies: RAFT_LOG_ANOMALIES,
  applies: ({ inside }) => (inside !== undefined && inside.logs === undefined) || NO_LOGS,
  check(history, { inside }) {
    if (inside === undefined) return undecided(NAME, because('missing-evidence', NO_LOGS))
    const { members, atRest } = inside.raft
    const unreadable = members.flatMap((member) => whyUnreadable(member) ?? [])
    const isWhole = atRest && unreadable.length === 0
    const anomalies = [
      ...members.flatMap(brokenPromises),
      ...logMismatches(members),
      // Durability is checked only if all logs are complete, since it counts whether an entry is on a majority.
      ...(isWhole ? brokenDurability(history, inside.raft, inside.logged) : []),
    ]
    const entries = members.reduce((sum, { events }) => sum + events.filter(({ type }) => type === 'entry').length, 0)
    const stats = { members: members.length, entries }
    if (anomalies.length > 0) return { checker: NAME, verdict: 'invalid', anomalies, stats }
    if (isWhole && entries > 0) return { checker: NAME, verdict: 'valid', anomalies, stats }
    // Without complete logs this checker does not apply, so that the other checkers alone decide the run's verdict.
    const reason =
      unreadable[0] ??
      (atRest ? 'the logs are empty' : 'the logs were copied while something may still have been under way')
    return { checker: NAME, verdict: 'not-applicable', reason, anomalies, stats }
  },
}

/**
 * Returns an invalid result if the logs contradict Raft, and otherwise none. It requires no majority and reports no
 * missing entry, so it is right at any moment, whichever nodes are members, down or behind.
 */
export function contradictionsInLogs({ members }: RaftEvidence): readonly CheckResult[] {
  const whole = members.filter((member) => whyUnreadable(member) === undefined)
  const anomalies = [
    ...conflictsOf(committedLog(whole)).slice(0, 1),
    ...whole.flatMap(brokenPromises),
    ...logMismatches(whole),
  ]
  return anomalies.length === 0
    ? []
    : [{ checker: NAME, verdict: 'invalid', anomalies, stats: { members: whole.length } }]
}
