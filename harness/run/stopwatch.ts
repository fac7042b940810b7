/** Divides the wall time of a run, or of an attempt of a directed scenario, into consecutive stages. */
export class Stopwatch<Stage extends string> {
  readonly #nowMs: () => number
  readonly #spentMs: Map<Stage, number>
  #stage: Stage | undefined
  #sinceMs: number

  /** The first of the stages begins at once. `nowMs` must be a monotonic clock. */
  constructor(stages: readonly Stage[], nowMs: () => number) {
    this.#nowMs = nowMs
    this.#spentMs = new Map(stages.map((stage) => [stage, 0]))
    this.#stage = stages[0]
    this.#sinceMs = nowMs()
  }

  /** Ends the current stage and begins this one. */
  begin(stage: Stage | undefined): void {
    const nowMs = this.#nowMs()
    if (this.#stage !== undefined)
      this.#spentMs.set(this.#stage, (this.#spentMs.get(this.#stage) ?? 0) + nowMs - this.#sinceMs)
    this.#stage = stage
    this.#sinceMs = nowMs
  }

  /** Ends the last stage, and returns the whole milliseconds of each. A stage that never began has 0. */
  stop(): { readonly [stage in Stage as `${stage}Ms`]: number } {
    this.begin(undefined)
    const entries = [...this.#spentMs].map(([stage, spentMs]) => [`${stage}Ms`, Math.round(spentMs)])
    return Object.fromEntries(entries)
  }
}
