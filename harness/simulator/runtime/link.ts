/**
 * One directed link of the simulated network, with its latency and the faults that cut or degrade it. If several faults
 * degrade it, the worst value of each field applies.
 */
import { type LinkQuality, worst } from '../../core/faults/link-quality.ts'
import type { Random } from '../../core/random.ts'
import type { MessageEvent } from './events.ts'
import { drawLatencyUs, type Latency } from './latency.ts'

export class Link {
  /** The messages that wait for a clog to end, in order. */
  clogged: MessageEvent[] = []
  /** The combined degradation from all active faults, or undefined while the link is healthy. */
  quality: LinkQuality | undefined
  readonly #latency: Latency
  readonly #isFifo: boolean
  readonly #cutBy = new Set<number>()
  readonly #qualities = new Map<number, LinkQuality>()
  #lastArrivalUs = 0

  constructor(latency: Latency, isFifo: boolean) {
    this.#latency = latency
    this.#isFifo = isFifo
  }

  /**
   * Returns the arrival time of a message sent now. The event queue keeps messages with equal times in the order of
   * sending.
   */
  arrivalUs(nowUs: number, random: Random): number {
    const drawn = this.overtakingUs(nowUs, random)
    if (!this.#isFifo) return drawn
    if (drawn > this.#lastArrivalUs) this.#lastArrivalUs = drawn
    return this.#lastArrivalUs
  }

  /** Returns the arrival time of a message that ignores FIFO order, and so may overtake others or be overtaken. */
  overtakingUs(nowUs: number, random: Random): number {
    return nowUs + drawLatencyUs(random, this.#latency) + (this.quality?.delayUs ?? 0)
  }

  /** True if no fault cuts the link. Both message delivery and fault verification read this. */
  get passes(): boolean {
    return this.#cutBy.size === 0
  }

  cut(fault: number): void {
    this.#cutBy.add(fault)
  }

  restore(fault: number): void {
    this.#cutBy.delete(fault)
  }

  /** Degrades the link for this fault, replacing the fault's earlier setting. */
  worsen(fault: number, quality: LinkQuality): void {
    this.#qualities.set(fault, quality)
    this.quality = worst([...this.#qualities.values()])
  }

  recover(fault: number): void {
    if (this.#qualities.delete(fault)) this.quality = worst([...this.#qualities.values()])
  }
}
