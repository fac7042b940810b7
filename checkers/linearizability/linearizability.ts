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
import { because, type Doubt, doubting } from '../../harness/core/doubts/doubt.ts'
import { invariant } from '../../harness/core/errors.ts'
import type { History } from '../../harness/core/history/history.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import { nearestName } from '../../harness/core/nearest.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, undecided } from '../../harness/core/verdict.ts'
import { lossAcrossKeys } from '../acknowledged-writes/across-keys.ts'
import { damagedOperations } from '../figures.ts'
import { conclusiveReadsFrom, SEARCH_UNFINISHED } from '../proof-of-loss.ts'
import { subject } from './anomalies/sentences.ts'
import { LINEARIZABILITY_ANOMALIES } from './declared.ts'
import { explain } from './explain.ts'
import { explainObject, namedInObject, plainCollection, withoutNamedElements } from './explain-object.ts'
import { hiddenInRegisters, lossesOf } from './hidden-anomalies.ts'
import { type HistoryModel, isOfRegister, type KeyHistory } from './history-model.ts'
import { findModel, MODEL_NAMES } from './models/index.ts'
import { versionedRegisterModel } from './models/versioned-register.ts'
import { budgetAfterLoss, hasMissedWrite, withoutSearch } from './proven-loss.ts'
import { confirmsLoss, lostElements } from './recheck-loss.ts'
import { splitHistory } from './split-history.ts'
import { withoutUnseen } from './unseen.ts'
import { watchLinearizability } from './watch.ts'

/** At most this many violated keys are explained. All of them are counted. */
export const ANOMALIES_MAX = 10
/** The step limit for shrinking the witness of one key. */
export const WITNESS_STEPS = 5_000_000
/** Each part of a long history adds this many steps for each operation to the budget, so that length alone never uses it up. */
const STEPS_PER_OPERATION = 100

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
    if (historyModel === undefined) return undecided(NAME, because('unreadable-history', unknownModel(run)))
    let final: number | undefined
    const finalReads = () => (final ??= conclusiveReadsFrom(history, run))
    const lost: number[] = []
    const searched = search(history, run, historyModel, budget, {
      keep: (all) => worthReporting(all, historyModel, finalReads),
      onLoss(keyHistory) {
        const collection = plainCollection(historyModel, keyHistory)
        for (const { call } of collection === undefined ? [] : lostElements(finalReads(), collection)) lost.push(call)
      },
    })
    if (typeof searched === 'string')
      return undecided(NAME, because('unreadable-history', `the model ${historyModel.name} cannot read ${searched}`))
    const result = conclude(history, historyModel, searched, budget, finalReads)
    const isCounted = lost.length > 0 && result.anomalies.some(({ name }) => name === 'lost-write')
    if (!isCounted) return result
    return { ...result, totals: { lost: lost.length, isLowerBound: true }, ...damagedOperations({ lost }) }
  },
}

type Violated = { readonly keyHistory: KeyHistory; readonly violation: Violation }
type Undecided = { readonly key: string | undefined; readonly operations: number; readonly limit: string }

type Searched = {
  readonly counts: Record<'keys' | 'operations' | 'steps' | 'violatedKeys' | 'operationsLeftOut', number>
  readonly openKeys: Undecided[]
  violations: readonly Violated[]
  isAnswered: boolean
}

type SearchRules = {
  /** Returns the violations that the search holds on to. */
  keep(violations: readonly Violated[]): readonly Violated[]
  /** If this is given, a key whose reads prove a loss is passed to it, and cuts the search of all later keys short. */
  onLoss?(keyHistory: KeyHistory): void
}

