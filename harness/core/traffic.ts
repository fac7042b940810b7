/** The counts of the TCP packets with payload between the nodes of a cluster, from which a run learns which service calls which. */
import type { ServiceLink, ServiceNode } from './results/crash-points.ts'

/** Counts the packets from `caller` to a listening port of `callee`, and back. Packets that a network cut drops are counted too. */
export type LinkTraffic = {
  readonly caller: string
  readonly callee: string
  readonly port: number
  readonly sent: number
  readonly answered: number
  /** The payload bytes in each direction. */
  readonly bytes?: Counts
}

type Counts = { readonly sent: number; readonly answered: number }

const NOTHING: Counts = { sent: 0, answered: 0 }

/** A link counts as used after three requests with their replies. Counts cover the whole run, so heartbeats alone reach this eventually. */
const PACKETS_MIN = 6

/** Returns the links between services that carried at least `PACKETS_MIN` packets, sorted by caller and then by callee. */
export function linksOf(traffic: readonly LinkTraffic[], services: readonly ServiceNode[]): readonly ServiceLink[] {
  const busy = traffic.filter(({ sent, answered }) => sent + answered >= PACKETS_MIN)
  return services.flatMap((from) =>
    services.flatMap((to) =>
      busy
        .filter(({ caller, callee }) => caller === from.node && callee === to.node)
        .map(({ port }) => ({ caller: from.name, callee: to.name, port }))
        .sort((a, b) => a.port - b.port),
    ),
  )
}

/** Returns the number of packets from one node to another, whichever of them opened the connection. */
export function packetsBetween(traffic: readonly LinkTraffic[], from: string, to: string): number {
  return traffic.reduce((sum, { caller, callee, sent, answered }) => {
    if (caller === from && callee === to) return sum + sent
    return caller === to && callee === from ? sum + answered : sum
  }, 0)
}

/** Returns what was counted between two readings, without the links that were silent. */
export function trafficSince(before: readonly LinkTraffic[], now: readonly LinkTraffic[]): readonly LinkTraffic[] {
  const minus = (a: Counts = NOTHING, b: Counts = NOTHING) => ({
    sent: a.sent - b.sent,
    answered: a.answered - b.answered,
  })
  return now.flatMap((link) => {
    const old = before.find(
      ({ caller, callee, port }) => caller === link.caller && callee === link.callee && port === link.port,
    )
    const packets = minus(link, old)
    return packets.sent + packets.answered === 0 ? [] : { ...link, ...packets, bytes: minus(link.bytes, old?.bytes) }
  })
}
