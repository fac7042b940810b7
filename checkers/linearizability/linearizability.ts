/**
 * Checks linearizability key by key: every operation must appear to take effect at one moment between its invocation
 * and its completion (Herlihy & Wing, TOPLAS 1990). The verdict comes from an exhaustive search (porcupine-ts).
 * Anomalies are named and described afterwards, which cannot change the verdict.
 */
import { type CheckOutcome, checkOperations, replayProblem, type Violation } from 'porcupine-ts'
import {
  type Budget,
  type Checker,
  DEFAULT_BUDGET,
  type HiddenAnomalies,
  type RunFacts,
} from '../../harness/contracts/checker.ts'
import { invariant } from '../../harness/core/errors.ts'
import type { History } from '../../harness/core/history/history.ts'
import { nearestName } from '../../harness/core/nearest.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, unknown } from '../../harness/core/verdict.ts'
import { lossAcrossKeys } from '../acknowledged-writes/across-keys.ts'
import { conclusiveReadsFrom, SEARCH_UNFINISHED } from '../proof-of-loss.ts'
import { subject } from './anomalies/sentences.ts'
import { LINEARIZABILITY_ANOMALIES } from './declared.ts'
import { explain } from './explain.ts'
import { explainObject, namedInObject, withoutNamedElements } from './explain-object.ts'
import { hiddenInRegisters } from './hidden-anomalies.ts'
import { type HistoryModel, isOfRegister, type KeyHistory } from './history-model.ts'
import { findModel, MODEL_NAMES } from './models/index.ts'
import { confirmsLoss } from './recheck-loss.ts'
import { splitHistory } from './split-history.ts'
import { withoutUnseen } from './unseen.ts'
import { watchLinearizability } from './watch.ts'

/** At most this many violated keys are explained. All of them are counted. */
export const ANOMALIES_MAX = 10
/** The step limit for shrinking the witness of one key. */
export const WITNESS_STEPS = 5_000_000

const NAME = 'linearizability'

export const linearizability: Checker = {
  name: NAME,
  summary: 'every operation takes effect at one moment between its invocation and its completion',
  anomalies: LINEARIZABILITY_ANOMALIES,
  applies: ({ model }) => model !== undefined || 'the run names no model',
  watch: watchLinearizability,
  findHidden,
  check(history, run, budget) {
    const historyModel = findModel(run.model)
    if (historyModel === undefined) return unknown(NAME, unknownModel(run))
    const split = splitHistory(history, historyModel, outsideModelOf(run))
    if (split.type === 'problem') return unknown(NAME, `the model ${historyModel.name} cannot read ${split.problem}`)
    const keys = split.keys.map((keyHistory) => withoutUnseen(keyHistory, historyModel))
    const { outcomes, steps } = checkKeys(historyModel, keys, budget)
    if (outcomes.every(({ outcome }) => outcome.type !== 'violation')) confirm(historyModel, outcomes)
    const operations = split.keys.reduce((sum, keyHistory) => sum + keyHistory.operations.length, 0)
    const result = conclude(history, run, historyModel, outcomes, { operations, steps }, budget)
    const { operationsLeftOut } = split
    return operationsLeftOut === 0 ? result : { ...result, stats: { ...result.stats, operationsLeftOut } }
  },
}

function outsideModelOf({ schema }: RunFacts): ReadonlySet<string> {
  return new Set(Object.keys(schema).filter((f) => schema[f]?.outsideModel === true))
}

function violationsIn(outcomes: readonly KeyOutcome[]) {
  return outcomes.flatMap(({ keyHistory, outcome }) =>
    outcome.type === 'violation' ? [{ keyHistory, violation: outcome }] : [],
  )
}

