import { type Budget, BudgetSpent, type Limit, Meter } from './budget.ts'
import { decide } from './decide.ts'
import { isRefutation, type Refutation, type Witness } from './decision.ts'
import { type Anomaly, explain } from './explain/explain.ts'
import {
  type History,
  hasTimes,
  type Initial,
  isAnsweredRead,
  isCommitted,
  MalformedHistory,
  nameOf,
} from './history.ts'
import { IndexedHistory } from './indexed/indexed-history.ts'
import { allowsRealTime, DISTINCT_LEVELS, type Guarantee, implies, type Level } from './levels.ts'
import { assertOptions } from './options.ts'
import { replay } from './replay/replay.ts'

export type HistoryOptions = Budget & { readonly initial?: Initial }

export type CheckOptions = HistoryOptions & {
  readonly level: Level
  /** Default: false. */
  readonly sessionOrder?: boolean
  /** Default: false. From snapshot isolation on; it needs the times of all transactions. */
  readonly realTime?: boolean
}

export type Kept = { readonly verdict: 'kept'; readonly witness: Witness }
export type Violated = { readonly verdict: 'violated'; readonly anomaly: Anomaly }
/** `no-reads`: no committed transaction read anything, so nothing was judged. */
export type Undecided = { readonly verdict: 'undecided'; readonly reason: Limit | 'no-reads' }
export type Outcome = (Kept | Violated | Undecided) & { readonly steps: number }

/** Whether a history keeps an isolation level. Throws MalformedHistory, and a RangeError for a wrong option. */
export function checkIsolation(history: History, options: CheckOptions): Outcome {
  assertOptions(options, true)
  const { level, sessionOrder = false, realTime = false, initial = null } = options
  const guarantee = { level, sessionOrder, realTime }
  const indexed = new IndexedHistory(history, initial)
  if (realTime) assertTimes(history)
  const meter = new Meter(options)
  const result = judge(indexed, guarantee, meter)
  if (!isRefutation(result)) return { ...result, steps: meter.steps }
  return { verdict: 'violated', anomaly: explain(indexed, guarantee, result, meter), steps: meter.steps }
}

/** Why the witness does not explain the history; undefined if it does. It throws as `checkIsolation`, and has no budget. */
export function replayProblem(
  history: History,
  guarantee: Guarantee,
  witness: Witness,
  initial: Initial = null,
): string | undefined {
  assertOptions({ ...guarantee, initial }, true)
  // The index checks the form of the history. The replay does not read it.
  const { arena } = new IndexedHistory(history, initial).columns
  if (guarantee.realTime) assertTimes(history)
  return replay(history, guarantee, witness, initial, { arena, meter: new Meter({ steps: Number.POSITIVE_INFINITY }) })
}

/** Guarantees are a partial order, so several may be the strongest or the weakest. */
export type Levels = {
  readonly strongestKept: readonly Guarantee[]
  readonly weakestViolated: readonly Guarantee[]
  readonly undecided: readonly Guarantee[]
}

/** Judges every level, with each order of clients that the history records. Each guarantee gets the whole budget. */
export function checkAllLevels(history: History, options: HistoryOptions = {}): Levels {
  assertOptions(options, false)
  const indexed = new IndexedHistory(history, options.initial ?? null)
  const kept: Guarantee[] = []
  const violated: Guarantee[] = []
  const undecided: Guarantee[] = []
  for (const guarantee of strongestFirst(history)) {
    if (kept.some((stronger) => implies(stronger, guarantee))) continue
    const result = judge(indexed, guarantee, new Meter(options))
    const list = isRefutation(result) ? violated : result.verdict === 'kept' ? kept : undecided
    list.push(guarantee)
  }
  const impliesNoViolated = (each: Guarantee) => !violated.some((other) => other !== each && implies(each, other))
  return {
    strongestKept: kept,
    weakestViolated: violated.filter(impliesNoViolated).reverse(),
    undecided: undecided.filter(impliesNoViolated),
  }
}

function assertTimes(history: History): void {
  const untimed = history.findIndex((transaction) => !hasTimes(transaction))
  if (untimed !== -1)
    throw new MalformedHistory(`${nameOf(history, untimed)} has no start or no end, which real-time order needs`)
}

function strongestFirst(history: History): readonly Guarantee[] {
  const hasSessions = history.some(({ session }) => session !== undefined)
  const isTimed = history.every(hasTimes)
  return DISTINCT_LEVELS.toReversed().flatMap((level) => [
    ...(isTimed && allowsRealTime(level) ? [{ level, sessionOrder: hasSessions, realTime: true }] : []),
    ...(hasSessions ? [{ level, sessionOrder: true, realTime: false }] : []),
    { level, sessionOrder: false, realTime: false },
  ])
}

function judge(indexed: IndexedHistory, guarantee: Guarantee, meter: Meter): Kept | Undecided | Refutation {
  const { history, initial } = indexed
  if (!history.some((transaction) => isCommitted(transaction) && transaction.ops.some(isAnsweredRead)))
    return { verdict: 'undecided', reason: 'no-reads' }
  try {
    const decision = decide(indexed, guarantee, meter)
    if (isRefutation(decision)) return decision
    const problem = replay(history, guarantee, decision, initial, { arena: indexed.columns.arena, meter })
    if (problem !== undefined) throw new Error(`a bug in isolation-ts: it found an order in which ${problem}`)
    return { verdict: 'kept', witness: decision }
  } catch (error) {
    if (error instanceof BudgetSpent) return { verdict: 'undecided', reason: error.limit }
    throw error
  }
}
