/**
 * Generates one node's nft rules for partitions, and parses their counters.
 *
 *     arriving packet -> chain drops (raw): if its source is in the grudge -> that peer's chain: counted and dropped
 *                     -> chain arrivals (filter): a probe is counted by source and discarded, so that it gets no reply
 *
 * Counting in both chains distinguishes a cut link from a silent one on which nothing was sent. Only peers' addresses
 * are matched, so traffic from clients on the host is not affected. A cut or a heal rewrites only the chain `drops`, which
 * has no counter, so the counts go on through all the faults of a run.
 */
import { EnvironmentError } from '../../../core/errors.ts'
import { CUT_PROBE_PORT, QUALITY_PROBE_PORT, RATE_PROBE_PORT } from '../probe-ports.ts'

export type Peer = {
  readonly name: string
  readonly address: string
  /** The peer's addresses on other networks. A partition drops packets from these too. */
  readonly otherAddresses?: readonly string[]
}

export function allAddresses({ address, otherAddresses = [] }: Peer): readonly string[] {
  return [address, ...otherAddresses]
}

/**
 * Returns one nft transaction that replaces the node's rules atomically, and resets its counters. The chains are kept,
 * because removing a hook makes the kernel drop the packets that the link daemon (quality/) is holding.
 */
export function nftRules(peers: readonly Peer[], dropped: readonly string[], passesHandshakes = false): string {
  return [
    'add table ip ordeal',
    'flush table ip ordeal',
    'add chain ip ordeal drops { type filter hook input priority raw; policy accept; }',
    'add chain ip ordeal arrivals { type filter hook input priority filter; policy accept; }',
    ...peers.flatMap(({ name, address }, i) => [
      `add chain ip ordeal peer${i}`,
      `add rule ip ordeal peer${i} udp dport ${CUT_PROBE_PORT} counter comment "own ${name}"`,
      `add rule ip ordeal peer${i} counter drop comment "drop ${name}"`,
      `add rule ip ordeal arrivals ip saddr ${address} udp dport ${CUT_PROBE_PORT} counter drop comment "probe ${name}"`,
    ]),
    nftDrops(peers, dropped, passesHandshakes),
  ].join('\n')
}

/** Returns one nft transaction that changes which peers are dropped, on a node that has the `nftRules` for the same peers. */
export function nftDrops(peers: readonly Peer[], dropped: readonly string[], passesHandshakes = false): string {
  return [
    'flush chain ip ordeal drops',
    'add rule ip ordeal drops iif lo accept comment "resets connections across a cut"',
    `add rule ip ordeal drops udp dport { ${QUALITY_PROBE_PORT}, ${RATE_PROBE_PORT} } accept comment "measures other faults"`,
    ...(passesHandshakes ? ['add rule ip ordeal drops tcp flags & syn == syn accept'] : []),
    ...peers.flatMap((peer, i) =>
      dropped.includes(peer.name)
        ? allAddresses(peer).map((from) => `add rule ip ordeal drops ip saddr ${from} jump peer${i}`)
        : [],
    ),
  ].join('\n')
}

/** The packet counts by source since `nftRules` was applied. */
export type Counters = {
  readonly dropped: ReadonlyMap<string, number>
  readonly arrived: ReadonlyMap<string, number>
}

type ListedRule = {
  readonly comment?: string
  readonly expr?: readonly { readonly counter?: { packets: number; bytes?: number } }[]
}

export const LIST_COUNTERS = 'list table ip ordeal'

/** Parses what nft prints as JSON for `LIST_COUNTERS`. */
export function parseCounters(text: string): Counters {
  const dropped = new Map<string, number>()
  const arrived = new Map<string, number>()
  for (const [comment, packets] of countersByComment(text)) {
    const [what, source] = comment.split(' ')
    if (source === undefined) continue
    if (what === 'drop') dropped.set(source, packets)
    if (what === 'probe') arrived.set(source, packets)
  }
  return { dropped, arrived }
}

/** Returns how many packets from each source were dropped, apart from ordeal's own probes. */
export function droppedTraffic(text: string): ReadonlyMap<string, number> {
  const counts = countersByComment(text)
  return new Map(
    [...parseCounters(text).dropped].map(([source, all]) => [source, all - (counts.get(`own ${source}`) ?? 0)]),
  )
}

/** Returns the packets or bytes that the rules of a listed table have counted. Rules with the same comment are added up. */
export function countersByComment(text: string, unit: 'packets' | 'bytes' = 'packets'): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const { comment, expr } of listedRules(text)) {
    const count = expr?.find(({ counter }) => counter !== undefined)?.counter?.[unit]
    if (comment !== undefined && count !== undefined) counts.set(comment, (counts.get(comment) ?? 0) + count)
  }
  return counts
}

export function listedRules(text: string): readonly ListedRule[] {
  try {
    const { nftables } = JSON.parse(text) as { nftables: readonly { rule?: ListedRule }[] }
    return nftables.flatMap(({ rule }) => rule ?? [])
  } catch (cause) {
    throw new EnvironmentError('LINKS_FAILED', `nft printed what is not its JSON: ${text.slice(0, 200)}`, { cause })
  }
}
