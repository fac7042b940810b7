/**
 * The simulated network has one directed link for each ordered pair of nodes. A partition drops messages on arrival, so
 * it also drops those already in flight. The effects of a degraded link are drawn when a message is sent.
 */
import { InternalError } from '../../core/errors.ts'
import type { LinkQuality } from '../../core/faults/link-quality.ts'
import type { Random } from '../../core/random.ts'
import { Link } from './link.ts'
import type { SimNetworkOptions } from './options.ts'

const MILLION = 1_000_000

/**
 * The arrival times of a message and of its duplicate. `firstUs` is undefined if the message is lost, and `secondUs` if
 * there is no duplicate.
 */
export type ArrivalTimes = { readonly firstUs: number | undefined; readonly secondUs: number | undefined }

export class Network {
  readonly #nodes: readonly string[]
  /** The links, indexed by sender and receiver. A node has no link to itself. */
  readonly #links: readonly (Link | undefined)[]
  readonly #latencies: Random
  /** Loss, duplication and reordering have their own random stream, so that a fault does not shift later latencies. */
  readonly #mishaps: Random
  /**
   * The random stream for jitter. It is separate from that for loss, duplication and reordering, since most degraded
   * links have no jitter.
   */
  readonly #jitters: Random

  constructor(nodes: readonly string[], options: SimNetworkOptions, random: Random) {
    this.#nodes = nodes
    this.#latencies = random.stream('latencies')
    this.#mishaps = random.stream('mishaps')
    this.#jitters = random.stream('jitters')
    this.#links = nodes.flatMap((from) =>
      nodes.map((to) =>
        from === to ? undefined : new Link({ ...options, ...options.far[`${from}->${to}`] }, options.order === 'fifo'),
      ),
    )
  }

  /** Returns the link between two nodes, given by their numbers. */
  link(from: number, to: number): Link {
    const link = this.#links[from * this.#nodes.length + to]
    if (link === undefined) throw noLink(from, to)
    return link
  }

  linkOf(from: string, to: string): Link {
    return this.link(this.#nodes.indexOf(from), this.#nodes.indexOf(to))
  }

  /** Returns the arrival time of a message on a healthy link. */
  arrivalUs(link: Link, nowUs: number): number {
    return link.arrivalUs(nowUs, this.#latencies)
  }

  /**
   * Draws whether a message on a degraded link is lost, reordered or duplicated, and returns its arrival times.
   * Duplicates and reordered messages may arrive out of order even on a FIFO link.
   */
  arrivals(link: Link, quality: LinkQuality, nowUs: number): ArrivalTimes {
    if (this.#happens(quality.lossPpm)) return { firstUs: undefined, secondUs: undefined }
    const sentUs = nowUs + this.#jitterUs(quality)
    const isHeldBack = quality.reorderUs > 0 && this.#happens(quality.reorderPpm)
    const firstUs = isHeldBack
      ? link.overtakingUs(sentUs, this.#latencies) + this.#mishaps.integer(1, quality.reorderUs)
      : link.arrivalUs(sentUs, this.#latencies)
    const isDuplicated = this.#happens(quality.duplicatePpm)
    return { firstUs, secondUs: isDuplicated ? link.overtakingUs(sentUs, this.#mishaps) : undefined }
  }

  passes(from: string, to: string): boolean {
    return this.linkOf(from, to).passes
  }

  /** Cuts the link for this fault, so that arriving messages are dropped. It is idempotent. */
  cut(fault: number, from: string, to: string): void {
    this.linkOf(from, to).cut(fault)
  }

  /** Restores all links that this fault has cut. */
  restore(fault: number): void {
    for (const link of this.#links) link?.restore(fault)
  }

  get links(): readonly Link[] {
    return this.#links.filter((link) => link !== undefined)
  }

  /**
   * Draws a message's jitter. A negative jitter never exceeds the added delay, so a message is never faster than on a
   * healthy link.
   */
  #jitterUs({ delayUs, jitterUs = 0 }: LinkQuality): number {
    return jitterUs === 0 ? 0 : this.#jitters.integer(-Math.min(jitterUs, delayUs), jitterUs)
  }

  #happens(ppm: number): boolean {
    return ppm > 0 && this.#mishaps.integer(1, MILLION) <= ppm
  }
}

function noLink(from: number, to: number): InternalError {
  return new InternalError('INVARIANT', 'a link joins two different nodes of the cluster', { facts: { from, to } })
}
