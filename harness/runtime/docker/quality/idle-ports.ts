/** Finds the cuts of one TCP port that dropped nothing but ordeal's own probes. */
import type { QualityCheck, QualityStep } from '../../../core/faults/link-quality.ts'
import { type LinkProber, pairName } from './link-probes.ts'

/** `probes` counts the measurements since the cut was last injected. Each sends one SYN over each link. */
type Cut = { readonly links: readonly string[]; probes: number }

export class IdlePorts {
  readonly #prober: Pick<LinkProber, 'seen'>
  readonly #inForce = new Map<number, Cut>()
  readonly #isIdle = new Map<number, boolean>()

  constructor(prober: Pick<LinkProber, 'seen'>) {
    this.#prober = prober
  }

  /** This must precede the step, because a daemon forgets a link's counter at the heal. */
  async before(step: QualityStep): Promise<void> {
    const { fault } = step
    if (this.#isIdle.get(fault) === false) return
    const cut = this.#inForce.get(fault)
    if (step.do === 'set') {
      if (step.tcpPort !== undefined && step.quality.lossPpm >= 1e6)
        this.#inForce.set(fault, cut ?? { links: linksOf(step), probes: 0 })
    } else if (cut !== undefined) {
      const seen = await this.#prober.seen().catch(() => undefined)
      const isKnown = this.#inForce.delete(fault)
      this.#isIdle.set(fault, isKnown && cut.links.every((link) => seen?.get(link) === cut.probes))
    }
  }

  noteProbes(check: QualityCheck): void {
    for (const cut of this.#inForce.values()) if (cut.links.join() === linksOf(check).join()) cut.probes += 1
  }

  /** A new daemon counts from zero, so what the cuts in force have dropped is no longer known. */
  noteNewDaemon(): void {
    for (const fault of this.#inForce.keys()) this.#isIdle.set(fault, false)
    this.#inForce.clear()
  }

  droppedNothing(fault: number): boolean {
    const isIdle = this.#isIdle.get(fault) === true
    this.#isIdle.delete(fault)
    return isIdle
  }
}

function linksOf({ links, tcpPort }: QualityCheck): readonly string[] {
  return Object.entries(links).flatMap(([to, senders]) => senders.map((from) => pairName({ from, to, tcpPort })))
}
