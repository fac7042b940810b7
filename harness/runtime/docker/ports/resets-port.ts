/** Resets the TCP connections between living nodes. It destroys the sockets at both ends, so it also works across a cut. */
import type { Measurement } from '../../../contracts/ports.ts'
import type { ResetCheck, ResetStep } from '../../../core/faults/resets.ts'
import type { ChannelOf } from '../helper-channel.ts'
import { allDone } from '../in-turn.ts'
import type { LinkNode } from './links-port.ts'
import { allAddresses } from './nft-rules.ts'
import { destroySockets, listConnections, toAnyOf } from './sockets.ts'

export class ResetsPort {
  readonly #nodes: readonly LinkNode[]
  readonly #channelOf: ChannelOf
  readonly #measured = new Map<number, Measurement>()

  constructor(nodes: readonly LinkNode[], channelOf: ChannelOf) {
    this.#nodes = nodes
    this.#channelOf = channelOf
  }

  async perform({ fault, links, tcpPort }: ResetStep): Promise<void> {
    const online = this.#nodes.filter(({ isOffline }) => isOffline !== true)
    const ofPort = tcpPort === undefined ? '' : ` and ( sport = :${tcpPort} or dport = :${tcpPort} )`
    const ends = online.flatMap((node) => {
      const peers = online.filter(({ name }) => links[node.name]?.includes(name)).flatMap(allAddresses)
      return peers.length === 0 ? [] : { channel: this.#channelOf(node), filter: toAnyOf(peers) + ofPort }
    })
    const list = async (): Promise<Set<string>> =>
      new Set((await Promise.all(ends.map(({ channel, filter }) => listConnections(channel, filter)))).flat())
    const before = await list()
    await allDone(ends.map(({ channel, filter }) => destroySockets(channel, 'established', filter)))
    const left = [...(await list())].filter((connection) => before.has(connection)).length
    const wrong = before.size === 0 ? ['these nodes had no such connection'] : left > 0 ? [`${left} stayed open`] : []
    this.#measured.set(fault, { holds: wrong.length === 0, detail: { connectionsReset: before.size - left, wrong } })
  }

  measure({ fault }: ResetCheck): Measurement {
    return this.#measured.get(fault) ?? { holds: false, detail: 'nothing was done' }
  }
}
