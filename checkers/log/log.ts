/**
 * Checks append-only logs: every acknowledged record stays at its offset, appears once, and all readers see the same
 * order. It follows Jepsen's kafka workload (jepsen.tests.kafka) for clients that use `assign`. Two things are allowed:
 * records of other processes between two sends of a process, and polls that lag behind.
 * The cost is O(sends + offsets polled). If that exceeds the budget, the verdict is unknown.
 */
import type { Budget, Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { type History, NEMESIS } from '../../harness/core/history/history.ts'
import { isPhaseOp } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import type { CheckResult } from '../../harness/core/verdict.ts'
import { opsOf } from '../operation-text.ts'
import { unknown } from '../unknown.ts'
import { missedRecords, overwrittenRecords, unsentReads } from './contents.ts'
import { LOG_ANOMALIES } from './declared.ts'
import { type LogHistory, logHistories, POLL, type Poll, SEND } from './log-history.ts'
import { type Claim, type LogTable, logTable } from './log-table.ts'
import { ODDITY_NAMES, type Oddity } from './oddity.ts'
import { pollOrder, sendOrder } from './order.ts'
import { recheckLog } from './recheck.ts'

const NAME = 'log'
/** The estimated memory of the map entries for one distinct record. */
const BYTES_PER_RECORD = 200
/**
 * The estimated memory for each record that a poll returns (two numbers). A log that is replayed returns the same
 * records many times.
 */
const BYTES_PER_SHOWN = 32
/** At most this many anomalies of each kind are reported for one log. All of them are counted. */
const REPORTED_MAX = 3

export const logChecker: Checker = {
  name: NAME,
  summary:
    'every acknowledged record of a log stays at its offset, once, in one order, and every poll that passes shows it',
  anomalies: LOG_ANOMALIES,
  applies: ({ schema }) =>
    schema[SEND] === undefined || schema[POLL] === undefined ? 'the workload has no logs' : true,
  check: judged,
  twin: recheckLog,
}

type JudgedLog = { readonly log: LogHistory; readonly table: LogTable; readonly oddities: readonly Oddity[] }

function judged(history: History, run: RunFacts, budget: Budget): CheckResult {
  const split = logHistories(history)
  if (split.type === 'problem') return unknown(NAME, `the history has no log's values: ${split.problem}`)
  const size = split.logs.reduce((sum, { sends, polls }) => sum + sends.length + passedBy(polls), 0)
  if (size > budget.steps)
    return unknown(NAME, `there are ${size} records to look at, and ${budget.steps} steps for it`)
  const bytes = split.logs.reduce((sum, log) => sum + bytesFor(log), 0)
  if (bytes > budget.bytes)
    return unknown(NAME, `what was sent and polled takes ${bytes} bytes to hold, and there are ${budget.bytes}`)
  const logs = split.logs.map((log): JudgedLog => {
    const table = logTable(log)
    return { log, table, oddities: odditiesOf(log, table) }
  })
  const anomalies = logs.flatMap((each) => anomaliesOf(history, each))
  const unread = logs.reduce((sum, each) => sum + unreadIn(history, each, run), 0)
  const common = { checker: NAME, anomalies, stats: { ...figures(logs), unread } }
  if (anomalies.length > 0) return { ...common, verdict: 'invalid' }
  const doubt = doubtOf(logs, unread)
  return doubt === undefined ? { ...common, verdict: 'valid' } : { ...common, verdict: 'unknown', reason: doubt }
}

/**
 * Estimates the memory that checking a log needs. Polls cannot return more distinct records than the highest offset
 * that they reached.
 */
function bytesFor({ sends, polls }: LogHistory): number {
  const shown = shownBy(polls)
  const end = polls.reduce((last, { next }) => Math.max(last, next), 0)
  return BYTES_PER_SHOWN * shown + BYTES_PER_RECORD * (sends.length + Math.min(shown, end))
}

/** Applies every rule to one log. `ofOrder` replaces the rule for the order of polls, if the caller has its own. */
export function odditiesOf(log: LogHistory, table: LogTable, ofOrder = pollOrder(log)): readonly Oddity[] {
  const found = [
    ...missedRecords(log, table),
    ...overwrittenRecords(log, table),
    ...lossesWithoutOffset(log, table),
    ...inconsistentOffsets(table),
    ...duplicates(table),
    ...unsentReads(log, table),
    ...ofOrder,
    ...sendOrder(log, table),
  ]
  const rank = (oddity: Oddity) => ODDITY_NAMES.indexOf(oddity.name)
  return found.sort((a, b) => rank(a) - rank(b))
}

function anomaliesOf(history: History, { log, oddities }: JudgedLog): readonly KnownAnomaly[] {
  const name = log.name === undefined ? 'the log' : `log '${log.name}'`
  return ODDITY_NAMES.flatMap((kind) =>
    oddities
      .filter((oddity) => oddity.name === kind)
      .slice(0, REPORTED_MAX)
      .map(({ description, invocations }) => ({
        name: kind,
        sentence: `${name}: ${description}`,
        ops: opsOf(history, invocations),
        ...(log.name === undefined ? {} : { key: log.name }),
      })),
  )
}

function figures(judged: readonly JudgedLog[]): { readonly [name: string]: Json } {
  const sum = (of: (each: JudgedLog) => number) => judged.reduce((total, each) => total + of(each), 0)
  const count = (name: string) => sum(({ oddities }) => oddities.filter((oddity) => oddity.name === name).length)
  return {
    logs: judged.length,
    sends: sum(({ log }) => log.sends.length),
    acknowledged: sum(({ log }) => log.sends.filter(({ outcome }) => outcome === 'ok').length),
    recovered: sum(
      ({ log, table }) => log.sends.filter(({ outcome, value }) => outcome === 'info' && table.shown.has(value)).length,
    ),
    polls: sum(({ log }) => log.polls.length),
    recordsPolled: sum(({ log }) => shownBy(log.polls)),
    anomalies: Object.fromEntries(ODDITY_NAMES.map((name) => [name, count(name)])),
  }
}

function doubtOf(judged: readonly JudgedLog[], unread: number): string | undefined {
  if (
    !judged.some(({ log, table }) => log.sends.some(({ outcome, value }) => outcome === 'ok' && table.shown.has(value)))
  )
    return 'no record is known to have been acknowledged and polled'
  return unread === 0 ? undefined : `${unread} acknowledged records were never reached by the final polls`
}

/**
 * Counts the acknowledged sends whose offset is beyond the highest that any poll reached. If the run should have a
 * final phase, only the polls of that phase count. A send that was acknowledged without an offset is counted if no poll
 * ever returned it.
 */
function unreadIn(history: History, { log, table }: JudgedLog, { expectsFinalPhase }: RunFacts): number {
  const since = expectsFinalPhase ? finalPhaseAt(history) : 0
  const end = log.polls.reduce((most, { invocation, next }) => (invocation >= since && next > most ? next : most), 0)
  return log.sends.filter(({ outcome, offset, value }) => {
    if (outcome !== 'ok') return false
    return offset === undefined ? !table.shown.has(value) : offset >= end
  }).length
}

/** Returns the index of the op that begins the final phase, or Infinity if the run never reached it. */
function finalPhaseAt(history: History): number {
  for (let index = history.length - 1; index >= 0; index--) {
    if (history.columns.process[index] !== NEMESIS) continue
    const op = history.op(index)
    if (isPhaseOp(op) && op.value.phase === 'final') return index
  }
  return Number.POSITIVE_INFINITY
}

function passedBy(polls: readonly Poll[]): number {
  return polls.reduce((sum, { from, next, records }) => sum + Math.max(0, next - from) + records.length, 0)
}

function shownBy(polls: readonly Poll[]): number {
  return polls.reduce((sum, { records }) => sum + records.length / 2, 0)
}

/**
 * Offsets and values must correspond one to one. Two values at one offset are `inconsistent-offsets`, and a value that
 * was sent once but is at two offsets is a `duplicate`.
 */
function inconsistentOffsets({ conflicts, sends }: LogTable): readonly Oddity[] {
  return conflicts.map(([one, other]) => ({
    name: 'inconsistent-offsets',
    description: `at offset ${one.offset} is ${one.value} by one operation, and ${other.value} by another`,
    invocations: withSends(sends, [one, other]),
  }))
}

function duplicates({ copies, sends }: LogTable): readonly Oddity[] {
  return copies.map(([one, other]) => ({
    name: 'duplicate',
    description: `${one.value}, which was sent once, is at offset ${one.offset}, and at ${other.offset} too`,
    invocations: withSends(sends, [one, other]),
  }))
}

function withSends(sends: LogTable['sends'], claims: readonly Claim[]): readonly number[] {
  return claims.flatMap(({ value, by }) => {
    const send = sends.get(value)
    return send === undefined ? [by] : [send.invocation, by]
  })
}

/**
 * Finds lost writes among records whose acknowledgement gave no offset, such as RabbitMQ's confirms. A log grows only
 * at its end, so an acknowledged record precedes every record that was sent later. If polls passed every offset up to
 * such a later record, they also passed the earlier one. If none of them returned it, it is lost.
 */
function lossesWithoutOffset({ sends, polls }: LogHistory, { of, shown }: LogTable): readonly Oddity[] {
  const end = passedFromStart(polls)
  // Find the last-invoked send whose record was polled within the part of the log that polls covered without a gap.
  // Every record acknowledged before that send began must lie in that part too.
  const later = sends.findLast(({ value }) => shown.has(value) && (of.get(value)?.offset ?? end) < end)
  if (later === undefined) return []
  return sends.flatMap(({ value, invocation, acknowledged, offset }): readonly Oddity[] => {
    if (acknowledged === undefined || offset !== undefined || shown.has(value)) return []
    if (later.invocation < acknowledged) return []
    const description =
      `no poll shows ${value}, which was acknowledged, ` +
      `though polls passed all offsets up to that of ${later.value}, which was sent after that`
    return [
      {
        name: 'lost-write',
        description,
        invocations: [invocation, later.invocation, shown.get(later.value) as number],
      },
    ]
  })
}

/** Returns the lowest offset that lies in the range of no poll. */
function passedFromStart(polls: readonly Poll[]): number {
  const byStart = [...polls].sort((a, b) => a.from - b.from)
  return byStart.reduce((end, { from, next }) => (from <= end && next > end ? next : end), 0)
}
