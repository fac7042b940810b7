/**
 * Degrades links of the simulated network with loss, delay, duplication or reordering. It verifies such a fault by
 * reading the settings that would apply to the next message.
 */

import type { Measurement } from '../../contracts/ports.ts'
import { UsageError } from '../../core/errors.ts'
import {
  isAsBad,
  type LinkQuality,
  NO_TCP_PORTS,
  type QualityCheck,
  type QualityStep,
} from '../../core/faults/link-quality.ts'
import { pairName, pairsOf } from './port-names.ts'

/**
 * The functions that degrade and heal simulated links. After updating all links of a fault, the caller must call
 * `changed`, which delivers the messages that are no longer held back.
 */
export type Qualities = {
  readonly worsen: (fault: number, from: string, to: string, quality: LinkQuality) => void
  readonly recover: (fault: number) => void
  /** Returns the link's degradation, or undefined if it is healthy. */
  readonly quality: (from: string, to: string) => LinkQuality | undefined
  readonly changed: () => void
}

export class SimQualityPort {
  readonly #nodes: readonly string[]
  readonly #qualities: Qualities

  constructor(nodes: readonly string[], qualities: Qualities) {
    this.#nodes = nodes
    this.#qualities = qualities
  }

  perform(step: QualityStep): void {
    if ('tcpPort' in step) throw new UsageError('NO_SUCH_PORT', NO_TCP_PORTS)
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