function findHidden(history: History, run: RunFacts): HiddenAnomalies {
  const historyModel = findModel(run.model)
  const split = historyModel && splitHistory(history, historyModel, outsideModelOf(run))
  invariant(historyModel !== undefined && split?.type === 'keys', 'the model can read a history that it found invalid')
  const keys = split.keys.map((keyHistory) => withoutUnseen(keyHistory, historyModel))
  const violations = violationsIn(checkKeys(historyModel, keys, DEFAULT_BUDGET).outcomes)
  if (isOfRegister(historyModel)) {
    const violated = violations.map(({ keyHistory }) => keyHistory)
    const { anomalies, doubt } = hiddenInRegisters(history, historyModel, violated, run, DEFAULT_BUDGET)
    const hasLoss = anomalies.some(({ name }) => name === 'lost-write')
    return { anomalies: [...anomalies, ...(run.hasOneLog && !hasLoss ? lossAcrossKeys(history) : [])], doubt }
  }
  const final = conclusiveReadsFrom(history, run)
  const named = violations.map(({ keyHistory }) => namedInObject(history, historyModel, keyHistory, final))
  const rest = violations.map(({ keyHistory }, at) =>
    named[at]?.length === 0 ? keyHistory : withoutNamedElements(historyModel, keyHistory, final),
  )
  const { outcomes } = checkKeys(historyModel, rest, DEFAULT_BUDGET)
  const [other] = violationsIn(outcomes)
  const isOpen = other === undefined && outcomes.some(({ outcome }) => outcome.type === 'undecided')
  const budget = { ...DEFAULT_BUDGET, steps: WITNESS_STEPS }
  const unnamed = other && explained(history, historyModel, other.keyHistory, other.violation, budget, final)
  return { anomalies: named.flat().concat(unnamed ?? []), doubt: isOpen ? SEARCH_UNFINISHED : undefined }
}

function conclude(
  history: History,
  run: RunFacts,
  historyModel: HistoryModel,
  outcomes: readonly KeyOutcome[],
  { operations, steps }: { readonly operations: number; readonly steps: number },
  budget: Budget,
): CheckResult {
  const violations = violationsIn(outcomes)
  const undecided = outcomes.filter(({ outcome }) => outcome.type === 'undecided')
  const stats = {
    model: historyModel.name,
    keys: outcomes.length,
    operations,
    steps,
    violatedKeys: violations.length,
    undecidedKeys: undecided.length,
  }
  if (violations.length > 0) {
    const final = conclusiveReadsFrom(history, run)
    const witnessBudget = { steps: Math.min(budget.steps, WITNESS_STEPS), bytes: budget.bytes }
    const anomalyOf = ({ keyHistory, violation }: (typeof violations)[number]) =>
      explained(history, historyModel, keyHistory, violation, witnessBudget, final)
    violations.sort((a, b) => failedReturn(a) - failedReturn(b))
    const anomalies = violations.slice(0, ANOMALIES_MAX).map(anomalyOf)
    // Many lesser anomalies must not hide a lost write from the report.
    const isLoss = ({ name }: KnownAnomaly) => name === 'lost-write'
    const rest = anomalies.some(isLoss) ? [] : violations.slice(ANOMALIES_MAX)
    const suspect = rest.find(({ keyHistory }) => confirmsLoss(final, historyModel, keyHistory))
    if (suspect !== undefined) anomalies.push(...[anomalyOf(suspect)].filter(isLoss))
    const doubt = undecided.length > 0 && { reason: undecidedReason(undecided, budget) }
    return { checker: NAME, verdict: 'invalid', anomalies, stats, ...doubt }
  }
  if (undecided.length > 0) return { ...unknown(NAME, undecidedReason(undecided, budget)), stats }
  if (operations === 0) return { ...unknown(NAME, 'there is no operation to judge'), stats }
  // The verdict is unknown if no operation was answered, because such a history is trivially linearizable.
  const answered = outcomes.some(({ keyHistory }) =>
    keyHistory.operations.some((operation) => operation.return !== undefined),
  )
  if (!answered) return { ...unknown(NAME, 'no operation was answered ok: nothing was observed'), stats }
  return { checker: NAME, verdict: 'valid', anomalies: [], stats }
}

