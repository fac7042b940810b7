/** Asks Consul's servers whether they are ready, and for the state of their Raft. */
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { NodeStatus } from '../../harness/core/raft/evidence.ts'
import { askOnce, httpConnection } from '../coordination/http.ts'
import { CLIENT_PORT } from './container.ts'

const SELF = '/v1/agent/self'

type Self = {
  readonly Config: { readonly NodeName: string }
  readonly Stats: {
    readonly consul: { readonly leader_addr: string }
    readonly raft: { readonly [name in 'state' | 'term' | 'last_log_index' | 'applied_index']: string }
  }
}

/** A server can create sessions only once Consul's catalog lists it, so readiness waits for that. */
export function ready(node: NodeAddress, deadlineMs: number): Promise<void> {
  return askOnce(httpConnection(node, CLIENT_PORT), deadlineMs, async (call) => {
    const self = await call<Self>(SELF)
    const listed = await call<{ Node: string }[]>('/v1/catalog/nodes?consistent')
    if (!listed?.some(({ Node }) => Node === self?.Config.NodeName)) throw new Error('the catalog does not list it yet')
  })
}

export async function status(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly NodeStatus[]> {
  const each = nodes.map((node) =>
    askOnce(httpConnection(node, CLIENT_PORT), deadlineMs, async (call): Promise<NodeStatus[]> => {
      const { consul, raft } = ((await call<Self>(SELF)) as Self).Stats
      const leads =
        raft.state === 'Leader' ? node : nodes.find(({ address }) => consul.leader_addr.startsWith(`${address}:`))
      const indexes = { lastIndex: Number(raft.last_log_index), appliedIndex: Number(raft.applied_index) }
      return [{ node: node.name, ...(leads && { leader: leads.name }), term: Number(raft.term), ...indexes }]
    }).catch(() => []),
  )
  return (await Promise.all(each)).flat()
}

/**
 * Returns the server that claims to lead in the highest term. Terms of other servers do not count, because a server that
 * is cut off raises its term with every election that it loses.
 */
export async function leader(nodes: readonly NodeAddress[], deadlineMs: number): Promise<string | undefined> {
  const claims = (await status(nodes, deadlineMs)).filter((each) => each.leader === each.node)
  return claims.sort((a, b) => b.term - a.term)[0]?.node
}
