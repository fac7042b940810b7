/**
 * Implements the link quality port on containers. The receiver's daemon delays, drops, duplicates and reorders packets
 * by sender, as netem would. To verify a fault, probes travel the normal packet path on every directed link, including
 * healthy ones. See also qualities.ts and link-findings.ts.
 */

import { setTimeout as later } from 'node:timers/promises'
import type { Measurement } from '../../../contracts/ports.ts'
import type { LinkQuality, QualityCheck, QualityStep } from '../../../core/faults/link-quality.ts'
import { allDone, InTurn } from '../in-turn.ts'
import { QUALITY_PROBE_PORT } from '../probe-ports.ts'
import { IdlePorts } from './idle-ports.ts'
import { judgeQualities, longestUs, probesFor } from './link-findings.ts'
import { type Arrivals, type LinkProber, pairName, untilQuiet } from './link-probes.ts'
import { everyPair, isNamed, type Pair, type QualityFault, qualityLine, qualityOf } from './qualities.ts'

const INTERVAL_US = 200
const PROBE_BYTES = 64
/** The number of tries to verify a link fault. A try can fail because another fault changed the links, or the machine stalled. */
const ROUNDS = 3
/** The extra time to wait for probes, beyond the delay that the active faults add. */
const GRACE_MS = 60

export class QualityPort {
  readonly idle: IdlePorts
  readonly #prober: LinkProber
  readonly #pairs: readonly Pair[]
  /** The TCP ports that faults have targeted so far. The value undefined stands for faults on a whole link. */
  readonly #tcpPorts = new Set<number | undefined>([undefined])
  readonly #turns = new InTurn()
  readonly #inForce = new Map<number, QualityFault>()
  /** The quality that was last sent to the daemons, for each degraded link. */
  readonly #applied = new Map<string, LinkQuality>()
  /**
   * True once a fault has degraded a link. Until then `renew` does nothing, so that a node's restart starts no link
   * daemon needlessly.
   */
  #isUsed = false

  constructor(prober: LinkProber) {
    this.idle = new IdlePorts(prober)
    this.#prober = prober
    this.#pairs = everyPair(prober.nodes.map(({ name }) => name))
  }

  perform(step: QualityStep): Promise<void> {
    return this.#turns.take(async () => {
      await this.idle.before(step)
      this.#isUsed ||= step.do === 'set'
      if (step.do === 'set') this.#tcpPorts.add(step.tcpPort)
      if (step.do === 'set') this.#inForce.set(step.fault, step)
      else this.#inForce.delete(step.fault)
      await allDone(this.#withPorts().map((pair) => this.#reconcile(pair)))
    })
  }

  /**
   * Resends the settings for this node's links after a restart, since its daemon is new and its address may have
   * changed.
   */
  renew(node: string): Promise<void> {
    return this.#turns.take(async () => {
      if (!this.#isUsed) return
      this.idle.noteNewDaemon()
      const pairs = this.#withPorts().filter(({ from, to }) => from === node || to === node)
      await Promise.all(pairs.map((pair) => this.#apply(pair, this.#qualityOf(pair))))
    })
  }

  measure(check: QualityCheck): Promise<Measurement> {
    return this.#prober.turns.take(async () => {
      for (let round = 1; ; round++) {
        const measurement = await this.#turns.after(() => this.#measureOnce(check))
        if (measurement.holds || round === ROUNDS) return measurement
      }
    })
  }

  affects(pair: Pair): boolean {
    return this.#inForce.values().some(({ links }) => isNamed(links, pair))
  }

  async #measureOnce({ links, quality }: QualityCheck): Promise<Measurement> {
    const probed = this.#prober.online(this.#pairs).map((pair) => {
      const wanted = isNamed(links, pair) ? quality : undefined
      return { ...pair, wanted, inForce: this.#qualityOf(pair), count: probesFor(wanted) }
    })
    const sending = { port: QUALITY_PROBE_PORT, intervalUs: INTERVAL_US, bytes: PROBE_BYTES }
    const seenBefore = await this.#prober.seen()
    const arrivalsSoFar = await this.#prober.probe(probed, sending)
    const sendingUs = INTERVAL_US * Math.max(0, ...probed.map(({ count }) => count))
    const underWayUs = Math.max(0, ...probed.map(({ inForce }) => longestUs(inForce)))
    await later((sendingUs + underWayUs) / 1_000 + GRACE_MS)
    const seen = await this.#prober.seen()
    const seenSince = (name: string) => (seen.get(name) ?? 0) - (seenBefore.get(name) ?? 0)
    const judge = (arrivals: ReadonlyMap<string, Arrivals>): Measurement =>
      judgeQualities(
        probed.map(({ count, ...pair }) => {
          const name = pairName(pair)
          return { ...pair, sent: count, seen: Math.max(0, seenSince(name)), arrivals: arrivals.get(name) }
        }),
      )
    return judge(await untilQuiet(arrivalsSoFar, (arrivals) => judge(arrivals).holds))
  }

  #withPorts(): readonly Pair[] {
    return [...this.#tcpPorts].flatMap((tcpPort) => this.#pairs.map((pair) => ({ ...pair, tcpPort })))
  }

  #qualityOf(pair: Pair): LinkQuality | undefined {
    return qualityOf(this.#inForce.values(), pair)
  }

  async #reconcile(pair: Pair): Promise<void> {
    const wanted = this.#qualityOf(pair)
    if (JSON.stringify(wanted) === JSON.stringify(this.#applied.get(pairName(pair)))) return
    await this.#apply(pair, wanted)
  }

  async #apply(pair: Pair, wanted: LinkQuality | undefined): Promise<void> {
    const name = pairName(pair)
    const receiver = this.#prober.nodes.find((node) => node.name === pair.to)
    const sender = this.#prober.nodes.find((node) => node.name === pair.from)
    if (receiver === undefined || sender === undefined) return
    await receiver.daemon.ask(qualityLine(sender.address, wanted, pair.tcpPort)).catch((error: unknown) => {
      if (!receiver.isOffline) throw error // `renew` catches up when the node starts again.
    })
    if (wanted === undefined) this.#applied.delete(name)
    else this.#applied.set(name, wanted)
  }
}
