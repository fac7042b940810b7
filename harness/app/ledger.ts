/** Knows, while the test runs, which inputs have had their results. The steps wait on it, but the verdict comes from the history. */

export type SentInput = {
  readonly id: number
  readonly partition: number
  readonly sentMs: number
  isAccepted: boolean
  /** With results in several places, this is 0 until the input has one in each. Until then, `lacks` has the others. */
  results: number
  lacks?: readonly string[] | undefined
  /** The index of the step since which the result is missing, and of the step in which a second one came. */
  missingSince?: number | undefined
  twiceSince?: number | undefined
  /** When this input was overtaken: a read first showed the result of a later input of the same partition, but not of this one. */
  passedMs?: number | undefined
  /** How long after `passedMs` its result came. */
  lateMs?: number
}

/** The pace of the service is measured over this time. */
const RECENT_MS = 10_000

/** Ids rise with time, so they also mark moments. */
export class Ledger {
  readonly inputs: Map<number, SentInput> = new Map()
  /** The inputs that are owed a result, because they were accepted or have another one. */
  readonly missing: Set<SentInput> = new Set()
  /** The id in each result, as last read. */
  shown: readonly number[] = []
  newestId = 0
  firstSentMs: number = Infinity
  /** The last time at which a read showed no result at all. */
  withoutResultsMs = 0
  changedMs = 0
  slowestMs = 0
  /** Each input has this many results even without a fault, so only a further one is a step's duplicate. */
  usualResults = 1
  /** For each partition in use, its newest input with a result, and the time at which it last had a new result. */
  readonly #partitions = new Map<number, { handledId: number; movedMs: number }>()
  #recentMs: number[] = []

  noteSent(id: number, partition: number): SentInput {
    const input = { id, partition, sentMs: performance.now(), isAccepted: false, results: 0 }
    this.inputs.set(id, input)
    this.firstSentMs = Math.min(this.firstSentMs, input.sentMs)
    this.newestId = Math.max(this.newestId, id)
    if (!this.#partitions.has(partition)) this.#partitions.set(partition, { handledId: 0, movedMs: 0 })
    return input
  }

  noteAccepted(input: SentInput): void {
    input.isAccepted = true
    if (input.results === 0) this.missing.add(input)
  }

  /** Takes the whole list each time, because a restart of the brokers can also remove results. */
  noteResults(shown: readonly number[], lacking?: ReadonlyMap<number, readonly string[]>): void {
    const nowMs = performance.now()
    const byInput = Map.groupBy(shown, (id) => id)
    this.shown = shown
    if (shown.length === 0) this.withoutResultsMs = nowMs
    for (const input of this.inputs.values()) {
      const results = byInput.get(input.id)?.length ?? 0
      if (results > input.results) this.#noteResult(input, nowMs)
      input.results = results
      const lacks = lacking?.get(input.id)
      if (lacks?.length !== input.lacks?.length) this.changedMs = nowMs
      input.lacks = lacks
      this.missing[results === 0 && (input.isAccepted || lacks) ? 'add' : 'delete'](input)
    }
    for (const input of this.missing) if (this.#isPassed(input)) input.passedMs ??= nowMs
  }

  /** Every partition has had a result for an input with at least this id. */
  get handledId(): number {
    const ids = [...this.#partitions.values()].map(({ handledId }) => handledId)
    return ids.length === 0 ? 0 : Math.min(...ids)
  }

  /** Returns the last progress of the partitions that have not come past this id, so that a healthy one cannot hide a stuck one. */
  movedMs(id: number): number {
    return Math.max(0, ...this.#partitions.values().map((each) => (each.handledId <= id ? each.movedMs : 0)))
  }

  /** The number of inputs that the service has yet to reach. Those that it has passed may be lost, and must not hold up the test. */
  get ahead(): number {
    return [...this.missing].filter((input) => !this.#isPassed(input)).length
  }

  get recentlyHandled(): number {
    this.#recentMs = this.#recentMs.filter((timeMs) => timeMs > performance.now() - RECENT_MS)
    return this.#recentMs.length
  }

  get open(): readonly number[] {
    return [...this.inputs.keys().filter((id) => this.isOpen(id))]
  }

  /** An input is open until it has a result, or a step is blamed for its lack. */
  isOpen(id: number): boolean {
    const input = this.inputs.get(id)
    return input?.results === 0 && input.missingSince === undefined
  }

  missingBetween(afterId: number, lastId = Infinity): readonly SentInput[] {
    return [...this.missing].filter(({ id }) => id > afterId && id <= lastId)
  }

  /** Blames this step for the duplicates, and the missing results up to `lastId`, that no earlier step was blamed for. */
  blame(step: number, lastId: number): void {
    for (const input of this.missingBetween(0, lastId)) input.missingSince ??= step
    for (const input of this.inputs.values()) if (input.results > this.usualResults) input.twiceSince ??= step
  }

  #isPassed({ id, partition }: SentInput): boolean {
    return id <= (this.#partitions.get(partition)?.handledId ?? 0)
  }

  #noteResult(input: SentInput, nowMs: number): void {
    this.changedMs = nowMs
    if (input.results > 0) return
    const { handledId = 0 } = this.#partitions.get(input.partition) ?? {}
    this.#partitions.set(input.partition, { handledId: Math.max(handledId, input.id), movedMs: nowMs })
    if (input.passedMs !== undefined) input.lateMs = nowMs - input.passedMs
    this.#recentMs.push(nowMs)
    this.slowestMs = Math.max(this.slowestMs, nowMs - input.sentMs)
    this.missing.delete(input)
    input.missingSince = undefined
  }
}
