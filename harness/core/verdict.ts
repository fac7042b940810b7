/** A verdict is a checker's conclusion about a run. An unknown verdict never counts as a pass. */
import { type Doubt, type Doubting, doubting } from './doubts/doubt.ts'
import type { Json } from './json.ts'
import type { WatchWitness } from './watch.ts'

export type Verdict = 'valid' | 'invalid' | 'unknown'

/** An observation that is impossible if the system keeps its guarantee. */
export type Anomaly = {
  /** The anomaly's name from the literature, in kebab-case, such as 'stale-read', 'nonlinearizable' or 'lost-write'. */
  readonly name: string
  /** The anomaly's previous name, if further evidence, such as the final reads or the nodes' logs, has led to a more specific one. */
  readonly formerName?: string
  /** The names before `formerName`, if the anomaly was renamed more than once. */
  readonly earlierNames?: readonly string[]
  /** If set, the checker had stopped at another anomaly, and a further search found this one. */
  readonly wasHidden?: true
  /** If set, this lost write has the same witness as an anomaly of that name, and a suite that accepts that one accepts it too. */
  readonly restates?: string
  /** If set, this garbage read shows the value of a refused compare-and-set. So the refusal was wrong, and no data was invented. */
  readonly isOfRefusal?: true
  /** A self-contained sentence that describes the anomaly and names the key, values and processes. */
  readonly sentence: string
  /**
   * The sorted indices of the ops that form the witness, which is the smallest part of the history that sound
   * reductions found to show the anomaly.
   */
  readonly ops: readonly number[]
  readonly key?: string
  /** Sentences on whether the client or the server is at fault, if the checker can say anything about that. */
  readonly cause?: string
  /** What all stored answers say about the damage, which may be other than the name suggests. */
  readonly replicas?: ReplicaEvidence
  /** True if the anomaly was found with evidence from inside the system, rather than from what clients saw. */
  readonly whiteBox?: boolean
  /** The details of a transaction isolation anomaly. */
  readonly isolation?: IsolationWitness
  /** The message, place and time of an assertion that failed in the user's plan or scenario. */
  readonly assertion?: FailedAssertion
  /** The key of a compacted log's table that the anomaly is about. `key` names the log. */
  readonly tableKey?: number
  /** If the witness has a read of each replica, these are the invocations of those that show the anomaly. */
  readonly wrongReads?: readonly number[]
  /** The details of a watch anomaly. */
  readonly watch?: WatchWitness
  /**
   * The description (`meaning`) and report `headline` that a user's checker declares for this anomaly. They are copied
   * here, so that a report can be made without loading the plugin.
   */
  readonly meaning?: string
  readonly headline?: string
  readonly damage?: DamageKind
}

/** `sentence` says what the replicas answered later, if that adds anything. */
export type ReplicaEvidence = {
  readonly damage: 'lost' | 'replicas-differ' | 'stale' | 'missed'
  readonly sentence?: string
  /** If set, the write was never acknowledged, but a client had read it. */
  readonly wasOnlyRead?: true
}

export type FailedAssertion = {
  readonly message: string
  readonly place?: { readonly file: string; readonly line?: number }
  readonly timeNs: number
}

export type DamageKind = 'lost' | 'duplicated' | 'stale'

/** The indices of the invocations of the writes that were lost or duplicated, and of the reads that were stale. */
export type DamagedOperations = { readonly [damage in DamageKind]?: readonly number[] }

/** What a checker contributes to the totals with which a report opens. It leaves out what it did not check. */
export type CheckerTotals = {
  /** The thing that is counted, in the singular. The default is 'write'. */
  readonly noun?: string
  /** The system's word for an acknowledgement. The default is 'acknowledged'. */
  readonly verb?: string
  readonly acknowledged?: number | undefined
  /** This many were not read at the end, so they may be lost or only late. */
  readonly unread?: number | undefined
  /** If true, there may be more damage than was counted. */
  readonly isLowerBound?: boolean
} & { readonly [damage in DamageKind]?: number | undefined }

export type Naming = Pick<Anomaly, 'name' | 'formerName' | 'earlierNames'>

/** Returns every name that the anomaly has had, the latest first. */
export function namesOf({ name, formerName, earlierNames = [] }: Naming): readonly string[] {
  return formerName === undefined ? [name] : [name, formerName, ...earlierNames]
}

