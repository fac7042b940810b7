/**
 * Generates the nft rules between clients and one node. Each kind of fault has its own table, so that it can start and
 * end independently. Clients run on the host, so their packets come from the network's gateway, or from the tunnel's
 * relay. So do a peer proxy's packets, which is why only the client port is matched.
 *
 *     packet from that source to the client port
 *       cut    -> counted and dropped
 *       stall  -> accepted on a new connection, otherwise counted and dropped (the sender retransmits it)
 *       reset  -> accepted on a new connection, otherwise counted and answered with a reset
 *     packet from the client port to that source
 *       mute   -> counted and dropped, unless it opens or resets a connection, or only acknowledges a request
 *
 * New connections are recognised by their SYN, whose source port is kept in a set. Connection tracking would slow down
 * all other packets. A reset from a client passes, so that the server's side of the connection ends too.
 */

import type { ClientMishap } from '../../../core/faults/client-links.ts'
import { listedRules } from '../ports/nft-rules.ts'

export type ClientRule = ClientMishap | 'reset' | 'mute'

/** The address from which clients connect, and the server port to which they connect. */
export type ClientWay = { readonly source: string; readonly port: number }

export function tableOf(rule: ClientRule): string {
  return `ordeal_client_${rule}`
}

/**
 * Returns one nft transaction that installs the rule afresh. All connections opened before it count as existing
 * connections.
 */
export function addedRule(rule: ClientRule, { source, port }: ClientWay): string {
  if (rule === 'mute') return muteRule({ source, port })
  const from = `ip saddr ${source} tcp dport ${port}`
  const begun = [
    `  ${from} tcp flags & (syn | ack) == syn add @begun { tcp sport } accept`,
    `  ${from} tcp sport @begun accept`,
  ]
  return [
    ...ended(rule),
    `table ip ${tableOf(rule)} {`,
    ...(rule === 'cut' ? [] : [' set begun { type inet_service; size 65535; flags dynamic; }']),
    ' chain arrivals { type filter hook input priority raw; policy accept;',
    ' iif lo accept', // These packets are from ports/sockets.ts.
    ...(rule === 'reset' ? [`  ${from} tcp flags & rst == rst accept`] : []),
    ...(rule === 'cut' ? [] : begun),
    `  ${from} counter ${rule === 'reset' ? 'reject with tcp reset' : 'drop'}`,
    ' }',
    '}',
    ...(rule === 'cut' ? [] : [`flush set ip ${tableOf(rule)} begun`]),
  ].join('\n')
}

/**
 * Bare ACKs, which have at most 80 bytes, must pass, or a client's TCP would soon stop sending. They pass only on connections
 * that have carried a request. A probe's single byte is too short for one, so its ACK is dropped, which confirms the fault
 * even on an idle server.
 */
function muteRule({ source, port }: ClientWay): string {
  const back = `ip daddr ${source} tcp sport ${port}`
  return [
    ...ended('mute'),
    `table ip ${tableOf('mute')} {`,
    ' set asking { type inet_service; size 65535; flags dynamic; }',
    ' chain arrivals { type filter hook input priority raw; policy accept;',
    `  ip saddr ${source} tcp dport ${port} ip length > 60 add @asking { tcp sport }`,
    ' }',
    ' chain replies { type filter hook output priority raw; policy accept;',
    `  ${back} tcp flags & (syn | rst) != 0 accept`,
    `  ${back} tcp dport @asking tcp flags & (psh | fin) == 0 ip length <= 80 accept`,
    `  ${back} counter drop`,
    ' }',
    '}',
    `flush set ip ${tableOf('mute')} asking`,
  ].join('\n')
}

/**
 * Returns the nft commands that remove the rule, if it is installed. The chains are kept, because removing a hook makes
 * the kernel drop the packets that the link daemon (quality/) is holding.
 */
export function endedRule(rule: ClientRule): string {
  return ended(rule).join('\n')
}

function ended(rule: ClientRule): readonly string[] {
  return [`add table ip ${tableOf(rule)}`, `flush table ip ${tableOf(rule)}`]
}

/** Returns the number of packets that matched the rule, from the output of `nft -j list table ip TABLE`. */
export function metPackets(text: string): number {
  const expressions = listedRules(text).flatMap(({ expr }) => expr ?? [])
  return expressions.reduce((sum, { counter }) => sum + (counter?.packets ?? 0), 0)
}
