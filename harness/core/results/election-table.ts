/** Defines the result of `ordeal elections`, which is stored as elections.json. */

import type { Doubt } from '../doubts/doubt.ts'
import type { ElectionFacts, LeadershipFigures } from '../election.ts'
import type { Verdict } from '../verdict.ts'

/** An example of an anomaly, with the command that repeats the run that showed it. */
export type Example = { readonly name: string; readonly sentence: string; readonly command: string }

/**
 * One row of the `ordeal elections` table: the results for one system under one choice of faults. Its measurements are
 * sums over its runs, except the longest times, which are maxima.
 */
export type ElectionRow = {
  readonly system: string
  /** The system's version. It is absent for a simulated system. */
  readonly version?: string
  readonly faults: string
  readonly runs: { readonly [verdict in Verdict]: number }
  /** The leadership measurements. They are absent if no run could be measured. */
  readonly figures?: LeadershipFigures
  /**
   * `violations` and `allowed` have the first example of each anomaly that the system's guarantee forbids or allows.
   */
  readonly violations: readonly Example[]
  readonly allowed: readonly Example[]
  /** The reason given by the first run whose verdict is unknown. */
  readonly reason?: string
  readonly doubts?: readonly Doubt[]
  /**
   * The full text of the error that ended the run. It is the only place that has the log lines of a node that did not
   * start.
   */
  readonly error?: string
  /** The command that reproduces every figure of this row. */
  readonly command: string
  /** The path of the run's report, relative to the table's folder, if the row has a single run. */
  readonly report?: string
}

export type DefectRow = {
  readonly system: string
  readonly defect: string
  /** The number of seeds that were tried, including the one that found the defect. */
  readonly seeds: number
  readonly found?: Example
}

export type ElectionTable = {
  readonly format: 1
  readonly rows: readonly ElectionRow[]
  readonly defects: readonly DefectRow[]
  readonly promises: readonly (ElectionFacts & { readonly system: string })[]
  /** The systems that were not run, each with the reason. */
  readonly leftOut: readonly string[]
}

/** Returns the worst verdict of the runs in one row of the elections table, or unknown if the row has no runs. */
export function verdictOfRow({ runs }: ElectionRow): Verdict {
  if (runs.invalid > 0) return 'invalid'
  return runs.unknown > 0 || runs.valid === 0 ? 'unknown' : 'valid'
}
