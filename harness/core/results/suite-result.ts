/** The result of a suite, written as result.json. All of its reports are made from this value. */

import type { OutageChart } from '../outages/outage.ts'
import type { Verdict } from '../verdict.ts'
import { standsFor } from './anomaly-groups.ts'
import type { DrawRecord, ExplorationResult } from './exploration.ts'
import type { Totals } from './totals.ts'

export const SUITE_FORMAT = 1

/** One of the `total` parts into which a suite is split. `index` counts from 1. */
export type Shard = { readonly index: number; readonly total: number }

/** The statuses, ordered worst first. A run passes if it is valid, has the verdict that `expect` asks for, or shows only known bugs. */
export const STATUSES = ['failed', 'unknown', 'incomplete', 'passed'] as const
export type Status = (typeof STATUSES)[number]

/** The outcomes that reports show. `known` is a run that passed although it hit a known bug. */
export const OUTCOMES = ['failed', 'unknown', 'incomplete', 'known', 'passed'] as const
export type RunOutcome = (typeof OUTCOMES)[number]

/** Maps each anomaly that a test in a suite tolerates to a reason or a link. */
export type KnownAnomalies = { readonly [anomaly: string]: string }

/** Maps an anomaly that a Raft monitor sees inside a node to the symptom that clients may see of the same bug. */
const SYMPTOMS = new Map([
  ['read-not-confirmed', 'stale-read'],
  ['read-behind-commit', 'stale-read'],
])

/** Unlike `expect`, this ignores an anomaly's former name, so that a known stale read does not excuse a lost write. */
export function isCovered(anomaly: string, names: readonly string[]): boolean {
  return names.some((name) => standsFor(name, anomaly) || name === SYMPTOMS.get(anomaly))
}

/** What a run tried and found. A figure is absent if this kind of run does not measure it. */
export type RunFigures = {
  readonly headline?: string
  readonly totals?: Totals
  readonly operations?: number
  readonly failovers?: number
  /** The longest outage of the cluster, a topic or a queue, or null if none was seen. */
  readonly outage?: { readonly leastNs: number; readonly length: string; readonly cause: string } | null
  /** If set, the faults left no connected majority for most of that outage, so it says little about the system. */
  readonly lackedMajority?: true
  /** The upper bound of the longest outage that exceeded `maxOutage`, without the time in which no majority was reachable. */
  readonly longOutageMs?: number
  /** A warning about a long outage during which a connected majority was alive. */
  readonly warning?: string
  /** Says for how long `maxOutage` was not tested, because the faults left no majority. */
  readonly untestedLimit?: string
  /** Sentences on the settings that give up a guarantee, and the command that tries them. */
  readonly risks?: readonly string[]
  /** Sentences on what ordeal could not observe at the end of the run. */
  readonly notChecked?: readonly string[]
  /** The crashes in the servers' logs, whether they failed the run or not. */
  readonly crashes?: readonly { readonly name: string; readonly text: string }[]
  readonly chart?: OutageChart
}

export type Failure = {
  /**
   * The name of the anomaly or scenario fact that failed, or else the verdict. It is used to compare failures with
   * those of an earlier result (the baseline).
   */
  readonly kind: string
  /** The headline and the rows as one paragraph. */
  readonly cause: string
  readonly headline?: string
  /** The labelled rows of the run's report, and what the suite adds to them. The results of earlier releases lack them. */
  readonly rows?: readonly { readonly label: string; readonly text: string }[]
  readonly witness: string
  /** The command that repeats the run. */
  readonly repeat: string
  /** A shorter command for the same, which needs the suite's file. */
  readonly suiteCommand?: string
  /** The command of the next step. The word FOLDER stands for the run's folder. */
  readonly nextCommand?: string
  /** If true, the run has code or commands of its own, so another machine repeats it only with `--trust-plugins`. */
  readonly needsTrust?: boolean
}

/** A run that reached a verdict. */
export type JudgedRun = {
  readonly seed: number
  readonly verdict: Verdict
  readonly status: Exclude<Status, 'incomplete'>
  /** The details of the failure. Every run that did not pass has them. */
  readonly failure?: Failure
  /** The names of the anomalies and findings, or else the verdict. Absent for an expected result. A passed run lists only known bugs. */
  readonly found?: readonly string[]
  /** Maps a name in `found` to the one that a baseline of an earlier release has for the same anomalies, if it differs. */
  readonly formerNames?: { readonly [name: string]: string }
  /** The messages of the failed assertions, without their numbers. All assertions share one name, so a baseline compares these. */
  readonly assertions?: readonly string[]
  /** If set, a checker or a directed scenario reached no verdict, so the run may have more anomalies than were found. */
  readonly isUndecided?: true
  /** If set, the undecided checks can hide only these anomalies. */
  readonly mayHave?: readonly string[]
  /** The name of the baseline's cell that excused the run's anomalies. */
  readonly excusedBy?: string
  readonly figures?: RunFigures
  /** The path of the overview page that includes this directed scenario. It is relative to the same directory as `folder`. */
  readonly guarantees?: string
  /** A hash of a simulated run. Identical runs have the same fingerprint. */
  readonly fingerprint?: string
  /** What the seed of an exploration tested and found. */
  readonly draw?: DrawRecord
  /** The run's folder, if its files were kept. In a stored result, the path is relative to that result's folder. */
  readonly folder?: string
}

