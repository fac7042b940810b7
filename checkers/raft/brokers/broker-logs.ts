/**
 * Checks the clients' history against the brokers' log files, with one log for each topic or queue. It decides whether
 * sends of unknown outcome took effect, and says what replaced a lost message. Unlike `raft-log`, it counts no
 * majorities, because a partition need not be on every node, and it allows a message to be stored twice. The cost is
 * O(operations + entries).
 */

import type { Budget, Checker, RunFacts } from '../../../harness/contracts/checker.ts'
import { because } from '../../../harness/core/doubts/doubt.ts'
import type { History } from '../../../harness/core/history/history.ts'
import type { MemberLog, RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LogPlace } from '../../../harness/core/raft/log.ts'
import type { KnownAnomaly } from '../../../harness/core/results/anomaly-kinds.ts'
import { undecided } from '../../../harness/core/verdict.ts'
import { namedDamage } from '../../figures.ts'
import { logChecker } from '../../log/log.ts'
import { logHistories } from '../../log/log-history.ts'
import { hasSteps } from '../../log/steps.ts'
import { totalQueue } from '../../total-queue/total-queue.ts'
import { finalLog, truncationsOf, whyUnreadable } from '../log-view.ts'
import { committedLog } from '../oracle/committed-log.ts'
import { contentOf, contentsOf } from '../oracle/contents.ts'
import { conflictsOf, limited, type Writer, writersOf } from '../oracle/durability.ts'
import { countFates } from '../oracle/fate-counts.ts'
import { logMismatches } from '../oracle/log-matching.ts'
import { whiteBox } from '../oracle/member-promises.ts'
import { incompleteness, isFailure, type Settled, settleEach } from '../oracle/settle.ts'
import { acknowledgedIndex } from './acknowledged-index.ts'
import { BROKER_LOG_ANOMALIES } from './declared.ts'
import { holesIn } from './holes.ts'
import { recheckBrokerLogs } from './recheck.ts'

const NAME = 'broker-logs'
const NO_LOGS = "there are no copies of a broker's logs"
/** At most this many lost messages of a log are reported, because tracing each reads the log again. */
const TRACED_MAX = 3

/** The checkers that detect the delivery of a message whose send failed, each with its name for that anomaly. */
const RECEIVERS = [
  [logChecker, 'aborted-read'],
  [totalQueue, 'delivered-though-failed'],
] as const

export const brokerLogs: Checker = {
  name: NAME,
  summary: "white-box: a broker's files agree, and have every acknowledged or received message, but no failed one",
  anomalies: BROKER_LOG_ANOMALIES,
  applies: ({ inside }) => inside?.logs !== undefined || NO_LOGS,
  twin: recheckBrokerLogs,
  check(history, run, budget) {
    if (run.inside?.logs === undefined) return undecided(NAME, because('missing-evidence', NO_LOGS))
    const { logged, problem } = run.inside
    const logs = new Map([...run.inside.logs].map(([name, log]) => [name, withGapsAsProblems(log)]))
    const writers = [...writersOf(history, logged).values()].flatMap((same) => (same.length === 1 ? same : []))
    const sendsTo = Map.groupBy(writers, ({ write }) => write.key)
    const settled = settleEach(history, logged, ({ key }) => logs.get(key))
    const judged = [...logs].map(([key, log]) => inOneLog(history, key, log, sendsTo.get(key) ?? []))
    const lost = judged.flatMap((each) => each.lost).map(({ invocation }) => invocation.index)
    const anomalies = limited([...judged.flatMap((each) => each.anomalies), ...receivedButGone(settled, run, budget)])
    const sends = writers.filter(({ write }) => logs.has(write.key)).length
    const result = { checker: NAME, anomalies, stats: { logs: logs.size, sends, ...countFates(settled.fates) } }
    if (anomalies.length > 0) return { ...result, verdict: 'invalid', ...namedDamage(history, { lost }) }
    const [gap] = [...sendsTo].flatMap(([key, each]) => {
      const log = logs.get(key)
      if (log === undefined && each.every(({ outcome }) => outcome !== 'ok')) return []
      const why = log === undefined ? 'no node has its log' : incompleteness(log)
      return why === undefined ? [] : [`'${key}': ${why}`]
    })
    // Without whole logs this checker does not apply, so that the other checkers alone decide the run's verdict.
    const reason = problem ?? (sends === 0 ? 'no operation is known to write to these logs' : gap)
    if (reason === undefined) return { ...result, verdict: 'valid' }
    return { ...result, verdict: 'not-applicable', reason, isSkipped: problem !== undefined || writers.length > 0 }
  },
}

/**
 * Marks a node's log as unusable if the broker has deleted its old or consumed entries, since a missing message then
 * need not be lost. The log stays usable if another node has a complete log that is committed at least as far as the
 * deleted range. A send that was overwritten within that range then counts as never logged.
 */
