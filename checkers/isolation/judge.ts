/** Checks transactions at one isolation level, and also reports the strongest levels that they satisfy. */
import {
  type Anomaly,
  checkAllLevels,
  checkIsolation,
  type Guarantee,
  type History,
  type Initial,
  implies,
  type Undecided,
} from 'isolation-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { type IsolationName, isolationName } from '../../harness/core/isolation.ts'
import type { Verdict } from '../../harness/core/verdict.ts'

/**
 * The budget is given in steps of the linearizability search, and is multiplied by this factor for isolation-ts, whose
 * steps each follow only one graph edge.
 */
const STEPS_PER_STEP = 40
/**
 * The other levels do not change the verdict, so each gets only this multiple of the steps that the requested level
 * took, but at least OTHER_LEVELS_STEPS_MIN if the budget allows.
 */
const OTHER_LEVELS_FACTOR = 10
const OTHER_LEVELS_STEPS_MIN = 30_000_000

const UNDECIDED: { readonly [reason in Undecided['reason']]: string } = {
  'no-reads': 'no committed transaction read anything',
  steps: 'the search ran out of steps; `ordeal check --steps` gives it more',
  bytes: 'the search ran out of memory; `ordeal check --memory` gives it more',
  aborted: 'the search ran out of time; `ordeal check --time-limit` gives it more',
}

export type Judgement = {
  readonly verdict: Verdict
  readonly reason?: string
  /**
   * For an invalid verdict, this holds the anomaly of the weakest violated level. For a valid one, it holds examples of
   * anomalies that the requested level allows: one for each of the weakest levels that the history violates.
   */
  readonly anomalies: readonly Anomaly[]
  readonly strongestKept: readonly IsolationName[]
  readonly undecided: readonly IsolationName[]
}

/** Checks the requested guarantee, and then the other levels. Throws MalformedHistory. */
export function judgeTransactions(
  history: History,
  asked: Guarantee,
  budget: Budget,
  initial: Initial = null,
): Judgement {
  const options = { ...budget, steps: budget.steps * STEPS_PER_STEP, initial }
  const outcome = checkIsolation(history, { ...asked, ...options })
  if (outcome.verdict === 'undecided')
    return { verdict: 'unknown', reason: UNDECIDED[outcome.reason], anomalies: [], strongestKept: [], undecided: [] }
  // Strict serializability implies all other levels, so they need no check.
  if (outcome.verdict === 'kept' && isolationName(asked) === 'strict-serializable')
    return { verdict: 'valid', anomalies: [], strongestKept: ['strict-serializable'], undecided: [] }
  const steps = Math.min(options.steps, Math.max(OTHER_LEVELS_STEPS_MIN, OTHER_LEVELS_FACTOR * outcome.steps))
  const { strongestKept, weakestViolated, undecided } = checkAllLevels(history, { ...options, steps })
  // The check of the other levels may have run out of budget, so fill in what the main verdict implies: the levels
  // weaker than a satisfied one hold, and those stronger than a violated one are not undecided.
  const isKept = outcome.verdict === 'kept'
  const follows = (other: Guarantee) => (isKept ? implies(asked, other) : implies(other, asked))
  const lacksAsked = isKept && !strongestKept.some((other) => implies(other, asked))
  const kept = lacksAsked ? [asked, ...strongestKept.filter((other) => !follows(other))] : strongestKept
  const levels = {
    strongestKept: kept.map(isolationName),
    undecided: undecided.filter((other) => !follows(other)).map(isolationName),
  }
  const anomaliesAt = (guarantee: Guarantee) => {
    if (outcome.verdict === 'violated' && isolationName(guarantee) === isolationName(asked)) return [outcome.anomaly]
    const other = checkIsolation(history, {
      ...guarantee,
      ...options,
      steps: Math.min(options.steps, OTHER_LEVELS_FACTOR * steps),
    })
    return other.verdict === 'violated' && other.anomaly.isMinimal ? [other.anomaly] : []
  }
  if (outcome.verdict === 'kept')
    return { verdict: 'valid', anomalies: weakestViolated.flatMap(anomaliesAt), ...levels }
  const weakest = weakestViolated.filter((guarantee) => implies(asked, guarantee)).slice(0, 1)
  return { verdict: 'invalid', anomalies: [weakest.flatMap(anomaliesAt)[0] ?? outcome.anomaly], ...levels }
}
