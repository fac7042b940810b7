/** Checks transactions at one isolation level, and also reports the strongest levels that they satisfy. */
import {
  type Anomaly,
  type Decided,
  type Guarantee,
  type History,
  type Initial,
  IsolationChecker,
  implies,
  type Undecided,
} from 'isolation-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { guaranteeNamed, ISOLATION_NAMES, type IsolationName, isolationName } from '../../harness/core/isolation.ts'
import type { Verdict } from '../../harness/core/verdict.ts'
import { noWriteReason } from '../no-writes.ts'
import { outcomeCounts, showsChange } from './outcomes.ts'

/**
 * The budget is given in steps of the linearizability search, and is multiplied by this factor for isolation-ts, whose
 * steps each follow only one graph edge.
 */
const STEPS_PER_STEP = 40
/** A quick try gets these steps, and more for each operation. That suffices for every proof that needs no search. */
const QUICK_STEPS = 500_000
const QUICK_STEPS_PER_OP = 100
/**
 * The other levels do not change the verdict, so each gets only this multiple of the steps that the requested level
 * took, but at first at least a quick try. If nobody waits for the answer, each gets at least UNHURRIED_STEPS.
 */
const OTHER_LEVELS_FACTOR = 10
const UNHURRIED_STEPS = 30_000_000
/** So few steps take a fraction of a second. They get no time limit, so that a busy machine gives the same answer. */
const UNTIMED_STEPS_MAX = 2_000_000
/** Shrinking a history to an example gets at least this many steps. */
const EXAMPLE_STEPS = 2_000_000
/** An anomaly of a weaker level with more transactions than this gives way to a shorter one of the requested level. */
const SHORT_PROOF_MAX = 12
/** The time limits of the stages while a person waits. Those of one check add up to less than a minute. */
const STAGE_MS = {
  weakerLevels: 8_000,
  search: 40_000,
  otherLevels: 6_000,
  firstRound: 20_000,
  secondRound: 30_000,
}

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
   * For an invalid verdict, this holds the anomaly of the weakest violated level, unless that is long. For a valid one, it holds examples of
   * anomalies that the requested level allows: one for each of the weakest levels that the history violates.
   */
  readonly anomalies: readonly Anomaly[]
  readonly strongestKept: readonly IsolationName[]
  readonly undecided: readonly IsolationName[]
}

/** A person who waits for the answer. */
export type Waiting = {
  /** Hears the verdict as soon as it is known, before it is explained and before the other levels are judged. */
  readonly onVerdict?: (verdict: Verdict) => void
  /** Starts a time limit for one stage of the check. Without it, the budget alone limits the check. */
  readonly signalAfter?: (ms: number) => NonNullable<Budget['signal']>
}

/** Checks the requested guarantee, and then the other levels. Throws MalformedHistory. */
export function judgeTransactions(
  history: History,
  asked: Guarantee,
  budget: Budget,
  initial: Initial = null,
  waiting?: Waiting,
): Judgement {
  const stages = new Stages(new IsolationChecker(history, initial), budget, waiting)
  const { checker } = stages
  const outcome = stages.decide(asked)
  if (outcome.verdict === 'kept' && !showsChange(history, initial)) {
    waiting?.onVerdict?.('unknown')
    const reason = noWriteReason(outcomeCounts(history))
    return { verdict: 'unknown', reason, anomalies: [], strongestKept: [], undecided: [] }
  }
  const verdict = ({ kept: 'valid', violated: 'invalid', undecided: 'unknown' } as const)[outcome.verdict]
  waiting?.onVerdict?.(verdict)
  if (outcome.verdict === 'undecided') {
    const known = outcome.reason === 'no-reads' ? { strongestKept: [], undecided: [] } : stages.levelNames()
    return { verdict, reason: UNDECIDED[outcome.reason], anomalies: [], ...known }
  }
  stages.decideOthers(OTHER_LEVELS_FACTOR * outcome.steps)
  const { weakestViolated } = checker.levels()
  if (verdict === 'valid') return { verdict, anomalies: stages.examples(weakestViolated), ...stages.levelNames() }
  const weakest = weakestViolated.filter((other) => implies(asked, other) && !implies(other, asked)).slice(0, 1)
  const [weaker] = stages.examples(weakest)
  const isShort = weaker !== undefined && weaker.transactions.length <= SHORT_PROOF_MAX
  const own = isShort ? weaker : checker.explain(asked, stages.whole)
  const anomaly = own.isMinimal && own.transactions.length <= SHORT_PROOF_MAX ? own : (weaker ?? own)
  return { verdict, anomalies: [anomaly], ...stages.levelNames() }
}

/** The verdicts at all levels, each list weakest first. `anomalies` has examples for the weakest broken levels. */
export type Survey = Judgement & { readonly kept: readonly IsolationName[]; readonly broken: readonly IsolationName[] }