function withGapsAsProblems(log: RaftEvidence): RaftEvidence {
  const gapsOf = ({ events }: MemberLog) => events.filter((event) => event.type === 'snapshot')
  const whole = log.members.filter((member) => gapsOf(member).length === 0 && whyUnreadable(member) === undefined)
  const reaches = whole.map(finalLog).map(({ hardState, lastIndex }) => Math.min(hardState?.commit ?? -1, lastIndex))
  const covered = Math.max(-1, ...reaches)
  const members = log.members.map((member): MemberLog => {
    const gaps = gapsOf(member)
    if (gaps.length === 0) return member
    return gaps.every(({ index }) => index <= covered)
      ? { ...member, areGapsCovered: true }
      : { ...member, problem: 'its old entries were deleted' }
  })
  return { ...log, members }
}

function inOneLog(history: History, key: string, log: RaftEvidence, sends: readonly Writer[]) {
  const { members } = log
  const committed = committedLog(members)
  const kept = contentsOf(members.map((member) => ({ ...member, events: finalLog(member).entries })))
  const isWhole = incompleteness(log) === undefined
  const lost = sends.filter(({ outcome, write }) => isWhole && outcome === 'ok' && !kept.has(contentOf(write)))
  const failed = sends.flatMap(({ outcome, write, invocation }) => {
    const entries = outcome === 'fail' ? (kept.get(contentOf(write)) ?? []) : []
    const [proved] = entries.flatMap(({ term, index, request }) => {
      const at = committed.entries.get(index)
      return at?.entry.term === term && request?.conditional !== true ? [at] : []
    })
    if (proved === undefined) return []
    const where = `index ${proved.entry.index} (${placeOn(proved.node, proved.entry.place)})`
    const sentence = `the send of ${write.value} ended as a definite failure, but is committed at ${where}`
    return [whiteBox('failed-write-committed', sentence, [invocation.index])]
  })
  const traced = lost.slice(0, TRACED_MAX).map((send) => {
    const sentence = `the write of ${send.write.value} was acknowledged, but no node has it at the end${trace(history, members, send)}`
    return whiteBox('lost-write', sentence, [send.invocation.index])
  })
  const differences = [...holesIn(log, sends), ...conflictsOf(committed), ...logMismatches(members)]
  const anomalies = [...traced, ...failed, ...differences].map((anomaly) => ({
    ...anomaly,
    key,
    sentence: `log '${key}': ${anomaly.sentence}`,
  }))
  return { anomalies, lost }
}

/** Says which term overwrote a lost message, if a log file shows that. Otherwise says what is now at its acknowledged offset. */
function trace(history: History, members: readonly MemberLog[], { write, invocation }: Writer): string {
  for (const member of members) {
    const cut = truncationsOf(member).find(({ oldRequest }) =>
      oldRequest?.writes.some(({ value }) => value === write.value),
    )
    if (cut !== undefined)
      return `: it was entry ${cut.index} of term ${cut.oldTerm} (${placeOn(member.node, cut.oldPlace)}), which term ${cut.newTerm} overwrote`
  }
  const index = acknowledgedIndex(history, invocation.index)
  if (index === undefined) return ''
  for (const member of members) {
    const entry = finalLog(member).entryAt(index)
    const other = entry?.request?.writes[0]?.value ?? 'another record'
    if (entry !== undefined)
      return `: its offset ${index} holds ${other} of epoch ${entry.term} (${placeOn(member.node, entry.place)})`
  }
  return `: no log reaches its offset ${index}`
}

function placeOn(node: string, { file, offset }: LogPlace): string {
  return `${node}, ${file}:${offset}`
}

/** Finds the messages that a client received although the brokers' logs show that their sends failed. */
function receivedButGone({ history, fates }: Settled, run: RunFacts, budget: Budget): readonly KnownAnomaly[] {
  const gone = new Set([...fates].flatMap(([send, fate]) => (isFailure(fate) ? [send] : [])))
  if (gone.size === 0) return []
  const mayFind = (checker: Checker) =>
    checker.applies(run) === true && (checker !== logChecker || mayBePolled(history, gone))
  return RECEIVERS.flatMap(([checker, name]) =>
    (mayFind(checker) ? checker.check(history, run, budget).anomalies : []).flatMap((anomaly) => {
      const send = anomaly.name === name ? anomaly.ops.find((op) => gone.has(op)) : undefined
      if (send === undefined) return []
      const { key } = anomaly
      const sentence = `log '${key}': a client received ${JSON.stringify(history.op(send).value)}, but the logs do not keep it`
      // Resolving unknown outcomes from the logs may have added completions, which the real history does not have.
      const ops = anomaly.ops.filter((op) => op === send || history.columns.pair[op] !== send)
      return [{ ...whiteBox('received-but-gone', sentence, ops), ...(key !== undefined && { key }) }]
    }),
  )
}

/**
 * Returns false if no poll returned a record of the failed sends in `gone`. That is the usual case, and saves running the much
 * slower checker `log`. Always returns true if the history's operations are lists of sends and polls, as transactions are.
 */
function mayBePolled(history: History, gone: ReadonlySet<number>): boolean {
  const split = hasSteps(history) ? undefined : logHistories(history)
  if (split?.type !== 'logs') return true
  return split.logs.some(({ sends, polls }) => {
    const values = new Set(sends.flatMap(({ invocation, value }) => (gone.has(invocation) ? [value] : [])))
    return values.size > 0 && polls.some(({ records }) => records.some((value, i) => i % 2 === 1 && values.has(value)))
  })
}