/** Explains a violation. If the explanation throws, the violation is still reported, with a generic sentence. */
function explained(
  history: History,
  historyModel: HistoryModel,
  keyHistory: KeyHistory,
  violation: Violation,
  budget: Budget,
  final: number,
): KnownAnomaly {
  try {
    return isOfRegister(historyModel)
      ? explain(history, historyModel, keyHistory, violation, budget, final)
      : explainObject(history, historyModel, keyHistory, violation, budget, final)
  } catch (error) {
    const { key, operations } = keyHistory
    const { failed } = violation
    const why = error instanceof Error ? error.message : String(error)
    return {
      name: 'nonlinearizable',
      sentence: `${subject(key)}: no order of its operations explains what was seen (explaining it failed: ${why})`,
      ops: [operations[failed]?.call ?? 0],
      ...(key === undefined ? {} : { key }),
    }
  }
}

/** Verifies each linearization that was found by replaying it with code that is independent of the search. */
function confirm({ model }: HistoryModel, outcomes: readonly KeyOutcome[]): void {
  for (const { keyHistory, outcome } of outcomes) {
    if (outcome.type !== 'linearizable') continue
    const problem = replayProblem(model, keyHistory.operations, outcome.order)
    invariant(problem === undefined, 'a legal order can be replayed', { problem: problem ?? null })
  }
}

/** Returns the position of the failing return, by which anomalies are sorted so that the earliest is reported first. */
function failedReturn({ keyHistory, violation }: { keyHistory: KeyHistory; violation: Violation }): number {
  return keyHistory.operations[violation.failed]?.return ?? Number.POSITIVE_INFINITY
}

function undecidedReason(undecided: readonly KeyOutcome[], budget: Budget): string {
  const late = undecided.find(({ outcome }) => outcome.type === 'undecided' && outcome.budget === 'aborted')
  if (late !== undefined) return `${subject(late.keyHistory.key)} is undecided: the time limit was reached`
  const spent = undecided.slice(0, 3).map(({ keyHistory, outcome }) => {
    const size = `${keyHistory.operations.length} operations`
    const within = outcome.type === 'undecided' && outcome.budget === 'bytes' ? `${budget.bytes} bytes` : 'its steps'
    return `${subject(keyHistory.key)} (${size}) is undecided within ${within}`
  })
  const more = undecided.length > 3 ? `, and ${undecided.length - 3} more` : ''
  return `${spent.join(', ')}${more}; ${budget.steps} steps were to be shared by all keys`
}

function unknownModel({ model = '' }: RunFacts): string {
  const nearest = nearestName(model, MODEL_NAMES)
  return `there is no model '${model}'${nearest === undefined ? '' : `, did you mean '${nearest}'?`} (${MODEL_NAMES.join(', ')})`
}

type KeyOutcome = { readonly keyHistory: KeyHistory; readonly outcome: CheckOutcome }

/**
 * Shares one budget of steps among many keys. The smallest keys go first, each with an equal share of what is left, so
 * that a definite answer never waits behind a hard key. Undecided keys are then tried again, as long as their share at
 * least doubles. Only one search holds memory at a time, so each may use the whole memory budget. The outcomes are in
 * the order of `keys`.
 */
export function checkKeys(
  { model }: HistoryModel,
  keys: readonly KeyHistory[],
  budget: Budget,
): { readonly outcomes: readonly KeyOutcome[]; readonly steps: number } {
  const outcomes = new Map<KeyHistory, CheckOutcome>()
  let open = [...keys].sort((a, b) => a.operations.length - b.operations.length)
  let left = budget.steps
  let enough = 0
  while (open.length > 0) {
    const share = Math.floor(left / open.length)
    if (share < enough) break
    enough = Math.max(1, 2 * share)
    let waiting = open.length
    for (const keyHistory of open) {
      const steps = Math.floor(left / waiting--)
      const outcome = checkOperations(model, keyHistory.operations, { ...budget, steps })
      left -= outcome.steps
      outcomes.set(keyHistory, outcome)
    }
    open = open.filter((keyHistory) => isOutOfSteps(outcomes.get(keyHistory)))
  }
  return {
    outcomes: keys.map((keyHistory) => ({ keyHistory, outcome: outcomes.get(keyHistory) ?? NOT_BEGUN })),
    steps: budget.steps - left,
  }
}

const NOT_BEGUN: CheckOutcome = { type: 'undecided', budget: 'steps', steps: 0 }

function isOutOfSteps(outcome: CheckOutcome | undefined): boolean {
  return outcome?.type === 'undecided' && outcome.budget === 'steps'
}
