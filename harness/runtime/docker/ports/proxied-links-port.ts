/**
 * Implements the links port for nodes that communicate through a proxy. Peer packets then come from the proxy's
 * address, so links are cut in the proxy. To verify a partition, every node probes each peer along the path of its
 * messages. A cut is also not confirmed if real messages crossed it.
 */
import type { LinkCount, PeerProxy } from '../../../contracts/peer-proxy.ts'
import type { CheckOf, Measurement, StepOf } from '../../../contracts/ports.ts'
import type { ChannelOf } from '../helper-channel.ts'
import { InTurn } from '../in-turn.ts'
import { Grudges } from './grudges.ts'
import { isDecided, judgeLinks, type LinkState, type LinkStates } from './link-states.ts'

/**
 * The most rounds of probes. Another round is sent if the proxy counted no probe on some link, which can happen while
 * it refuses a connection for a reason other than the partition.
 */
const ROUNDS = 3

export class ProxiedLinksPort {
  readonly grudges: Grudges
  readonly #names: readonly string[]
  readonly #proxy: PeerProxy
  readonly #channelOf: ChannelOf
  readonly #turns = new InTurn()

  constructor(nodes: readonly { readonly name: string }[], proxy: PeerProxy, channelOf: ChannelOf) {
    this.#names = nodes.map(({ name }) => name)
    this.grudges = new Grudges(this.#names)
    this.#proxy = proxy
    this.#channelOf = channelOf
  }

  perform(step: StepOf<'links'>): Promise<void> {
    return this.grudges.change(step, (wanted) => this.#turns.take(() => this.#proxy.setGrudge(wanted)))
  }

  measure(check: CheckOf<'links'>): Promise<Measurement> {
    return this.#turns.after(async () => {
      const cutMeanwhile = this.grudges.watch()
      const before = await this.#proxy.linkCounts()
      for (let round = 1; ; round++) {
        await Promise.all(this.#names.map((name) => this.#channelOf({ name }).run(this.#proxy.probeCommand(name))))
        const states = statesSince(this.#names, before, await this.#proxy.linkCounts())
        if (isDecided(states) || round === ROUNDS) return judgeLinks(states, check.grudge, cutMeanwhile())
      }
    })
  }
}

/** Derives each link's state, by receiver and then sender, from the proxy's counters. It is exported for its tests. */
export function statesSince(
  names: readonly string[],
  before: readonly LinkCount[],
  after: readonly LinkCount[],
): LinkStates {
  const grown = new Map(
    after.map((count) => {
      const earlier = before.find(({ from, to }) => from === count.from && to === count.to)
      const since = (what: 'delivered' | 'probesDelivered' | 'probesCut') => count[what] - (earlier?.[what] ?? 0)
      const gotThrough = since('probesDelivered') > 0 || (since('probesCut') > 0 && since('delivered') > 0)
      const state: LinkState = gotThrough ? 'open' : since('probesCut') > 0 ? 'cut' : 'silent'
      return [`${count.from} ${count.to}`, state] as const
    }),
  )
  return new Map(
    names.map((to) => {
      const senders = names.filter((from) => from !== to)
      return [to, new Map(senders.map((from) => [from, grown.get(`${from} ${to}`) ?? 'silent']))]
    }),
  )
}
