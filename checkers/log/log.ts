/**
 * Checks append-only logs: every acknowledged record stays at its offset, appears once, and all readers see the same
 * order. It follows Jepsen's kafka workload (jepsen.tests.kafka). Two things are allowed: records of other processes
 * between two sends of a process, and polls that lag behind. Operations with steps (steps.ts) add the rules for
 * transactions and consumer groups.
 * The cost is O(n log n) for n sends and offsets polled.
 */
import type { Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, concluded, undecided } from '../../harness/core/verdict.ts'
import { added, type Figures, namedDamage } from '../figures.ts'
import { opsOf } from '../operation-text.ts'
import { finalPhaseStart } from '../stats.ts'
import {
  duplicates,
  inconsistentOffsets,
  missedRecords,
  overwrittenRecords,
  reachedSince,
  unsentReads,
} from './contents.ts'
import { damageOf, totalDamage } from './damage.ts'
import { LOG_ANOMALIES } from './declared.ts'
import { type JudgedSteps, judgeSteps } from './judge-steps.ts'
import { columnsOf, NO } from './log-columns.ts'
import { type LogHistory, logHistories, POLL, type Poll, SEND } from './log-history.ts'
import { LogTable } from './log-table.ts'
import { LogValues } from './log-values.ts'
import {
  ALL_ODDITY_NAMES,
  figuresOf,
  findingsOf,
  type JudgedLog,
  ODDITY_NAMES,
  type Oddity,
  type OddityName,
  restatedLoss,
} from './oddity.ts'
import { pollOrder, sendOrder } from './order.ts'
import { recheckLog } from './recheck.ts'
import { withoutExpired } from './retention.ts'
import { hasSteps, stepOperations } from './steps.ts'

const NAME = 'log'

export const logChecker: Checker = {
  name: NAME,
  summary:
    'every acknowledged record of a log stays at its offset, once, in one order, and every poll that passes shows it',
  anomalies: LOG_ANOMALIES,
  applies: ({ schema }) =>
    schema[SEND] === undefined || schema[POLL] === undefined ? 'the workload has no logs' : true,
  check: judged,
  twin: (history, { windows }, keys) =>
    (hasSteps(history) ? [history] : partsOf(history, keys)).flatMap((part) => recheckLog(part, windows)),
}

function judged(history: History, run: RunFacts): CheckResult {
  const finalPhase = run.expectsFinalPhase ? (finalPhaseStart(history) ?? Infinity) : 0
  const result = hasSteps(history) ? judgedSteps(history, finalPhase) : judgedPlain(history, run, finalPhase)
  return withoutExpired(result, history, run)
}

function judgedSteps(history: History, finalPhase: number): CheckResult {
  const problems: string[] = []
  const found = judgeSteps(stepOperations(history, problems), finalPhase)
  if (problems.length > 0)
    return undecided(NAME, because('unreadable-history', `the history has no log's values: ${problems[0]}`))
  return resultOf(history, found, ALL_ODDITY_NAMES)
}

function judgedPlain(history: History, run: RunFacts, finalPhase: number): CheckResult {
  const logs: JudgedLog[] = []
  let figures: Figures = { ...figuresOf([]), unread: 0 }
  let isAnyPolled = false
  for (const part of partsOf(history)) {
    const split = logHistories(part)
    if (split.type === 'problem')
      return undecided(NAME, because('unreadable-history', `the history has no log's values: ${split.problem}`))
    for (const log of split.logs) {
      const table = new LogTable(new LogValues(columnsOf(log, run.windows), () => true))
      const oddities = odditiesOf(log, table, run)
      logs.push({ name: log.name, oddities, damage: damageOf(table, oddities, finalPhase) })
      figures = added(figures, { ...figuresOf([table.values]), unread: unreadIn(log, table, finalPhase) })
      isAnyPolled ||= log.sends.some(({ outcome }, send) => outcome === 'ok' && table.values.isShown(send))
    }
  }
  return resultOf(history, { logs, figures, doubt: doubtOf(isAnyPolled, figures) }, ODDITY_NAMES)
}