/** Checks every level, for a history of which nobody said what it should keep. Throws MalformedHistory. */
export function surveyTransactions(history: History, budget: Budget, initial: Initial, waiting: Waiting): Survey {
  const stages = new Stages(new IsolationChecker(history, initial), budget, waiting)
  const { checker } = stages
  waiting.onVerdict?.('unknown')
  const quick = stages.budget(STAGE_MS.firstRound, stages.quick)
  for (const guarantee of checker.guarantees) checker.decide(guarantee, quick)
  const open = checker.levels().undecided
  const last = open.map((guarantee) => checker.decide(guarantee, stages.budget(STAGE_MS.secondRound / open.length)))
  const [reason] = last.flatMap((each) => (each.verdict === 'undecided' ? UNDECIDED[each.reason] : []))
  const { strongestKept } = stages.levelNames()
  const withVerdict = (wanted: ReturnType<IsolationChecker['known']>) =>
    ISOLATION_NAMES.filter((name) => {
      const guarantee = guaranteeNamed(name.replace('repeatable-read', 'serializable'))
      // Real time includes the order of sessions, also in a history that names none.
      const isImplied = strongestKept.some((kept) => implies(guaranteeNamed(kept), guarantee))
      return (isImplied ? 'kept' : checker.known(guarantee)) === wanted
    })
  return {
    verdict: 'unknown',
    ...(reason === undefined ? {} : { reason }),
    anomalies: stages.examples(checker.levels().weakestViolated),
    strongestKept,
    kept: withVerdict('kept'),
    broken: withVerdict('violated'),
    undecided: withVerdict(undefined),
  }
}

/** Divides the budget among the stages of a check. */
class Stages {
  readonly checker: IsolationChecker
  readonly quick: number
  /** The least number of steps for work that cannot change the verdict. */
  readonly spare: number
  readonly whole: Budget
  readonly #waiting: Waiting | undefined

  constructor(checker: IsolationChecker, budget: Budget, waiting: Waiting | undefined) {
    this.checker = checker
    this.whole = { ...budget, steps: budget.steps * STEPS_PER_STEP }
    this.#waiting = waiting
    this.quick = Math.min(this.whole.steps, QUICK_STEPS + QUICK_STEPS_PER_OP * checker.opCount)
    this.spare = Math.max(this.quick, waiting === undefined ? UNHURRIED_STEPS : 0)
  }

  /** Starts a stage, and returns the budget for each check in it. */
  budget(ms: number, steps = this.whole.steps): Budget {
    const signal = this.whole.signal ?? (steps > UNTIMED_STEPS_MAX ? this.#waiting?.signalAfter?.(ms) : undefined)
    return { ...this.whole, steps: Math.min(steps, this.whole.steps), ...(signal === undefined ? {} : { signal }) }
  }

  /**
   * Decides the requested guarantee. Before a long search it gives the weaker levels a quick try, because a violation of
   * one settles the question, and those that hold are worth telling if the search fails.
   */
  decide(asked: Guarantee): Decided {
    const { checker } = this
    const first = checker.decide(asked, { ...this.whole, steps: this.quick })
    if (first.verdict !== 'undecided' || first.reason === 'no-reads') return first
    const quick = this.budget(STAGE_MS.weakerLevels, this.quick)
    for (const weaker of checker.guarantees.toReversed())
      if (implies(asked, weaker) && !implies(weaker, asked)) checker.decide(weaker, quick)
    return checker.decide(asked, this.budget(STAGE_MS.search))
  }

  /**
   * Gives each remaining level at least `steps`. A history that is hard at one level is usually hard at the next, so while
   * a person waits, each level that stays undecided halves the spare steps of those that follow.
   */
  decideOthers(steps: number): void {
    const { checker } = this
    const least = Math.max(steps, QUICK_STEPS_PER_OP * checker.opCount)
    let spare = this.spare
    const budget = this.budget(STAGE_MS.otherLevels, Math.max(least, spare))
    for (const other of checker.guarantees) {
      const { verdict } = checker.decide(other, { ...budget, steps: Math.min(budget.steps, Math.max(least, spare)) })
      if (verdict === 'undecided' && this.#waiting !== undefined) spare /= 2
    }
    if (least >= UNTIMED_STEPS_MAX || this.#waiting === undefined) return
    // The weakest levels came last, and got least. They get another try, each until a weaker one proves too hard.
    const tooHard: Guarantee[] = []
    for (const other of checker.guarantees.toReversed()) {
      if (tooHard.some((weaker) => implies(other, weaker))) continue
      if (checker.decide(other, this.budget(0, UNTIMED_STEPS_MAX)).verdict === 'undecided') tooHard.push(other)
    }
  }

  /** Returns an anomaly for each of these violated guarantees, if a minimal one is found. */
  examples(violated: readonly Guarantee[]): readonly Anomaly[] {
    const budget = {
      ...this.whole,
      steps: Math.min(this.whole.steps, OTHER_LEVELS_FACTOR * Math.max(EXAMPLE_STEPS, this.spare)),
    }
    return violated.map((guarantee) => this.checker.explain(guarantee, budget)).filter(({ isMinimal }) => isMinimal)
  }

  levelNames(): Pick<Judgement, 'strongestKept' | 'undecided'> {
    const { strongestKept, undecided } = this.checker.levels()
    return { strongestKept: strongestKept.map(isolationName), undecided: undecided.map(isolationName) }
  }
}
