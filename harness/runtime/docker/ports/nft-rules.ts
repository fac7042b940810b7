/**
 * Generates one node's nft rules for partitions, and parses their counters.
 *
 *     arriving packet -> chain drops (raw): counted and dropped if its source is in the grudge
 *                     -> chain arrivals (filter): a probe is counted by source and discarded, so that it gets no reply
 *
 * Counting in both chains distinguishes a cut link from a silent one on which nothing was sent. Only peers' addresses
 * are matched, so traffic from clients on the host is not affected.
 */
import { EnvironmentError } from '../../../core/errors.ts'
import { CUT_PROBE_PORT, QUALITY_PROBE_PORT, RATE_PROBE_PORT } from '../probe-ports.ts'

export type Peer = {
  readonly name: string
  readonly address: string
  /** The peer's addresses on other networks. A partition drops packets from these too. */
  readonly otherAddresses?: readonly string[]
}

/**
 * Returns one nft transaction that replaces the node's rules atomically. The chains are kept, because removing a hook
 * makes the kernel drop the packets that the link daemon (quality/) is holding.
 */
export function nftRules(peers: readonly Peer[], dropped: readonly string[]): string {
  const drops = peers
    .filter(({ name }) => dropped.includes(name))
    .map(({ name, address, otherAddresses = [] }) => {
      const from = otherAddresses.length === 0 ? address : `{ ${[address, ...otherAddresses].join(', ')} }`
      return `ip saddr ${from} counter drop comment "drop ${name}"`
    })
  const arrivals = peers.map(
    ({ name, address }) => `ip saddr ${address} udp dport ${CUT_PROBE_PORT} counter drop comment "probe ${name}"`,
  )
  return [
    'add table ip ordeal',
    'flush table ip ordeal',
    'table ip ordeal {',
    ' chain drops { type filter hook input priority raw; policy accept;',
    `  udp dport { ${QUALITY_PROBE_PORT}, ${RATE_PROBE_PORT} } accept comment "measures other faults"`,
    ...drops.map((rule) => `  ${rule}`),
    ' }',
    ' chain arrivals { type filter hook input priority filter; policy accept;',
    ...arrivals.map((rule) => `  ${rule}`),
    ' }',
    '}',
  ].join('\n')
}

/** The packet counts by source since the rules were set. A source without a drop rule is absent from `dropped`. */
export type Counters = {
  readonly dropped: ReadonlyMap<string, number>
  readonly arrived: ReadonlyMap<string, number>
}

type ListedRule = { readonly comment?: string; readonly expr?: readonly { readonly counter?: { packets: number } }[] }

/** Parses the output of `nft -j list table ip ordeal`. */
export function parseCounters(text: string): Counters {
  const dropped = new Map<string, number>()
  const arrived = new Map<string, number>()
  for (const rule of listedRules(text)) {
    const [what, source] = (rule.comment ?? '').split(' ')
    const packets = rule.expr?.find(({ counter }) => counter !== undefined)?.counter?.packets
    if (source === undefined || packets === undefined) continue
    if (what === 'drop') dropped.set(source, packets)
    if (what === 'probe') arrived.set(source, packets)
  }
  return { dropped, arrived }
}

function listedRules(text: string): readonly ListedRule[] {
  try {
    const { nftables } = JSON.parse(text) as { nftables: readonly { rule?: ListedRule }[] }
    return nftables.flatMap(({ rule }) => rule ?? [])
  } catch (cause) {
    throw new EnvironmentError('LINKS_FAILED', `nft printed what is not its JSON: ${text.slice(0, 200)}`, { cause })
  }
}