/** Searches one part after another. A string describes an unreadable op. */
function search(
  history: History,
  run: RunFacts,
  historyModel: HistoryModel,
  budget: Budget,
  { keep, onLoss }: SearchRules,
): Searched | string {
  const counts = { keys: 0, operations: 0, steps: 0, violatedKeys: 0, operationsLeftOut: 0 }
  const found: Searched = { counts, openKeys: [], violations: [], isAnswered: false }
  let hasLoss = false
  for (const part of partsOf(history)) {
    const split = splitHistory(part, historyModel, outsideModelOf(run))
    if (split.type === 'problem') return split.problem
    const keys = split.keys.map((keyHistory) => withoutUnseen(keyHistory, historyModel))
    counts.operations += split.keys.reduce((sum, { operations }) => sum + operations.length, 0)
    const left = budget.steps - counts.steps + (part === history ? 0 : STEPS_PER_OPERATION * counts.operations)
    for (const keyHistory of keys) {
      if (onLoss === undefined || !hasMissedWrite(historyModel, keyHistory)) continue
      onLoss(keyHistory)
      hasLoss = true
    }
    const share = { ...budget, steps: Math.max(0, Math.min(left, budget.steps)) }
    const { outcomes, steps } = (hasLoss ? checkAfterLoss : checkKeys)(historyModel, keys, share)
    const violations = violationsIn(outcomes)
    counts.keys += keys.length
    counts.steps += steps
    counts.violatedKeys += violations.length
    counts.operationsLeftOut += split.operationsLeftOut
    if (counts.violatedKeys === 0) confirm(historyModel, outcomes)
    found.violations = keep([...found.violations, ...violations])
    found.isAnswered ||= keys.some(({ operations }) => operations.some((each) => each.return !== undefined))
    for (const { keyHistory, outcome } of outcomes)
      if (outcome.type === 'undecided') {
        const limit = hasLoss ? 'loss' : outcome.budget
        found.openKeys.push({ key: keyHistory.key, operations: keyHistory.operations.length, limit })
      }
  }
  return found
}

/** Returns the earliest violations, and the first later one that looks like a lost write, which lesser anomalies must not hide. */
function worthReporting(all: readonly Violated[], model: HistoryModel, finalReads: () => number): readonly Violated[] {
  const sorted = all.toSorted((a, b) => failedReturn(a) - failedReturn(b))
  const suspect = sorted
    .slice(ANOMALIES_MAX)
    .find(({ keyHistory }) => confirmsLoss(finalReads(), model, plainCollection(model, keyHistory) ?? keyHistory))
  return sorted.slice(0, ANOMALIES_MAX).concat(suspect ?? [])
}

function outsideModelOf({ schema }: RunFacts): ReadonlySet<string> {
  return new Set(Object.keys(schema).filter((f) => schema[f]?.outsideModel === true))
}

function violationsIn(outcomes: readonly KeyOutcome[]): readonly Violated[] {
  return outcomes.flatMap(({ keyHistory, outcome }) =>
    outcome.type === 'violation' ? [{ keyHistory, violation: outcome }] : [],
  )
}

/** Returns a lost write behind the first violations of a register's keys. For a set or a list, `check` names a loss first anyway. */
export function hiddenLoss(history: History, run: RunFacts): KnownAnomaly | undefined {
  const historyModel = findModel(run.model)
  if (historyModel === undefined || !isOfRegister(historyModel)) return undefined
  const final = conclusiveReadsFrom(history, run)
  // Revisions prove a loss in one pass over the whole history, which needs no keys.
  const isVersioned = historyModel === versionedRegisterModel
  for (const part of isVersioned ? [history] : partsOf(history)) {
    const split = isVersioned ? undefined : splitHistory(part, historyModel, outsideModelOf(run))
    const keys = split?.type === 'keys' ? split.keys.map((keyHistory) => withoutUnseen(keyHistory, historyModel)) : []
    const [loss] = lossesOf({ history, historyModel }, keys, final)
    if (loss !== undefined) return loss
  }
  return run.hasOneLog ? lossAcrossKeys(history).find(({ name }) => name === 'lost-write') : undefined
}

