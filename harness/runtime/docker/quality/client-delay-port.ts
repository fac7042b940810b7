/**
 * Delays the packets between clients and nodes, and confirms it by timing a TCP handshake from the host. A node's link daemon
 * holds packets by their sender, so it holds requests under the clients' address, and replies under the node's own.
 */
import type { Measurement } from '../../../contracts/ports.ts'
import type { ClientDelayCheck, ClientDelayStep } from '../../../core/faults/client-links.ts'
import { GOOD } from '../../../core/faults/link-quality.ts'
import { attempt } from '../client-links/attempts.ts'
import type { ClientWay } from '../client-links/rules.ts'
import type { ChannelOf } from '../helper-channel.ts'
import { allDone, InTurn } from '../in-turn.ts'
import { nodeNamed } from '../node-named.ts'
import type { LinkNode } from '../ports/links-port.ts'
import type { LinkProber } from './link-probes.ts'
import { qualityLine } from './qualities.ts'

/** A handshake may take this much longer than the delays before it counts as unanswered. */
const GRACE_MS = 1_000

/** The daemon sees only arriving packets unless this rule shows it the replies. The rule goes when the daemon removes its table. */
const SHOW_REPLIES = `rule="OUTPUT -t raw -d $0 -p tcp --sport $1 -j ordeal-links"; iptables -C $rule || iptables -A $rule`

type Finding = { readonly node: string; readonly handshakeUs: number | null; readonly isDelayed: boolean }

export class ClientDelayPort {
  readonly #nodes: readonly LinkNode[]
  readonly #way: ClientWay
  readonly #prober: LinkProber
  readonly #channelOf: ChannelOf
  readonly #inForce = new Map<number, ClientDelayCheck>()
  readonly #turns = new InTurn()

  constructor(nodes: readonly LinkNode[], way: ClientWay, prober: LinkProber, channelOf: ChannelOf) {
    this.#nodes = nodes
    this.#way = way
    this.#prober = prober
    this.#channelOf = channelOf
  }

  perform(step: ClientDelayStep): Promise<void> {
    return this.#turns.take(async () => {
      const changed = new Set([
        ...(this.#inForce.get(step.fault)?.nodes ?? []),
        ...(step.do === 'set' ? step.nodes : []),
      ])
      if (step.do === 'set') this.#inForce.set(step.fault, step)
      else this.#inForce.delete(step.fault)
      await allDone([...changed].map((node) => this.#apply(node)))
    })
  }

  /** Reapplies the delays to a node that has a new network namespace. */
  renew(node: string): Promise<void> {
    return this.#turns.take(async () => {
      if (this.#faultsAt(node).length > 0) await this.#apply(node)
    })
  }

  measure(check: ClientDelayCheck): Promise<Measurement> {
    return this.#turns.observe(async () => {
      const online = check.nodes.filter((node) => nodeNamed(this.#nodes, node).isOffline !== true)
      const found = await Promise.all(online.map((node) => this.#timeHandshake(node, check)))
      return { holds: found.length > 0 && found.every(({ isDelayed }) => isDelayed), detail: found }
    })
  }

  #faultsAt(node: string): readonly ClientDelayCheck[] {
    return [...this.#inForce.values()].filter(({ nodes }) => nodes.includes(node))
  }

  #longestUs(node: string, direction: 'inboundUs' | 'outboundUs'): number {
    return Math.max(0, ...this.#faultsAt(node).map((fault) => fault[direction]))
  }

  async #apply(name: string): Promise<void> {
    const { address, clientPort: port = this.#way.port } = nodeNamed(this.#nodes, name)
    const { daemon } = nodeNamed(this.#prober.nodes, name)
    const delay = (sender: string, delayUs: number): Promise<unknown> =>
      daemon.ask(qualityLine(sender, delayUs > 0 ? { ...GOOD, delayUs } : undefined, port))
    const outboundUs = this.#longestUs(name, 'outboundUs')
    await delay(this.#way.source, this.#longestUs(name, 'inboundUs'))
    await delay(address, outboundUs)
    if (outboundUs > 0) await this.#channelOf({ name }).run(['bash', '-c', SHOW_REPLIES, this.#way.source, `${port}`])
  }

  /** A busy machine also makes a handshake slow, so the daemon must have held packets in each delayed direction as well. */
  async #timeHandshake(node: string, { inboundUs, outboundUs }: ClientDelayCheck): Promise<Finding> {
    const { address, clientPort: port = this.#way.port } = nodeNamed(this.#nodes, node)
    const withinMs = (this.#longestUs(node, 'inboundUs') + this.#longestUs(node, 'outboundUs')) / 1e3 + GRACE_MS
    const beganMs = performance.now()
    if ((await attempt({ address, port }, withinMs)) === 'silent') return { node, handshakeUs: null, isDelayed: false }
    const handshakeUs = Math.round((performance.now() - beganMs) * 1e3)
    const counters = await nodeNamed(this.#prober.nodes, node).daemon.counters()
    const senders = [...(inboundUs > 0 ? [this.#way.source] : []), ...(outboundUs > 0 ? [address] : [])]
    const wereHeld = senders.every((sender) => counters.some((each) => each.address === sender && each.seen > 0))
    return { node, handshakeUs, isDelayed: wereHeld && handshakeUs >= inboundUs + outboundUs }
  }
}
