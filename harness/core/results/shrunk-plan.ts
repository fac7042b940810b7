/** The result of shrinking the faults of a run. `ordeal shrink --json` prints it. */

export type PlanSize = { readonly faults: number; readonly timeNs: number }

/** A hit is a run that showed the finding. */
export type HitCount = { readonly hits: number; readonly tries: number }

/** A fault or a setting of the small plan, with the runs of that plan in which only this part was left out. */
export type PartCount = {
  readonly kind: 'fault' | 'setting'
  /** A text such as 'kill leader at 2 s' or 'snapshots=often'. */
  readonly text: string
  readonly without: HitCount
}

/** The experiment that says what a finding needs. */
export type ShrinkCounts = {
  /** The name of the finding. */
  readonly finding: string
  readonly isSimulated: boolean
  /** The runs of the small plan. */
  readonly runs: HitCount
  readonly parts: readonly PartCount[]
  /** The faults and settings that shrinking removed from the original run. */
  readonly removed: { readonly faults: number; readonly settings: readonly string[] }
}

export type KeptPlan = {
  /** The plan as YAML, and the file that holds it. For an assertion, these are the remaining faults and the user's own plan. */
  readonly plan: string
  readonly file: string
  /** Those of the user's settings that are left. */
  readonly settings: readonly string[]
  /** The command that runs the plan. */
  readonly command: string
  /** For an assertion, the lines of the user's plan whose faults the command skips. */
  readonly skipped?: readonly string[]
}

export type ShrunkPlan = KeptPlan & {
  /** The folder of the run that was shrunk. */
  readonly original: string
  /** The finding that was shrunk, which need not be an anomaly. */
  readonly anomaly: { readonly checker: string; readonly name: string }
  readonly before: PlanSize
  readonly after: PlanSize
  /** The folder of one run of the plan that showed the finding. */
  readonly folder: string
  readonly isSimulated: boolean
  /** How often the shrunk plan was run in total, and how many of those runs showed the finding. */
  readonly runs: HitCount
  /** The runs of the plan that were made after the search had chosen it. Only they are an unbiased sample. */
  readonly freshRuns: HitCount
  readonly counts: ShrinkCounts
  /** The smallest plan that ever showed the finding, if that is a smaller one, which did not prove reliable. */
  readonly smallest?: KeptPlan & { readonly size: PlanSize; readonly runs: HitCount }
}

export type ShrinkResult = ShrunkPlan & {
  /** The total number of runs during shrinking, over all candidate fault plans. */
  readonly tries: number
  readonly seconds: number
  /** The source of a vitest test that runs the plan. It is absent if a test cannot start or reach the cluster. */
  readonly test?: string | undefined
  readonly ended: 'complete' | 'out-of-time' | 'clusters-failed'
}
