/**
 * Asks etcd's members whether they are serving, who the leader is and how far their logs have advanced. Only the search
 * for the leader keeps its connections, because the other queries are rare and the nodes may be down.
 */

import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import { EnvironmentError } from '../../harness/core/errors.ts'
import type { NodeStatus } from '../../harness/core/raft/evidence.ts'
import { type Answers, type FindLeader, leaderFinder } from '../leader/find-leader.ts'
import { Connection } from './connection.ts'
import { CLIENT_PORT } from './container.ts'
import { RANGE, STATUS, type StatusResponse } from './messages.ts'

/**
 * Resolves when the node answers a linearizable read, which requires a leader and a quorum (ReadIndex, Raft thesis
 * 6.4).
 */
export async function ready(target: string, deadlineMs: number): Promise<void> {
  const reply = await withConnection(target, (connection) =>
    connection.call(RANGE, { key: Buffer.from('ready'), serializable: false }, deadlineMs),
  )
  if (reply.type === 'answered') return
  throw new EnvironmentError(
    'NOT_READY',
    `etcd at ${target} does not serve: ${reply.error.code} ${reply.error.details}`,
  )
}

/**
 * Returns the member that a majority follows and that claims leadership. Without such a majority, a claim counts only in
 * the highest term that any member reports, because any leader of a lower term is being replaced.
 */
export const leader: FindLeader = leaderFinder<StatusResponse>({
  connect({ address }) {
    const connection = new Connection(`${address}:${CLIENT_PORT}`)
    return {
      async ask(deadlineMs) {
        const reply = await connection.call(STATUS, {}, deadlineMs)
        if (reply.type === 'failed') throw new Error(reply.error.details)
        return reply.response
      },
      close: () => connection.close(),
    }
  },
  votes: (answers) => new Map(nodeStatuses(membersOf(answers)).map((each) => [each.node, each.leader])),
  mustConfirm: true,
  withoutMajority: (answers) => leaderAmong(membersOf(answers)),
})

function membersOf(answers: Answers<StatusResponse>): readonly MemberStatus[] {
  return [...answers].map(([name, status]) => ({ name, status }))
}

/**
 * Returns the status that each node reports. The numbers describe the applied state, so a leader that has committed
 * nothing in its term still shows the previous term. `lastIndex` is the node's commit index, which in an idle cluster
 * is the end of its log.
 */
export async function status(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly NodeStatus[]> {
  return nodeStatuses(await statuses(nodes, deadlineMs))
}

/**
 * Converts etcd's status replies to node statuses. `leader` is omitted if the leader itself did not reply, because its
 * id then cannot be mapped to a name. This function is exported for tests.
 */
export function nodeStatuses(members: readonly MemberStatus[]): readonly NodeStatus[] {
  const nameOf = new Map(members.map(({ name, status }) => [status.header?.member_id, name]))
  return members.map(({ name: node, status }) => {
    const leader = nameOf.get(status.leader)
    return {
      node,
      ...(leader === undefined ? {} : { leader }),
      term: Number(status.raftTerm),
      lastIndex: Number(status.raftIndex),
      appliedIndex: Number(status.raftAppliedIndex),
    }
  })
}

async function statuses(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly MemberStatus[]> {
  const replies = await Promise.all(
    nodes.map(({ address }) =>
      withConnection(`${address}:${CLIENT_PORT}`, (connection) => connection.call(STATUS, {}, deadlineMs)),
    ),
  )
  return replies.flatMap((reply, i) => {
    const name = nodes[i]?.name
    return reply.type === 'answered' && name !== undefined ? [{ name, status: reply.response }] : []
  })
}

export type MemberStatus = { readonly name: string; readonly status: StatusResponse }

/**
 * Picks the member that claims leadership in the highest term. Terms and ids are 64-bit numbers as decimal strings.
 * This function is exported for tests.
 */
export function leaderAmong(members: readonly MemberStatus[]): string | undefined {
  const highest = members.map(({ status }) => BigInt(status.raftTerm)).reduce(later, 0n)
  const claims = members.filter(
    ({ status }) =>
      BigInt(status.raftTerm) === highest && status.leader !== '0' && status.leader === status.header?.member_id,
  )
  return claims.length === 1 ? claims[0]?.name : undefined
}

function later(a: bigint, b: bigint): bigint {
  return a > b ? a : b
}

export async function withConnection<Answer>(
  target: string,
  ask: (connection: Connection) => Promise<Answer>,
): Promise<Answer> {
  const connection = new Connection(target)
  try {
    return await ask(connection)
  } finally {
    connection.close()
  }
}
