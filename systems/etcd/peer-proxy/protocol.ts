/** Defines the messages between the harness and the peer proxy's process. */

import type { PeerProxyLayout } from '../../../harness/contracts/peer-proxy.ts'
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import type { MessageRule } from '../../../harness/core/faults/message-rule.ts'
import type { MessagePattern } from '../../../harness/core/raft/message.ts'

export type ProxyRequest =
  /** This must be the first request. The reply lists the port of each node's proxy server, in node order. */
  | { readonly do: 'listen'; readonly plan: Omit<PeerProxyLayout, 'tunnel'> }
  /**
   * Replaces `listen` if the nodes are reachable only through a tunnel. `targets` has each node's loopback address. The proxy listens on a
   * separate loopback port for each receiver and sender. The reply lists these ports in node order, by sender address.
   */
  | { readonly do: 'listen-by-sender'; readonly nodes: PeerProxyLayout['nodes']; readonly targets: readonly string[] }
  | { readonly do: 'rules'; readonly rules: readonly MessageRule[] }
  | { readonly do: 'grudge'; readonly grudge: Grudge }
  | { readonly do: 'state' }
  | { readonly do: 'link-counts' }
  | {
      readonly do: 'await'
      readonly patterns: readonly MessagePattern[]
      readonly sinceN: number
      readonly deadlineMs: number
    }
  | { readonly do: 'trace' }
  /** From now on, the proxy reports each message that matches the pattern, as a `ProxySighting` with this `watch` number. */
  | { readonly do: 'watch'; readonly watch: number; readonly pattern: MessagePattern }

export type Numbered = { readonly id: number; readonly request: ProxyRequest }

/** The proxy's reply to a request. If the request failed, `failure` gives the reason. */
export type Answered = { readonly id: number; readonly value?: unknown; readonly failure?: string }

/** A watched message has passed the proxy. `timeNs` is on the machine's monotonic clock. */
export type ProxySighting = {
  readonly watch: number
  readonly node: string
  readonly text: string
  readonly timeNs: number
}