/** Returns the fields that name an anomaly. With `newName`, the anomaly is renamed, and its current name becomes `formerName`. */
export function namingOf(anomaly: Naming, newName?: string): Naming {
  const [name = anomaly.name, formerName, ...earlierNames] = [newName ?? [], namesOf(anomaly)].flat()
  return { name, ...(formerName && { formerName }), ...(earlierNames.length > 0 && { earlierNames }) }
}

export type IsolationWitness = {
  /** The weakest isolation level that the transactions break. */
  readonly breaks: string
  /** The phenomenon's name in Adya's and Elle's terms, such as G2-item. */
  readonly phenomenon: string
  /** A sentence on why no valid order of the transactions exists. */
  readonly conclusion: string
  /**
   * False if shrinking the anomaly to a minimal set of transactions stopped at a limit, so that some of them may be
   * unnecessary.
   */
  readonly isMinimal: boolean
  /** The keys that are involved in the dependency cycle or in the wrong read. */
  readonly keys: readonly (string | number)[]
  /**
   * The edges of the dependency cycle. The list is empty if the anomaly is a read that no order of the transactions can
   * explain.
   */
  readonly cycle: readonly CycleEdge[]
}

/** The transaction that was invoked at index `from` must come before the one at `to`. */
export type CycleEdge = {
  readonly from: number
  readonly to: number
  readonly kind: 'ww' | 'wr' | 'rw' | 'session' | 'real-time'
  readonly key?: string | number
  /** For wr and rw edges, the position of the read within its transaction. */
  readonly read?: number
  /**
   * True if this edge is assumed: the history does not show the order of the two transactions, but every alternative
   * leads to a cycle too.
   */
  readonly isAssumed?: boolean
  readonly sentence: string
}

/** The result of one checker. `reason` is given if the verdict is unknown, the checker does not apply, or it left a part undecided. */
export type CheckResult = {
  readonly checker: string
  /** Set if the result comes from watching the internal state of simulated nodes, so it cannot be recomputed from the history. */
  readonly isMonitor?: true
  /** 'not-applicable' does not count towards the run's verdict. */
  readonly verdict: Verdict | 'not-applicable'
  /** This is true if a checker that is not applicable should have judged the run, but could not. Reports say so beside the verdict. */
  readonly isSkipped?: boolean
  readonly reason?: string
  /** The parts of `reason`, each with its code. The results of earlier releases lack them. */
  readonly doubts?: readonly Doubt[]
  readonly anomalies: readonly Anomaly[]
  /** Anomalies that the checked guarantee allows. They do not count towards the verdict. */
  readonly allowed?: readonly Anomaly[]
  /** How many of the lost writes were acknowledged at each rounded time. It is absent if the checker counted no loss. */
  readonly lostAtMs?: { readonly [timeMs: string]: number }
  readonly totals?: CheckerTotals | undefined
  /** The operations that the timeline marks as damaged. It is absent if the checker names none. */
  readonly damaged?: DamagedOperations
  readonly stats: { readonly [name: string]: Json }
}

const SEVERITY: Record<Verdict, number> = { valid: 0, unknown: 1, invalid: 2 }

/**
 * Combines verdicts. Invalid beats unknown, which beats valid, since a safety violation stands whatever else went wrong
 * (Jepsen's exit codes let unknown hide invalid). An empty list gives unknown, because a run that checked nothing must
 * not pass.
 */
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.length === 0) return 'unknown'
  return verdicts.reduce((worst, verdict) => (SEVERITY[verdict] > SEVERITY[worst] ? verdict : worst))
}

/** For a checker that was expected to apply, flags a 'not-applicable' result as skipped, unless it already sets `isSkipped`. */
export function expectedToJudge(result: CheckResult): CheckResult {
  return result.verdict === 'not-applicable' ? { isSkipped: true, ...result } : result
}

/** Builds the result of a check that cannot reach a verdict. */
export function undecided(checker: string, ...doubts: readonly Doubt[]): CheckResult {
  return { checker, verdict: 'unknown', ...doubting(...doubts), anomalies: [], stats: {} }
}

/** Returns the verdict of a check that found these anomalies and has these doubts. An invalid result keeps its doubts. */
export function concluded(
  anomalies: readonly unknown[],
  ...doubts: readonly (Doubt | undefined)[]
): Doubting & { readonly verdict: Verdict } {
  const open = doubting(...doubts)
  if (anomalies.length > 0) return { verdict: 'invalid', ...open }
  return { verdict: open.doubts === undefined ? 'valid' : 'unknown', ...open }
}