function resultOf(history: History, { logs, figures, doubt }: JudgedSteps, names: readonly OddityName[]): CheckResult {
  const anomalies = [...restatedLoss(logs), ...logs.flatMap(findingsOf)].map(
    ({ invocations, ...finding }): KnownAnomaly => ({ ...finding, ops: opsOf(history, invocations) }),
  )
  const count = (name: string) =>
    logs.reduce((sum, { oddities }) => sum + oddities.filter((oddity) => oddity.name === name).length, 0)
  const { lost, undecided: unread, duplicated } = totalDamage(logs)
  const damage = { undecided: unread, duplicated: duplicated.length }
  const stats = { ...figures, anomalies: Object.fromEntries(names.map((name) => [name, count(name)])), ...damage }
  const acknowledged = figures['acknowledged'] ?? 0
  const totals = { noun: 'record', acknowledged, lost: lost.length, unread, duplicated: duplicated.length }
  const common = { checker: NAME, anomalies, stats, totals, ...namedDamage(history, { lost, duplicated }) }
  return { ...common, ...concluded(anomalies, doubt) }
}

function odditiesOf(log: LogHistory, table: LogTable, { keepsClients, windows }: RunFacts): readonly Oddity[] {
  return [
    ...missedRecords(table, log.polls.keys()),
    ...overwrittenRecords(table),
    ...lossesWithoutOffset(log, table),
    ...inconsistentOffsets(table),
    ...duplicates(table),
    ...unsentReads(table),
    ...pollOrder(log, keepsClients),
    ...sendOrder(table, windows && 'client'),
  ]
}

function doubtOf(isAnyPolled: boolean, { unread }: Figures): Doubt | undefined {
  if (!isAnyPolled) return because('no-success', 'no record is known to have been acknowledged and polled')
  return unread === 0
    ? undefined
    : because('no-final-read', `${unread} acknowledged records were never reached by the final polls`)
}

/**
 * Counts the acknowledged sends whose offset is beyond the highest that any poll reached. If the run should have a
 * final phase, only the polls of that phase count. A send that was acknowledged without an offset has the one that a
 * poll showed it at, and is counted if there is none.
 */
function unreadIn(log: LogHistory, table: LogTable, since: number): number {
  const end = reachedSince(table, since)
  const isUnread = (send: number) => table.placeOf(send) === NO || table.placeOf(send) >= end
  return log.sends.filter(({ outcome }, send) => outcome === 'ok' && isUnread(send)).length
}

/**
 * Finds lost writes among records whose acknowledgement gave no offset, such as RabbitMQ's confirms. A log grows only
 * at its end, so an acknowledged record precedes every record that was sent later. If polls passed every offset up to
 * such a later record, they also passed the earlier one. If none of them returned it, it is lost.
 */
function lossesWithoutOffset({ sends, polls }: LogHistory, table: LogTable): readonly Oddity[] {
  const { values } = table
  const end = passedFromStart(polls)
  // Find the last-invoked send whose record was polled within the part of the log that polls covered without a gap.
  // Every record acknowledged before that send began must lie in that part too.
  const last = sends.findLastIndex((_, send) => values.isShown(send) && table.placeOf(send) < end)
  const later = sends[last]
  if (later === undefined) return []
  return sends.flatMap(({ value, invocation, acknowledged, offset }, send): readonly Oddity[] => {
    if (acknowledged === undefined || offset !== undefined || values.isShown(send)) return []
    if (later.invocation < acknowledged) return []
    const description =
      `no poll shows ${value}, which was acknowledged, ` +
      `though polls passed all offsets up to that of ${later.value}, which was sent after that`
    return [
      {
        name: 'lost-write',
        description,
        lostSend: send,
        invocations: [invocation, later.invocation, values.shownBy[values.ofSend[last] as number] as number],
      },
    ]
  })
}

/** Returns the lowest offset that lies in the range of no poll. */
function passedFromStart(polls: readonly Poll[]): number {
  const byStart = [...polls].sort((a, b) => a.from - b.from)
  return byStart.reduce((end, { from, next }) => (from <= end && next > end ? next : end), 0)
}
