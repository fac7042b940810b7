/**
 * Implements the links port on containers. nft rules in each node's helper drop packets on arrival, and probes measure
 * which directed links are cut. As in Jepsen's net/drop-all!, a grudge is applied to all nodes at once, on the
 * receiving side. See also nft-rules.ts, grudges.ts and link-states.ts.
 */

import { setTimeout as later } from 'node:timers/promises'
import type Docker from 'dockerode'
import type { CheckOf, Measurement, StepOf } from '../../../contracts/ports.ts'
import { EnvironmentError } from '../../../core/errors.ts'
import type { Grudge } from '../../../core/faults/fault.ts'
import type { ChannelOf } from '../helper-channel.ts'
import { allDone, InTurn } from '../in-turn.ts'
import { nodeNamed } from '../node-named.ts'
import { CUT_PROBE_PORT } from '../probe-ports.ts'
import { cutsNothing, Grudges, grudgeAmong } from './grudges.ts'
import { IdleCuts } from './idle-cuts.ts'
import { isDecided, judgeLinks, packetCounts, statesOf } from './link-states.ts'
import {
  type Counters,
  droppedTraffic,
  LIST_COUNTERS,
  nftDrops,
  nftRules,
  type Peer,
  parseCounters,
} from './nft-rules.ts'

export type LinkNode = Peer & {
  readonly helper: Docker.Container
  /** The TCP port that this node's clients call. It is set only if the nodes may use different ports. */
  readonly clientPort?: number | undefined
  /** True while the node has no network, because its server owned the network namespace and is dead. */
  readonly isOffline?: boolean
}

/**
 * The time that each round of probes is given to arrive. Between containers a datagram normally arrives before its
 * sender returns. More rounds follow while a link is silent, since the first probe to a peer may wait for ARP.
 */
const WAITS_MS = [0, 2, 5, 10, 25, 50, 100, 200, 400, 400]

const NO_COUNTERS: Counters = { dropped: new Map(), arrived: new Map() }

/** Each node has its own queue of changes, so that a helper that is restarting does not delay the other nodes. */
type Ruled = {
  readonly node: LinkNode
  readonly turns: InTurn
  /** The drop rules that are now installed on the node. Undefined means that the whole rule set must be installed. */
  drops?: string | undefined
}

export class LinksPort {
  readonly grudges: Grudges
  readonly idle: IdleCuts
  readonly #ruled: readonly Ruled[]
  readonly #channelOf: ChannelOf

  /** The caller must await `install` before it starts or measures a partition. */
  constructor(nodes: readonly LinkNode[], channelOf: ChannelOf) {
    this.grudges = new Grudges(nodes.map(({ name }) => name))
    this.#ruled = nodes.map((node) => ({ node, turns: new InTurn() }))
    this.#channelOf = channelOf
    this.idle = new IdleCuts(async (name) => {
      if (nodeNamed(nodes, name).isOffline) return undefined
      const listed = await channelOf({ name })
        .nft(LIST_COUNTERS)
        .catch(() => undefined)
      return listed?.isOk ? droppedTraffic(listed.output) : undefined
    })
  }

  /**
   * Installs the rules on every node. Without a partition they only count probes, so that open links can be measured
   * too. It is called again after a node got a new network namespace, and possibly a new address.
   */
  install(): Promise<void> {
    const { wanted } = this.grudges
    return this.#atEachNode((ruled) => {
      ruled.drops = undefined
      return this.#settle(ruled, wanted)
    })
  }

  perform(step: StepOf<'links'>): Promise<void> {
    if (step.do === 'drop') this.idle.noteCut(step.fault, step.grudge)
    return this.grudges.change(step, (wanted) => this.#atEachNode((ruled) => this.#settle(ruled, wanted)))
  }

  /**
   * Sends probe packets to find out which links are cut, skipping nodes without a network, whose links carry nothing. Each round
   * reads the packet counters before and after its probes, so probes from a concurrent call only add evidence.
   */
  async measure(check: CheckOf<'links'>): Promise<Measurement> {
    await Promise.all(this.#ruled.map(({ turns }) => turns.after(async () => {})))
    for (let round = 0; ; round++) {
      const online = this.#ruled.map(({ node }) => node).filter(({ isOffline }) => isOffline !== true)
      const names = online.map(({ name }) => name)
      const wanted = names.length === this.#ruled.length ? check.grudge : grudgeAmong(names, check.grudge)
      if (cutsNothing(wanted) && !cutsNothing(check.grudge))
        return { holds: false, detail: { wrong: ['a node of each link that should be cut is dead'] } }
      const cutMeanwhile = this.grudges.watch()
      const before = await this.#counters(online)
      await Promise.all(online.map((node) => this.#probeFrom(node, online)))
      if (round > 0) await later(WAITS_MS[round])
      const after = await this.#counters(online)
      const states = statesOf(before, after)
      if (isDecided(states) || round === WAITS_MS.length - 1)
        return judgeLinks(states, wanted, cutMeanwhile(), packetCounts(wanted, before, after))
    }
  }

  async #atEachNode(change: (ruled: Ruled) => Promise<void>): Promise<void> {
    // A server that exits right after its start leaves no helper to ask. It gets its rules when it starts again.
    const unlessOffline = (ruled: Ruled) =>
      change(ruled).catch((error: unknown) => {
        if (ruled.node.isOffline !== true) throw error
      })
    await allDone(this.#ruled.map((ruled) => ruled.turns.take(() => unlessOffline(ruled))))
  }

  /** Installs the packet rules for this partition on the node, unless the node already has them. */
  async #settle(ruled: Ruled, grudge: Grudge): Promise<void> {
    const { node, drops: had } = ruled
    const peers = this.#ruled.map((each) => each.node).filter((peer) => peer !== node)
    const dropped = grudge[node.name] ?? []
    const { passesHandshakes } = this.grudges
    const drops = nftDrops(peers, dropped, passesHandshakes)
    if (drops === had) return
    ruled.drops = undefined
    const channel = this.#channelOf(node)
    // Updating only the drop rules fails in a new network namespace, which has no tables yet. All rules are installed then.
    const isChanged = had !== undefined && (await channel.nft(drops)).isOk
    if (!isChanged) this.idle.noteNewRules(node.name)
    const { isOk, output } = isChanged
      ? { isOk: true, output: '' }
      : await channel.nft(nftRules(peers, dropped, passesHandshakes))
    if (!isOk)
      throw new EnvironmentError(
        'LINKS_FAILED',
        `could not set the packet rules of ${node.name}: ${output.split('\n')[0]}`,
        {
          hint: 'the kernel must have nf_tables, and the helper container of the node must run',
          facts: { node: node.name, command: 'nft' },
        },
      )
    ruled.drops = drops
  }

  /** Reads the nft packet counters. A node in a new network namespace has none until `install` runs, and so reports no packets. */
  async #counters(nodes: readonly LinkNode[]): Promise<ReadonlyMap<string, Counters>> {
    const all = nodes.map(async (node): Promise<[string, Counters]> => {
      const { isOk, output } = await this.#channelOf(node).nft(LIST_COUNTERS)
      return [node.name, isOk ? parseCounters(output) : NO_COUNTERS]
    })
    return new Map(await Promise.all(all))
  }

  #probeFrom(node: LinkNode, nodes: readonly LinkNode[]): Promise<void> {
    const addresses = nodes.filter((peer) => peer !== node).map(({ address }) => address)
    return this.#channelOf(node).sendDatagrams(CUT_PROBE_PORT, addresses)
  }
}
