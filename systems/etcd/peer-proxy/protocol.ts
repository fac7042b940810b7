/** What the harness and the proxy's process say to one another, one value a message. */

import type { PeerProxyPlan } from '../../../harness/contracts/peer-proxy.ts'
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import type { MessageRule } from '../../../harness/core/faults/message-rule.ts'
import type { MessagePattern } from '../../../harness/core/raft/message.ts'

export type ProxyRequest =
  /** The first. Answer: the port of each node's server, in order. */
  | { readonly do: 'listen'; readonly plan: PeerProxyPlan }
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

export type Numbered = { readonly id: number; readonly request: ProxyRequest }

/** `failure`: why it could not be done. */
export type Answered = { readonly id: number; readonly value?: unknown; readonly failure?: string }
