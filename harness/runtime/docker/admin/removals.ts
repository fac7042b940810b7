/** Remembers when members were out of the cluster, because a removed server may exit and a voter must not. */
import type { Member } from '../../../contracts/administration.ts'

/**
 * A removal lasts from its first request until the node is a voter again. Its state is `unanswered` until the next member list comes.
 * It is `refused` while the node stays a voter, and `abandoned` once no fault wants the removal any more.
 */
type Removal = {
  readonly fromMs: number
  lastRequestMs: number
  toMs: number
  state: 'unanswered' | 'refused' | 'abandoned' | 'confirmed'
}

export class Removals {
  readonly #byNode = new Map<string, Removal[]>()

  /** Notes that a request to remove this voter is about to be sent. */
  noteRequest(node: string): void {
    const removals = this.#byNode.get(node) ?? []
    const latest = removals.at(-1)
    const request = { lastRequestMs: performance.now(), state: 'unanswered' } as const
    // A member list may be stale, so a retry keeps the time of the first request.
    if (latest?.state === 'refused') Object.assign(latest, request)
    else this.#byNode.set(node, [...removals, { ...request, fromMs: request.lastRequestMs, toMs: Infinity }])
  }

  noteMembers(members: readonly Member[], wanted: readonly string[]): void {
    for (const [node, removals] of this.#byNode) {
      const latest = removals.at(-1) as Removal
      const isVoter = members.some((member) => member.node === node && !member.isLearner)
      if (!isVoter) latest.state = 'confirmed'
      else if (latest.state === 'confirmed') latest.toMs = Math.min(latest.toMs, performance.now())
      else if (wanted.includes(node)) latest.state = 'abandoned'
      else if (latest.state === 'unanswered') latest.state = 'refused'
    }
  }

  /** Returns true if no member list has come since the last request to remove the node. */
  isUnanswered(node: string): boolean {
    return this.#byNode.get(node)?.at(-1)?.state === 'unanswered'
  }

  /** Returns true if the node was, or may have been, out of the cluster or a learner at this time of `performance.now()`. */
  cover(node: string, atMs: number): boolean {
    const removals = this.#byNode.get(node) ?? []
    return removals.some(({ fromMs, lastRequestMs, toMs, state }) =>
      state === 'confirmed' ? fromMs <= atMs && atMs < toMs : state === 'unanswered' && lastRequestMs <= atMs,
    )
  }
}
