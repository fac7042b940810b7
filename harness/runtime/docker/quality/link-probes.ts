/** Measures link quality and bandwidth with UDP probes that the nodes' link daemons send to each other. */
import { until } from '../../../contracts/until.ts'
import { InTurn } from '../in-turn.ts'
import type { LinkDaemon } from './link-daemon.ts'
import type { Pair } from './qualities.ts'

/**
 * Statistics of the probes that arrived over one link. Delays are one-way, measured on the monotonic clock that all
 * containers share.
 */
export type Arrivals = {
  /** The number of distinct probes that arrived. */
  readonly received: number
  /** The number of duplicate copies that arrived. */
  readonly duplicates: number
  /** The number of probes that arrived after a probe that was sent later. */
  readonly overtaken: number
  readonly minUs: number
  readonly medianUs: number
  readonly maxUs: number
  /** The time from the first arrival to the last. `bytes` counts the data that arrived after the first probe. */
  readonly spanUs: number
  readonly bytes: number
}

/**
 * The time without arrivals after which no more probes are expected. It is long compared with the probe interval and
 * with a busy machine's delays.
 */
const QUIET_MS = 100

export type ProbeNode = {
  readonly name: string
  readonly address: string
  readonly daemon: LinkDaemon
  /** True if the node has no network because its server is dead. Its links are not measured. */
  readonly isOffline: boolean
}
export type ProbedPair = Pair & { readonly count: number }

/** The parameters of probing: the UDP port, the interval between probes to each peer, and the probe size. */
export type ProbeSettings = { readonly port: number; readonly intervalUs: number; readonly bytes: number }

export class LinkProber {
  readonly nodes: readonly ProbeNode[]
  /** Links are probed for one caller at a time, since a daemon handles one batch of probes at once. Fault changes skip this queue. */
  readonly turns = new InTurn()
  #runs = 0

  constructor(nodes: readonly ProbeNode[]) {
    this.nodes = nodes
  }

  /** Returns the pairs in which both nodes have a network. */
  online(pairs: readonly Pair[]): readonly Pair[] {
    const offline = this.nodes.filter(({ isOffline }) => isOffline).map(({ name }) => name)
    return pairs.filter(({ from, to }) => !offline.includes(from) && !offline.includes(to))
  }

  /**
   * Starts probing the pairs. Resolves, once sending has begun, with a function that reads the arrivals so far, keyed
   * by `pairName`.
   */
  async probe(
    pairs: readonly ProbedPair[],
    sending: ProbeSettings,
  ): Promise<() => Promise<ReadonlyMap<string, Arrivals>>> {
    const run = ++this.#runs
    // Send each node's link daemon a harmless command, which starts it if necessary, so that all are listening before
    // any probe is sent.
    await Promise.all(this.nodes.map(({ daemon }) => daemon.ask('counters')))
    await Promise.all(
      this.nodes.map(({ name, daemon }) => {
        const own = pairs.filter(({ from }) => from === name)
        const to = own.map((pair) => ({ address: this.#addressOf(pair.to), count: pair.count }))
        return own.length === 0 ? undefined : daemon.ask(probeLine(run, sending, to))
      }),
    )
    return () => this.#arrivalsOf(run)
  }

  /**
   * Returns how many packets the daemons have handled since they started, keyed by `pairName`. Links that no fault
   * touched are omitted.
   */
  async seen(): Promise<ReadonlyMap<string, number>> {
    const all = this.nodes.map(async ({ name: to, daemon }) => {
      const peers = await daemon.counters()
      return peers.map(({ address, tcpPort, seen }): [string, number] => [
        pairName({ from: this.#nameOf(address), to, tcpPort }),
        seen,
      ])
    })
    return new Map((await Promise.all(all)).flat())
  }

  async #arrivalsOf(run: number): Promise<ReadonlyMap<string, Arrivals>> {
    const all = this.nodes.map(async ({ name: to, daemon }) => {
      const { senders } = await daemon.ask<{ senders: (Arrivals & { address: string })[] }>(`arrivals ${run}`)
      return senders.map(({ address, ...arrivals }): [string, Arrivals] => {
        return [pairName({ from: this.#nameOf(address), to }), arrivals]
      })
    })
    return new Map((await Promise.all(all)).flat())
  }

  #nameOf(address: string): string {
    return this.nodes.find((node) => node.address === address)?.name ?? address
  }

  #addressOf(name: string): string {
    return this.nodes.find((node) => node.name === name)?.address ?? name
  }
}

/** Polls the arrivals until there are enough or no more come, since probes arrive late on a busy machine. */
export async function untilQuiet(
  read: () => Promise<ReadonlyMap<string, Arrivals>>,
  isEnough: (arrivals: ReadonlyMap<string, Arrivals>) => boolean,
): Promise<ReadonlyMap<string, Arrivals>> {
  let arrivals: ReadonlyMap<string, Arrivals> = new Map()
  let count = -1
  await until({ withinMs: Infinity, everyMs: QUIET_MS }, async () => {
    const before = count
    arrivals = await read()
    count = [...arrivals.values()].reduce((sum, { received, duplicates }) => sum + received + duplicates, 0)
    return isEnough(arrivals) || count === before
  })
  return arrivals
}

/** Returns the command that makes a daemon send its probes. It is exported for its test. */
export function probeLine(
  run: number,
  { port, intervalUs, bytes }: ProbeSettings,
  to: readonly { readonly address: string; readonly count: number }[],
): string {
  const targets = to.map(({ address, count }) => `${address}:${count}`).join(' ')
  return `probe ${port} ${run} ${intervalUs} ${bytes} ${targets}`
}

export function pairName({ from, to, tcpPort }: Pair): string {
  return `${from} -> ${to}${tcpPort === undefined ? '' : `:${tcpPort}`}`
}
