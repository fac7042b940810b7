/** Applies every rule to transactions and consumer-group operations, whether they come from ordeal's own history or from another tool's file. */

import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { Figures } from '../figures.ts'
import { LogClients } from './clients.ts'
import { duplicates, inconsistentOffsets, missedRecords, reachedSince, unsentReads } from './contents.ts'
import { damageOf } from './damage.ts'
import { Flows } from './flows.ts'
import { consumedTwice, formerOwners, ignoredOffsets, processing } from './groups.ts'
import { FAIL, INFO, NO, OK, RECOVERED, rowsWhere } from './log-columns.ts'
import { firstAtLeastNear, LogTable } from './log-table.ts'
import { LogValues } from './log-values.ts'
import { figuresOf, type JudgedLog, type LogDamage, type Oddity } from './oddity.ts'
import { sendOrder } from './order.ts'
import type { OperationTable, SteppedLog, ValuedLog } from './step-log.ts'
import type { StepOperation } from './steps.ts'
import { losses, unseen } from './transactions.ts'

export type JudgedSteps = {
  /** The results by log. The last entry has no name, and holds the anomalies that span several logs. */
  readonly logs: readonly JudgedLog[]
  readonly figures: Figures
  /** The reason why the operations cannot be called valid, even if they have no anomaly. */
  readonly doubt: Doubt | undefined
}

/** Checks the operations. An acknowledged record counts as unread unless a poll begun at or after `finalPhase` got past its offset. */
export function judgeSteps(given: Iterable<StepOperation>, finalPhase = 0): JudgedSteps {
  const { logs, operations, lastBlindPoll } = new LogClients(given)
  const all = [...logs.values()]
  const valued = all.map((log) => ({ log, values: valuesOf(log) }))
  const ambiguous = valued.filter(isAmbiguous)
  const flows = new Flows(operations)
  // Match polls with sends in all logs before judging any, since a poll of one log proves that a transaction committed in all.
  const linked = valued
    .filter((each) => !ambiguous.includes(each))
    .map(({ log, values }) => ({ log, values, precommitted: flows.link({ log, values }) }))
  const lastSend = all.reduce(
    (last, { sends: { by } }) => (by.length === 0 ? last : Math.max(last, by.get(by.length - 1))),
    NO,
  )
  const more = { unread: 0, undecidedInputs: 0, excusedRepeats: 0 }
  const judged: { log: SteppedLog; offsets: Float64Array; oddities: readonly Oddity[]; damage: LogDamage }[] = []
  for (const { log, values, precommitted } of linked) {
    const table = tableOf(log, values, operations)
    const oddities = [
      losses(log, table, flows, lastBlindPoll),
      missedRecords(table, incompletePolls(table)).filter(({ name }) => name === 'poll-skip'),
      [inconsistentOffsets(table), duplicates(table), unsentReads(table), sendOrder(table)].flat(),
      [precommitted, log.stepsBack, unseen(log, values, operations, lastSend)].flat(),
      [formerOwners(log, operations), ignoredOffsets(log, table.offsets, operations)].flat(),
    ].flat()
    more.unread += unreadIn(table, finalPhase)
    judged.push({ log, offsets: table.offsets, oddities, damage: damageOf(table, oddities, finalPhase) })
  }
  // This needs a second pass: whether a record was processed exactly once depends on the records derived from it in other logs.
  const targets = targetsByInput(ambiguous.length === 0 ? valued : [])
  const named = judged.map(({ log, offsets, oddities, damage }): JudgedLog => {
    const consumed = consumedTwice(log, offsets, operations)
    const made = targets.get(log.name)
    const processed = made === undefined ? { oddities: [], undecided: 0 } : processing(log, offsets, made, operations)
    more.undecidedInputs += processed.undecided
    more.excusedRepeats += consumed.excused
    return { name: log.name, oddities: [...oddities, ...processed.oddities, ...consumed.oddities], damage }
  })
  const figures = {
    ...figuresOf(valued.map(({ values }) => values)),
    ...more,
    committed: count(operations.length, (each) => operations.isTransaction(each) && operations.hasCommitted(each)),
    judgedCommits: sum(all, ({ commits: { rebalancedIn: column } }) =>
      count(column.length, (i) => column.get(i) !== NO),
    ),
  }
  const spanning = { name: undefined, oddities: flows.circular() }
  return { logs: [...named, spanning], figures, doubt: doubtOf(ambiguous[0]?.log, figures) }
}

function sum(logs: readonly SteppedLog[], numberOf: (log: SteppedLog) => number): number {
  return logs.reduce((total, log) => total + numberOf(log), 0)
}

function count(rows: number, passes: (row: number) => boolean): number {
  let total = 0
  for (let row = 0; row < rows; row++) if (passes(row)) total++
  return total
}

/** Maps each value to one send. If all its sends failed, the earliest is used, so that no poll seems to see it before it was sent. */
function valuesOf(log: SteppedLog): LogValues {
  const { state } = log.sends
  return new LogValues(log, (earlier, later) => state.get(earlier) === FAIL && state.get(later) !== FAIL)
}

/** Returns true if two sends of one value may have happened. */
function isAmbiguous({ values }: ValuedLog): boolean {
  return values.ofSend.some((id, send) => id !== send && !values.isRetried(send))
}

function tableOf({ sends: { state, by } }: SteppedLog, values: LogValues, operations: OperationTable): LogTable {
  for (let send = 0; send < state.length; send++)
    if (state.get(send) === INFO && operations.hasCommitted(by.get(send))) state.set(send, RECOVERED)
  return new LogTable(values)
}

/** Returns the polls that skipped records within their range of offsets. */
function incompletePolls({ log, offsets }: LogTable): readonly number[] {
  const { from, next, end } = log.polls
  let first = 0
  return rowsWhere(from.length, (poll) => {
    const shown = end.get(poll) - log.firstRecord(poll)
    if (shown === next.get(poll) - from.get(poll)) return false
    first = firstAtLeastNear(offsets, from.get(poll), first)
    return first + shown < offsets.length && (offsets[first + shown] as number) < next.get(poll)
  })
}

/** For consume-transform-produce: maps each log that was consumed to the logs to which the derived records were sent. */
function targetsByInput(logs: readonly ValuedLog[]): ReadonlyMap<string, readonly ValuedLog[]> {
  const targets = new Map<string, ValuedLog[]>()
  for (const each of logs)
    for (const input of each.log.inputs.keys())
      if (targets.get(input)?.push(each) === undefined) targets.set(input, [each])
  return targets
}

function unreadIn(table: LogTable, since: number): number {
  const { state } = table.log.sends
  const end = reachedSince(table, since)
  return count(
    state.length,
    (send) => state.get(send) === OK && (!table.values.isShown(send) || table.placeOf(send) >= end),
  )
}

function doubtOf(
  ambiguous: SteppedLog | undefined,
  { acknowledged, unread, undecidedInputs }: Figures,
): Doubt | undefined {
  if (ambiguous !== undefined)
    return because(
      'unreadable-history',
      `a value was sent to log '${ambiguous.name}' more than once, so its records cannot be told apart`,
    )
  if (acknowledged === 0) return because('no-success', 'no record was acknowledged')
  if (unread !== 0)
    return because('no-final-read', `${unread} acknowledged records were never reached by the final polls`)
  if (undecidedInputs === 0) return undefined
  return because(
    'no-final-read',
    `${undecidedInputs} input records have only outputs of unknown outcome, which no poll reached`,
  )
}
