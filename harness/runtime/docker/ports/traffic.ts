/**
 * Observes and resets the TCP connections between nodes. Each node counts, for each peer, the packets with payload to and from its
 * own listening ports. That tells who opened a connection, includes connections that last a millisecond or are older than the run, and
 * leaves out clients and loopback, whose addresses are no peer's.
 */
import type { LinkTraffic } from '../../../core/traffic.ts'
import type { ChannelOf, HelperChannel } from '../helper-channel.ts'
import { InTurn } from '../in-turn.ts'
import type { LinkNode } from './links-port.ts'
import { allAddresses, countersByComment, type Peer } from './nft-rules.ts'
import { destroySockets, toAnyOf } from './sockets.ts'

type Node = Omit<LinkNode, 'helper'>
type Channel = Pick<HelperChannel, 'nft' | 'run'>

const TABLE = 'ip ordeal_traffic'
/** nft counts whole packets. This is the size of an IP header and of a TCP header with timestamps. */
const HEADER_BYTES = 52
/** Once a node has a known listening port, its ports are listed at most this often, because that starts a program in the node. */
const LIST_EVERY_MS = 1_000

type Counted = {
  readonly node: Node
  readonly turns: InTurn
  /** The node's listening ports. A port stays in the set while its server restarts. */
  readonly ports: Set<number>
  /** The packet and byte counts of the whole run, keyed by the comment that labels each nftables rule. */
  readonly totals: Map<string, number>
  /** The counting rules that are installed on the node, and the latest values of their counters. */
  rules: string | undefined
  last: ReadonlyMap<string, number>
  listedAtMs: number
}

export class TrafficCounter {
  readonly #counted: readonly Counted[]
  readonly #channelOf: (node: Parameters<ChannelOf>[0]) => Channel
  #isCounting = false

  constructor(nodes: readonly Node[], channelOf: (node: Parameters<ChannelOf>[0]) => Channel) {
    const fresh = () => ({ turns: new InTurn(), ports: new Set<number>(), totals: new Map(), last: new Map() })
    this.#counted = nodes.map((node) => ({ node, rules: undefined, listedAtMs: 0, ...fresh() }))
    this.#channelOf = channelOf
  }

  /** Returns the packets since the first call. It never rejects: a node whose helper is restarting keeps its earlier counts. */
  async read(): Promise<readonly LinkTraffic[]> {
    this.#isCounting = true
    await Promise.allSettled(this.#counted.map((counted) => counted.turns.take(() => this.#update(counted))))
    return this.#counted.flatMap(({ node, ports, totals }) =>
      this.#peersOf(node).flatMap(({ name }) =>
        [...ports].flatMap((port) => {
          const [sent = 0, answered = 0] = ['sent', 'answered'].map((way) => totals.get(`${way} ${name} ${port}`))
          const payload = (way: string, packets: number) =>
            Math.max(0, (totals.get(`bytes ${way} ${name} ${port}`) ?? 0) - HEADER_BYTES * packets)
          const bytes = { sent: payload('sent', sent), answered: payload('answered', answered) }
          return sent + answered === 0 ? [] : { caller: name, callee: node.name, port, sent, answered, bytes }
        }),
      ),
    )
  }

  /** Renews the counting rules after a node got a new network namespace or address. Faults do not wait for the renewal. */
  renew(): void {
    if (this.#isCounting) void this.read()
  }

  /**
   * Ends what is left of the connections of killed nodes. Behind a cut, a peer misses the FIN and would keep its locks and
   * unacknowledged messages for hours, while the dead server's socket would send its data after the heal.
   */
  async reset(killed: readonly string[]): Promise<void> {
    const nodes = this.#counted.map(({ node }) => node)
    const online = nodes.filter(({ isOffline }) => isOffline !== true)
    const resets = online.map(async (node) => {
      const isKilled = killed.includes(node.name)
      const addresses = nodes.filter(({ name }) => killed.includes(name) !== isKilled).flatMap(allAddresses)
      if (addresses.length === 0) return
      // On surviving nodes, reset only established sockets. A socket that got the killed node's FIN may still have data to read.
      await destroySockets(this.#channelOf(node), isKilled ? 'connected' : 'established', toAnyOf(addresses))
    })
    await Promise.all(resets)
  }

  #peersOf(node: Node): readonly Node[] {
    return this.#counted.map((each) => each.node).filter((peer) => peer !== node)
  }

  async #update(counted: Counted): Promise<void> {
    const { node, ports, totals, last } = counted
    if (node.isOffline === true) return
    const channel = this.#channelOf(node)
    const lists = ports.size === 0 || performance.now() - counted.listedAtMs >= LIST_EVERY_MS
    if (lists) counted.listedAtMs = performance.now()
    const [listed, sockets] = await Promise.all([
      channel.nft(`list table ${TABLE}`),
      lists ? channel.run(LIST_LISTENERS) : { output: '' },
    ])
    if (listed.isOk && counted.rules !== undefined) {
      const bytes = [...countersByComment(listed.output, 'bytes')].map(
        ([comment, count]) => [`bytes ${comment}`, count] as const,
      )
      counted.last = new Map([...countersByComment(listed.output), ...bytes])
      for (const [comment, count] of counted.last)
        totals.set(comment, (totals.get(comment) ?? 0) + Math.max(0, count - (last.get(comment) ?? 0)))
    }
    for (const port of listeningPorts(sockets.output)) ports.add(port)
    const rules = trafficRules(this.#peersOf(node), [...ports])
    if (listed.isOk && rules === counted.rules) return
    counted.rules = undefined
    counted.last = new Map()
    if ((await channel.nft(rules)).isOk) counted.rules = rules
  }
}

const LIST_LISTENERS = ['ss', '--listening', '--tcp', '--numeric', '--no-header']

/** The fourth column is the local address. No peer can call a port on loopback. */
function listeningPorts(output: string): readonly number[] {
  return output.split('\n').flatMap((line) => {
    const [, host = '', port] = /^(.*):(\d+)$/.exec(line.trim().split(/\s+/)[3] ?? '') ?? []
    return port === undefined || /^(127\.|\[::1\])/.test(host) ? [] : Number(port)
  })
}

/** Matches handshakes, bare ACKs and keep-alives. nft cannot subtract, so each size of a TCP header, 5 to 15 words, has a rule. */
const WITHOUT_PAYLOAD = Array.from({ length: 11 }, (_, i) => `tcp doff ${5 + i} ip length ${40 + 4 * i}`)

/** Returns the nftables rules that count packets. They run before a partition's rules (priority -300) can drop incoming ones. */
function trafficRules(peers: readonly Peer[], ports: readonly number[]): string {
  const counters = peers.flatMap((peer) =>
    allAddresses(peer).flatMap((address) =>
      ports.flatMap((port) => [
        `add rule ${TABLE} calls ip saddr ${address} tcp dport ${port} counter comment "sent ${peer.name} ${port}"`,
        `add rule ${TABLE} answers ip daddr ${address} tcp sport ${port} counter comment "answered ${peer.name} ${port}"`,
      ]),
    ),
  )
  return [
    `add table ${TABLE}`,
    `flush table ${TABLE}`,
    `add chain ${TABLE} calls { type filter hook input priority -310; policy accept; }`,
    `add chain ${TABLE} answers { type filter hook output priority -310; policy accept; }`,
    ...['calls', 'answers'].flatMap((chain) =>
      WITHOUT_PAYLOAD.map((match) => `add rule ${TABLE} ${chain} ${match} accept`),
    ),
    ...counters,
  ].join('\n')
}
