/** Defines the result of a campaign, which runs one simulated case for each seed, in seed order. */

import type { Doubt } from '../doubts/doubt.ts'
import type { Verdict } from '../verdict.ts'
import type { FoundAnomaly } from './case-result.ts'
import type { OpCounts } from './record.ts'

export type FailingSeed = {
  readonly seed: number
  readonly workload: string
  readonly verdict: Verdict
  /** The first anomaly of the case, if its verdict is invalid. */
  readonly anomaly?: FoundAnomaly
  /** The reason for the verdict, if it is unknown. */
  readonly reason?: string
  readonly doubts?: readonly Doubt[]
  /** The folder of this seed's run, if the run was kept. */
  readonly folder?: string
  /** The explanation from the run's report, if the run was kept. */
  readonly cause?: {
    readonly headline: string
    readonly totals?: string
    readonly what: string
    readonly why?: string
    /** The names of the anomalies that the summary of this failing seed describes. */
    readonly anomalies?: readonly string[]
  }
}

export type CampaignRecord = {
  readonly system: string
  /** The system settings that were fixed for every case. All other settings were chosen at random. */
  readonly settings: { readonly [name: string]: string }
  /** Set if the campaign ran with `--standard`, under which a seed gives the same case in every version of ordeal. */
  readonly standard?: true
  readonly firstSeed: number
  readonly seeds: number
  /** The worst verdict of all cases, or unknown if there were no cases. */
  readonly verdict: Verdict
  readonly verdicts: { readonly [verdict in Verdict]: number }
  /** The first `FAILING_MAX` seeds whose verdict is not valid, in order. */
  readonly failing: readonly FailingSeed[]
  readonly simulatedNs: number
  readonly events: number
  /** The number of cases, by workload. */
  readonly workloads: { readonly [workload: string]: number }
  readonly operations: { readonly [f: string]: OpCounts }
  /** The number of verified faults, by family. */
  readonly faults: { readonly [family: string]: number }
  /** The hit count of each coverage mark. Marks that were never hit are listed with 0. */
  readonly marks: { readonly [mark: string]: number }
  /** For each coverage mark, the number of cases that hit it. */
  readonly markedCases: { readonly [mark: string]: number }
  /** A hash over the event hashes of all cases in order. Two campaigns with the same hash had the same events. */
  readonly hash: string
}

/** The maximum number of failing seeds that a campaign lists. Further ones are only counted. */
export const FAILING_MAX = 100