function findHidden(history: History, run: RunFacts): HiddenAnomalies {
  const historyModel = findModel(run.model)
  const searched = historyModel && search(history, run, historyModel, DEFAULT_BUDGET, { keep: (all) => all })
  invariant(
    historyModel !== undefined && typeof searched === 'object',
    'the model can read a history that it found invalid',
  )
  const { violations } = searched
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
  historyModel: HistoryModel,
  { counts: { operationsLeftOut, ...counts }, violations, openKeys, isAnswered }: Searched,
  budget: Budget,
  finalReads: () => number,
): CheckResult {
  const leftOut = operationsLeftOut > 0 && { operationsLeftOut }
  const stats = { model: historyModel.name, ...counts, undecidedKeys: openKeys.length, ...leftOut }
  if (violations.length > 0) {
    const witnessBudget = { steps: Math.min(budget.steps, WITNESS_STEPS), bytes: budget.bytes }
    const anomalyOf = ({ keyHistory, violation }: Violated) =>
      explained(history, historyModel, keyHistory, violation, witnessBudget, finalReads())
    const anomalies = violations.slice(0, ANOMALIES_MAX).map(anomalyOf)
    const isLoss = ({ name }: KnownAnomaly) => name === 'lost-write'
    if (!anomalies.some(isLoss)) anomalies.push(...violations.slice(ANOMALIES_MAX).map(anomalyOf).filter(isLoss))
    const doubt = openKeys.length > 0 && doubting(limitReached(openKeys, budget))
    return { checker: NAME, verdict: 'invalid', anomalies, stats, ...doubt }
  }
  if (openKeys.length > 0) return { ...undecided(NAME, limitReached(openKeys, budget)), stats }
  if (counts.operations === 0)
    return { ...undecided(NAME, because('too-few-operations', 'there is no operation to judge')), stats }
  // The verdict is unknown if no operation was answered, because such a history is trivially linearizable.
  if (!isAnswered)
    return { ...undecided(NAME, because('no-success', 'no operation was answered ok: nothing was observed')), stats }
  // The search ends at the first violation of each key, so it can only count none.
  return { checker: NAME, verdict: 'valid', anomalies: [], stats, totals: { lost: 0, stale: 0 } }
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
function failedReturn({ keyHistory, violation }: Violated): number {
  return keyHistory.operations[violation.failed]?.return ?? Number.POSITIVE_INFINITY
}

function limitReached(openKeys: readonly Undecided[], budget: Budget): Doubt {
  const cut = openKeys.find(({ limit }) => limit === 'loss')
  if (cut !== undefined)
    return because(
      'search-limit',
      `${subject(cut.key)} is undecided: its search was cut short, because another key misses a write`,
    )
  const late = openKeys.find(({ limit }) => limit === 'aborted')
  if (late !== undefined)
    return because(
      'search-limit',
      `${subject(late.key)} is undecided: the time limit was reached; --time-limit raises it`,
    )
  const spent = openKeys.slice(0, 3).map(({ key, operations, limit }) => {
    const within = limit === 'bytes' ? `${budget.bytes} bytes` : 'its steps'
    return `${subject(key)} (${operations} operations) is undecided within ${within}`
  })
  const options = new Set(openKeys.map(({ limit }) => (limit === 'bytes' ? '--memory' : '--steps')))
  const more = openKeys.length > 3 ? `, and ${openKeys.length - 3} more` : ''
  return because(
    'search-limit',
    `${spent.join(', ')}${more}; ${budget.steps} steps were to be shared by all keys`,
    `Raise ${[...options].join(' and ')}`,
  )
}

function unknownModel({ model = '' }: RunFacts): string {
  const nearest = nearestName(model, MODEL_NAMES)
  return `there is no model '${model}'${nearest === undefined ? '' : `, did you mean '${nearest}'?`} (${MODEL_NAMES.join(', ')})`
}

type KeyOutcome = { readonly keyHistory: KeyHistory; readonly outcome: CheckOutcome }
type KeyOutcomes = { readonly outcomes: readonly KeyOutcome[]; readonly steps: number }

function checkAfterLoss(historyModel: HistoryModel, keys: readonly KeyHistory[], budget: Budget): KeyOutcomes {
  const outcomes = new Map(keys.map((keyHistory) => [keyHistory, withoutSearch(historyModel, keyHistory)]))
  const hard = keys.filter((keyHistory) => outcomes.get(keyHistory) === undefined)
  let steps = [...outcomes.values()].reduce((sum, outcome) => sum + (outcome?.steps ?? 0), 0)
  const searched = checkKeys(historyModel, hard, budgetAfterLoss(budget, hard))
  for (const { keyHistory, outcome } of searched.outcomes) outcomes.set(keyHistory, outcome)
  steps += searched.steps
  return { outcomes: keys.map((keyHistory) => ({ keyHistory, outcome: outcomes.get(keyHistory) ?? NOT_BEGUN })), steps }
}

/**
 * Shares one budget of steps among many keys. The smallest keys go first, each with an equal share of what is left, so
 * that a definite answer never waits behind a hard key. Undecided keys are then tried again, as long as their share at
 * least doubles. Only one search holds memory at a time, so each may use the whole memory budget. The outcomes are in
 * the order of `keys`.
 */
export function checkKeys({ model }: HistoryModel, keys: readonly KeyHistory[], budget: Budget): KeyOutcomes {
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