/** `machine` names where the run was made, such as a node of Kubernetes. */
export type TimedRun = JudgedRun & { readonly seconds: number; readonly machine?: string }

/**
 * The runs of one cell (one test configuration of the suite) that reached no verdict for the same reason. `seeds` is
 * empty if the cell draws random seeds and has no run at all.
 */
export type NotRun = { readonly why: string; readonly seeds: readonly number[] }

/** Digests of what a cell tests. `subject` covers the cluster, the workload and the faults, and `exact` also the load and the timing. */
export type CellIdentity = { readonly subject: string; readonly exact: string }

export type CellResult = {
  readonly name: string
  /** The number of the line in the suite file that defines this test configuration. */
  readonly line: number
  readonly drawsSeeds: boolean
  readonly identity?: CellIdentity
  readonly known?: KnownAnomalies
  readonly expect?: string
  /** The length of the cell's long outage in the first of a chain of baselines. */
  readonly firstOutageMs?: number
  readonly status: Status
  /**
   * The runs of this test configuration, ordered by seed. If a seed was attempted several times, the worst attempt is
   * kept.
   */
  readonly runs: readonly TimedRun[]
  readonly notRun: readonly NotRun[]
  /** The analysis of an exploration. Its `runs` are only those that reached a conclusion. */
  readonly exploration?: ExplorationResult
}

export type CellChange = {
  readonly cell: string
  readonly change:
    | 'new failure'
    | 'still fails'
    | 'no longer fails'
    | 'no longer complete'
    | 'new cell'
    | 'removed cell'
  readonly kind?: string
  /** The name of the baseline's cell with which a failure was compared. */
  readonly baselineCell?: string
  /** Why a failure is new although the baseline may have it too. */
  readonly reason?: string
}

export type SuiteResult = {
  readonly format: typeof SUITE_FORMAT
  readonly name: string
  /** The path of the suite file, relative to the root of the repository. */
  readonly file: string
  /** The commit under test, if CI gave one. */
  readonly commit?: string
  /** The shard that this result covers. It is absent for the result of a whole suite. */
  readonly shard?: Shard
  /** The time at which the first shard began, in ISO 8601. */
  readonly startedAt?: string
  /** The names of the suite's tests that `--only` left out. */
  readonly leftOut?: readonly string[]
  readonly status: Status
  readonly cells: readonly CellResult[]
  /** Descriptions of problems that keep the suite from passing, such as missing shards or attempts that disagree. */
  readonly problems: readonly string[]
  /**
   * Remarks that do not keep the suite from passing, such as errors that a retry overcame or random seeds that the time
   * budget cut off.
   */
  readonly notes: readonly string[]
  /** The changes since the baseline result, if there is a baseline. */
  readonly changes?: readonly CellChange[]
  /** If set, `--fail-on-new` wrote this result in the place of its baseline, so its new failures excuse nothing. */
  readonly replacedBaseline?: true
}

/** Returns the worst of the statuses, or 'incomplete' for an empty list. */
export function worstStatus(statuses: readonly Status[]): Status {
  return STATUSES.find((status) => statuses.includes(status)) ?? 'incomplete'
}

export function outcomeOfRun({ status, found }: JudgedRun): Exclude<RunOutcome, 'incomplete'> {
  return status === 'passed' && found !== undefined ? 'known' : status
}

/** Returns the lower bound of the run's longest outage, or -1 if it has none. */
export function outageNsOf(run: JudgedRun | undefined): number {
  return run?.figures?.outage?.leastNs ?? -1
}

export function shardText({ index, total }: Shard): string {
  return `${index}/${total}`
}

/** Formats sorted seeds in the syntax of `--seeds`, such as '1..4,9'. */
export function seedsText(seeds: readonly number[]): string {
  const ranges: { first: number; last: number }[] = []
  for (const seed of seeds) {
    const range = ranges.at(-1)
    if (range?.last === seed - 1) range.last = seed
    else ranges.push({ first: seed, last: seed })
  }
  return ranges
    .map(({ first, last }) => (first === last ? first : `${first}${last > first + 1 ? '..' : ','}${last}`))
    .join()
}
