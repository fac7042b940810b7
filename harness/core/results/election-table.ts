/** The result of `ordeal elections`, as in elections.json. */
import type { ElectionFacts, LeadershipFigures } from '../election.ts'
import type { Verdict } from '../verdict.ts'

/** One run that shows an anomaly. */
export type Example = { readonly name: string; readonly sentence: string; readonly command: string }

/** One system under one choice of faults. The figures are sums over its runs, except the longest times. */
export type ElectionRow = {
  readonly system: string
  /** Absent for a simulated system. */
  readonly version?: string
  readonly faults: string
  readonly runs: { readonly [verdict in Verdict]: number }
  /** Absent if no run could be measured. */
  readonly figures?: LeadershipFigures
  /** The first example of each anomaly. */
  readonly violations: readonly Example[]
  readonly allowed: readonly Example[]
  /** Why the first unknown run is unknown. */
  readonly reason?: string
  /** The whole error that ended the run. It has the only log lines of a node that did not start. */
  readonly error?: string
  /** Repeats every figure of the row. */
  readonly command: string
  /** The report of a single run, relative to the table's folder. */
  readonly report?: string
}

export type DefectRow = {
  readonly system: string
  readonly defect: string
  /** The seeds that were tried, including the one that found it. */
  readonly seeds: number
  readonly found?: Example
}

export type ElectionTable = {
  readonly format: 1
  readonly rows: readonly ElectionRow[]
  readonly defects: readonly DefectRow[]
  readonly promises: readonly (ElectionFacts & { readonly system: string })[]
  /** Systems that were not run, with the reason. */
  readonly leftOut: readonly string[]
}

/** The worst of its runs. */
export function verdictOfRow({ runs }: ElectionRow): Verdict {
  if (runs.invalid > 0) return 'invalid'
  return runs.unknown > 0 || runs.valid === 0 ? 'unknown' : 'valid'
}
