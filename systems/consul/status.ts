/** Asks Consul's servers whether they are ready, and for the state of their Raft. */
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { NodeStatus } from '../../harness/core/raft/evidence.ts'
import { askOnce, type HttpCall, httpConnection } from '../coordination/http.ts'
import { type FindLeader, leaderFinder } from '../leader/find-leader.ts'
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
    askOnce(httpConnection(node, CLIENT_PORT), deadlineMs, async (call) => [
      statusOf(node.name, await statsOf(call), nodes),
    ]).catch(() => []),
  )
  return (await Promise.all(each)).flat()
}

/**
 * Returns the server that a majority follows, or else the one that claims to lead in the highest term. Terms of other
 * servers do not count, because a server that is cut off raises its term with every election that it loses.
 */
export const leader: FindLeader = leaderFinder<Self['Stats']>({
  connect(node) {
    const { within, close } = httpConnection(node, CLIENT_PORT)
    return { ask: (deadlineMs) => statsOf(within(deadlineMs)), close }
  },
  votes: (answers, nodes) => new Map([...answers].map(([node, stats]) => [node, statusOf(node, stats, nodes).leader])),
  mustConfirm: true,
  withoutMajority(answers, nodes) {
    const statuses = [...answers].map(([node, stats]) => statusOf(node, stats, nodes))
    return statuses.filter((each) => each.leader === each.node).sort((a, b) => b.term - a.term)[0]?.node
  },
})

async function statsOf(call: HttpCall): Promise<Self['Stats']> {
  const { consul, raft } = ((await call<Self>(SELF)) as Self).Stats
  if (raft === undefined) throw new Error('the agent is not a server')
  return { consul, raft }
}

function statusOf(node: string, { consul, raft }: Self['Stats'], nodes: readonly NodeAddress[]): NodeStatus {
  const leader =
    raft.state === 'Leader' ? node : nodes.find(({ address }) => consul.leader_addr.startsWith(`${address}:`))?.name
  const indexes = { lastIndex: Number(raft.last_log_index), appliedIndex: Number(raft.applied_index) }
  return { node, ...(leader !== undefined && { leader }), term: Number(raft.term), ...indexes }
}
