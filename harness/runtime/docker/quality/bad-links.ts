/**
 * Combines the ports `quality`, `rate` and `client-delay`, which degrade links. They share the link daemons, which
 * start only when a fault needs them.
 */

import type { Measurement } from '../../../contracts/ports.ts'
import type { QualityCheck, QualityStep, RateCheck, RateStep } from '../../../core/faults/link-quality.ts'
import type { ClientWay } from '../client-links/rules.ts'
import type { ChannelOf } from '../helper-channel.ts'
import type { LinkNode } from '../ports/links-port.ts'
import { ClientDelayPort } from './client-delay-port.ts'
import { LinkDaemon } from './link-daemon.ts'
import { LinkProber, type ProbeNode } from './link-probes.ts'
import type { Pair } from './qualities.ts'
import { QualityPort } from './quality-port.ts'
import { RatePort } from './rate-port.ts'
import { measureTcpPort } from './tcp-port-probes.ts'

export class BadLinks {
  readonly clientDelay: ClientDelayPort
  readonly #prober: LinkProber
  readonly #quality: QualityPort
  readonly #rate: RatePort
  readonly #channelOf: ChannelOf

  constructor(nodes: readonly LinkNode[], clientWay: ClientWay, channelOf: ChannelOf) {
    this.#channelOf = channelOf
    this.#prober = new LinkProber(nodes.map(probeNode))
    this.#quality = new QualityPort(this.#prober)
    this.#rate = new RatePort(nodes, this.#prober, channelOf)
    this.clientDelay = new ClientDelayPort(nodes, clientWay, this.#prober, channelOf)
  }

  /** Reapplies the active faults to a node that has a new network namespace, and possibly a new address. */
  async renew(node: string): Promise<void> {
    await this.#quality.renew(node)
    await this.#rate.renew(node)
    await this.clientDelay.renew(node)
  }

  perform(step: QualityStep | RateStep): Promise<void> {
    return step.port === 'quality' ? this.#quality.perform(step) : this.#rate.perform(step)
  }

  async measure(check: QualityCheck | RateCheck): Promise<Measurement> {
    if (check.port === 'rate') return this.#rate.measure(check)
    if (check.tcpPort === undefined) return this.#quality.measure(check)
    const measurement = await measureTcpPort(check, this.#prober, this.#channelOf)
    if (measurement.holds) this.#quality.idle.noteProbes(check)
    return measurement
  }

  droppedNothing(fault: number): boolean {
    return this.#quality.idle.droppedNothing(fault)
  }

  isDegraded(pair: Pair): boolean {
    return this.#quality.affects(pair) || this.#rate.affects(pair)
  }

  async close(): Promise<void> {
    await Promise.all(this.#prober.nodes.map(({ daemon }) => daemon.close()))
  }
}

/**
 * Pairs a node with its link daemon. `address` and `isOffline` are getters, because a restart of the node may change
 * both.
 */
function probeNode(node: LinkNode): ProbeNode {
  return {
    name: node.name,
    daemon: new LinkDaemon(node),
    get address() {
      return node.address
    },
    get isOffline() {
      return node.isOffline === true
    },
  }
}
