/**
 * Records who the leader was, by polling at a fixed interval. A change that is undone between two samples is missed, so
 * the number of changes is a lower bound.
 */

export const SAMPLE_INTERVAL_NS = 500_000_000

/** This limit is enough for a run of more than a day in which the leader changes at every second sample. */
const CHANGES_KEPT = 100_000

export class LeaderLog {
  readonly #changes: { readonly timeNs: number; readonly leader: string }[] = []
  readonly #samples = new Map<string, number[]>()
  #lastSeenNs = -1
  #hasEnded = false

  /** Records one sample. A sample without a known leader does not count as a change. */
  note(timeNs: number, leader: string | undefined): void {
    if (leader === undefined || this.#hasEnded) return
    this.#lastSeenNs = timeNs
    if (!this.#samples.has(leader)) this.#samples.set(leader, [])
    this.#samples.get(leader)?.push(timeNs)
    if (leader === this.#changes.at(-1)?.leader) return
    if (this.#changes.length < CHANGES_KEPT) this.#changes.push({ timeNs, leader })
  }

  /** Ignores all later samples, because the elections of the epilogue are no failovers. */
  end(): void {
    this.#hasEnded = true
  }

  /** Returns the latest leader if it was seen after this time. */
  leaderSince(timeNs: number): string | undefined {
    return this.#lastSeenNs > timeNs ? this.#changes.at(-1)?.leader : undefined
  }

  /** Returns when this node was first seen to lead after this time. */
  firstSeenNs(node: string, afterNs: number): number | undefined {
    return this.#samples.get(node)?.find((timeNs) => timeNs > afterNs)
  }

  /** Returns a copy of this log, merged with leader observations from another source. */
  with(others: readonly { readonly timeNs: number; readonly node: string }[]): LeaderLog {
    const merged = new LeaderLog()
    const all = [...this.#changes, ...others.map(({ timeNs, node }) => ({ timeNs, leader: node }))]
    for (const { timeNs, leader } of all.sort((a, b) => a.timeNs - b.timeNs)) merged.note(timeNs, leader)
    return merged
  }

  /** The first leader and each later change of leader, in order of time. */
  get leaders(): readonly { readonly timeNs: number; readonly leader: string }[] {
    return this.#changes
  }

  /** The number of times that leadership was seen to pass to another node. */
  get changes(): number {
    return Math.max(0, this.#changes.length - 1)
  }
}
