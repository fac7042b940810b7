/**
 * The simulator's port for degraded links. It verifies a fault by reading the quality that the next message would get.
 */

import type { Measurement } from '../../contracts/ports.ts'
import { isAsBad, type LinkQuality, type QualityCheck, type QualityStep } from '../../core/faults/link-quality.ts'
import { pairName, pairsOf } from './port-names.ts'

/** Controls the quality of simulated links. `changed` must be called after a step has updated all its links. */
export type Qualities = {
  readonly worsen: (fault: number, from: string, to: string, quality: LinkQuality) => void
  readonly recover: (fault: number) => void
  /** Returns the link's degradation, or undefined if it is healthy. */
  readonly quality: (from: string, to: string) => LinkQuality | undefined
  readonly changed: () => void
}

export class QualityPort {
  readonly #nodes: readonly string[]
  readonly #qualities: Qualities

  constructor(nodes: readonly string[], qualities: Qualities) {
    this.#nodes = nodes
    this.#qualities = qualities
  }

  perform(step: QualityStep): void {
    const pairs = step.do === 'set' ? pairsOf(this.#nodes, step.links) : []
    this.#qualities.recover(step.fault)
    if (step.do === 'set') for (const [from, to] of pairs) this.#qualities.worsen(step.fault, from, to, step.quality)
    this.#qualities.changed()
  }

  measure({ links, quality }: QualityCheck): Measurement {
    const better = pairsOf(this.#nodes, links)
      .filter(([from, to]) => !isAsBad(this.#qualities.quality(from, to), quality))
      .map(pairName)
    return { holds: better.length === 0, detail: { better } }
  }
}
