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
  /** If true, the transactions of a session must take effect in their order. The default is false. */
  readonly sessionOrder?: boolean
  /**
   * If true, transactions must respect real-time order. This needs snapshot isolation or a stronger level, and the
   * times of all transactions. The default is false.
   */
  readonly realTime?: boolean
}

export type Kept = { readonly verdict: 'kept'; readonly witness: Witness }
export type Violated = { readonly verdict: 'violated'; readonly anomaly: Anomaly }
/** The reason `no-reads` means that no committed transaction read anything, so there was nothing to check. */
export type Undecided = { readonly verdict: 'undecided'; readonly reason: Limit | 'no-reads' }
export type Outcome = (Kept | Violated | Undecided) & { readonly steps: number }

/**
 * Checks whether a history satisfies an isolation level. Throws MalformedHistory, or a RangeError for an invalid
 * option.
 */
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

/**
 * Replays the witness (a claimed commit order), and returns the reason why it does not explain the history, or
 * undefined if it does. The replay has no budget, and throws the same errors as `checkIsolation`.
 */
export function replayProblem(
  history: History,
  guarantee: Guarantee,
  witness: Witness,
  initial: Initial = null,
): string | undefined {
  assertOptions({ ...guarantee, initial }, true)
  // Indexing the history throws if it is malformed. The replay takes only spare memory from the index, and none of its
  // data.
  const { arena } = new IndexedHistory(history, initial).columns
  if (guarantee.realTime) assertTimes(history)
  return replay(history, guarantee, witness, initial, { arena, meter: new Meter({ steps: Number.POSITIVE_INFINITY }) })
}

/**
 * The result of checking all levels. Guarantees are partially ordered, so several may be the strongest or the weakest.
 */
export type Levels = {
  readonly strongestKept: readonly Guarantee[]
  readonly weakestViolated: readonly Guarantee[]
  readonly undecided: readonly Guarantee[]
}

/**
 * Checks every level, also with session order and real-time order if the history records them. Each guarantee gets the
 * whole budget.
 */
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
