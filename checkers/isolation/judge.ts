/** Checks transactions at one isolation level, and also reports the strongest levels that they satisfy. */
import {
  type Anomaly,
  type Guarantee,
  type History,
  type Initial,
  IsolationChecker,
  implies,
  type Undecided,
} from 'isolation-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { because, type Doubt, doubting } from '../../harness/core/doubts/doubt.ts'
import { guaranteeNamed, ISOLATION_NAMES, type IsolationName } from '../../harness/core/isolation.ts'
import { concluded, type Verdict } from '../../harness/core/verdict.ts'
import { noWriteDoubt } from '../no-writes.ts'
import { outcomeCounts, showsChange } from './outcomes.ts'
import { CheckStages, type Hooks } from './stages.ts'

/** If a weaker level's anomaly has more transactions than this, a shorter anomaly of the requested level is reported instead. */
const SHORT_PROOF_MAX = 12

const UNDECIDED: { readonly [reason in Undecided['reason']]: Doubt } = {
  'no-reads': because('too-few-operations', 'no committed transaction read anything'),
  steps: because('search-limit', 'the search ran out of steps; --steps gives it more'),
  bytes: because('search-limit', 'the search ran out of memory; --memory gives it more'),
  aborted: because('search-limit', 'the search ran out of time; `ordeal check --time-limit` gives it more'),
}

export type LevelJudgement = {
  readonly verdict: Verdict
  readonly reason?: string
  readonly doubts?: readonly Doubt[]
  /**
   * If invalid, an anomaly of the weakest violated isolation level, unless it has too many transactions. If valid, examples of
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
  hooks?: Hooks,
): LevelJudgement {
  const stages = new CheckStages(new IsolationChecker(history, initial), budget, hooks)
  const { checker } = stages
  const outcome = stages.decide(asked)
  if (outcome.verdict === 'kept' && !showsChange(history, initial)) {
    hooks?.onVerdict?.('unknown')
    const doubt = noWriteDoubt(outcomeCounts(history))
    return { ...concluded([], doubt), anomalies: [], strongestKept: [], undecided: [] }
  }
  const verdict = ({ kept: 'valid', violated: 'invalid', undecided: 'unknown' } as const)[outcome.verdict]
  hooks?.onVerdict?.(verdict)
  if (outcome.verdict === 'undecided') {
    const known = outcome.reason === 'no-reads' ? { strongestKept: [], undecided: [] } : stages.levelNames()
    return { verdict, ...doubting(UNDECIDED[outcome.reason]), anomalies: [], ...known }
  }
  stages.decideOthers(outcome.steps)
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
export type Survey = LevelJudgement & {
  readonly kept: readonly IsolationName[]
  readonly broken: readonly IsolationName[]
}

/** Checks every level, for a history of which nobody said what it should keep. Throws MalformedHistory. */
export function surveyTransactions(history: History, budget: Budget, initial: Initial, hooks: Hooks): Survey {
  const stages = new CheckStages(new IsolationChecker(history, initial), budget, hooks)
  const { checker } = stages
  hooks.onVerdict?.('unknown')
  const [doubt] = stages.decideAll().flatMap((each) => (each.verdict === 'undecided' ? UNDECIDED[each.reason] : []))
  const { strongestKept } = stages.levelNames()
  const withVerdict = (wanted: ReturnType<IsolationChecker['known']>) =>
    ISOLATION_NAMES.filter((name) => {
      const guarantee = guaranteeNamed(name.replace('repeatable-read', 'serializable'))
      // Real-time order implies session order, even in a history that names no sessions.
      const isImplied = strongestKept.some((kept) => implies(guaranteeNamed(kept), guarantee))
      return (isImplied ? 'kept' : checker.known(guarantee)) === wanted
    })
  return {
    verdict: 'unknown',
    ...doubting(doubt),
    anomalies: stages.examples(checker.levels().weakestViolated),
    strongestKept,
    kept: withVerdict('kept'),
    broken: withVerdict('violated'),
    undecided: withVerdict(undefined),
  }
}
