/** Divides the budget of an isolation check among its stages. The figures here decide how hard it tries, and never what is a violation. */
import { type Anomaly, type Decided, type Guarantee, type IsolationChecker, implies } from 'isolation-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { type IsolationName, isolationName } from '../../harness/core/isolation.ts'
import type { Verdict } from '../../harness/core/verdict.ts'

/**
 * The budget is given in steps of the linearizability search, and is multiplied by this factor for isolation-ts, whose
 * steps each follow only one graph edge.
 */
const STEPS_PER_STEP = 40
/** A quick check gets a base number of steps plus some for each operation. That suffices for every proof that needs no search. */
const QUICK_STEPS = 500_000
const QUICK_STEPS_PER_OP = 100
/**
 * An isolation level that was not requested cannot change the verdict, so its search gets only this multiple of the steps that
 * the requested level took. The minimum starts at a quick check's budget, and is at least UNHURRIED_STEPS without time limits.
 */
const OTHER_LEVELS_FACTOR = 10
const UNHURRIED_STEPS = 30_000_000
/** A check of up to this many steps takes under a second. It gets no time limit, so that a busy machine gives the same answer. */
const UNTIMED_STEPS_MAX = 2_000_000
/** Shrinking a history to an example gets at least this many steps. */
const EXAMPLE_STEPS = 2_000_000
/** The time limit of each stage, which applies only if the caller passes hooks, as the command line does. One check takes under a minute. */
const STAGE_MS = {
  weakerLevels: 8_000,
  search: 40_000,
  otherLevels: 6_000,
  firstRound: 20_000,
  secondRound: 30_000,
}

/** The command line passes these hooks, so that it can print the verdict early and end within a minute. */
export type Hooks = {
  /** This is called as soon as the verdict is known, before it is explained and before the other levels are judged. */
  readonly onVerdict?: (verdict: Verdict) => void
  /** Starts a time limit for one stage of the check. Without it, the budget alone limits the check. */
  readonly signalAfter?: (ms: number) => NonNullable<Budget['signal']>
}

export class CheckStages {
  readonly checker: IsolationChecker
  readonly quick: number
  /** The minimum step budget for work that cannot change the verdict, such as checking other levels. */
  readonly spare: number
  readonly whole: Budget
  readonly #hooks: Hooks | undefined

  constructor(checker: IsolationChecker, budget: Budget, hooks: Hooks | undefined) {
    this.checker = checker
    this.whole = { ...budget, steps: budget.steps * STEPS_PER_STEP }
    this.#hooks = hooks
    this.quick = Math.min(this.whole.steps, QUICK_STEPS + QUICK_STEPS_PER_OP * checker.opCount)
    this.spare = Math.max(this.quick, hooks === undefined ? UNHURRIED_STEPS : 0)
  }

  /** Returns a budget of `steps` for each check. If time limits apply, the checks also share a deadline `ms` from now. */
  budget(ms: number, steps = this.whole.steps): Budget {
    const signal = this.whole.signal ?? (steps > UNTIMED_STEPS_MAX ? this.#hooks?.signalAfter?.(ms) : undefined)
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
   * Checks the isolation levels that were not requested. `steps` is the work that the requested level took. With time limits,
   * each level that stays undecided halves the minimum budget of the rest, since they are probably just as hard.
   */
  decideOthers(steps: number): void {
    const { checker } = this
    const least = Math.max(OTHER_LEVELS_FACTOR * steps, QUICK_STEPS_PER_OP * checker.opCount)
    let spare = this.spare
    const budget = this.budget(STAGE_MS.otherLevels, Math.max(least, spare))
    for (const other of checker.guarantees) {
      const { verdict } = checker.decide(other, { ...budget, steps: Math.min(budget.steps, Math.max(least, spare)) })
      if (verdict === 'undecided' && this.#hooks !== undefined) spare /= 2
    }
    if (least >= UNTIMED_STEPS_MAX || this.#hooks === undefined) return
    // The weakest levels came last and got the least budget. Retry from the weakest up, skipping any stronger than an undecided one.
    const tooHard: Guarantee[] = []
    for (const other of checker.guarantees.toReversed()) {
      if (tooHard.some((weaker) => implies(other, weaker))) continue
      if (checker.decide(other, this.budget(0, UNTIMED_STEPS_MAX)).verdict === 'undecided') tooHard.push(other)
    }
  }

  /** Tries every level briefly, then splits the remaining time among the undecided levels and returns their results. */
  decideAll(): readonly Decided[] {
    const { checker } = this
    const quick = this.budget(STAGE_MS.firstRound, this.quick)
    for (const guarantee of checker.guarantees) checker.decide(guarantee, quick)
    const open = checker.levels().undecided
    return open.map((guarantee) => checker.decide(guarantee, this.budget(STAGE_MS.secondRound / open.length)))
  }

  /** Returns an anomaly for each of these violated guarantees, if a minimal one is found. */
  examples(violated: readonly Guarantee[]): readonly Anomaly[] {
    const budget = {
      ...this.whole,
      steps: Math.min(this.whole.steps, OTHER_LEVELS_FACTOR * Math.max(EXAMPLE_STEPS, this.spare)),
    }
    return violated.map((guarantee) => this.checker.explain(guarantee, budget)).filter(({ isMinimal }) => isMinimal)
  }

  levelNames(): Record<'strongestKept' | 'undecided', readonly IsolationName[]> {
    const { strongestKept, undecided } = this.checker.levels()
    return { strongestKept: strongestKept.map(isolationName), undecided: undecided.map(isolationName) }
  }
}
