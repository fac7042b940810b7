/** Queries the status of ZooKeeper servers with the four-letter command `srvr`. */
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { NodeStatus } from '../../harness/core/raft/evidence.ts'
import { CLIENT_PORT } from './container.ts'
import { Session } from './session.ts'

export function targetOf({ address, port = CLIENT_PORT }: NodeAddress): string {
  return `${address}:${port}`
}

/** Resolves if the server can create a session, which requires a quorum. */
export async function ready(node: NodeAddress, deadlineMs: number): Promise<void> {
  await new Session(targetOf(node)).within(deadlineMs, (session) => session.close())
}

/**
 * Returns each server's status, with its epoch as the term and its zxid as both indexes. A server that is in an
 * election is left out, and a follower does not name its leader.
 */
export async function status(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly NodeStatus[]> {
  const each = nodes.map(async ({ name, address, port = CLIENT_PORT }): Promise<NodeStatus[]> => {
    const socket = connect({ host: address, port, signal: AbortSignal.timeout(Math.ceil(deadlineMs)) })
    socket.write('srvr')
    const [, hex, mode] = /^Zxid: (0x\w+)\nMode: (\w+)/m.exec(await text(socket).catch(() => '')) ?? []
    if (hex === undefined) return []
    const zxid = Number(hex)
    const term = Math.floor(zxid / 2 ** 32)
    return [{ node: name, ...(mode === 'leader' && { leader: name }), term, lastIndex: zxid, appliedIndex: zxid }]
  })
  return (await Promise.all(each)).flat()
}

export async function leader(nodes: readonly NodeAddress[], deadlineMs: number): Promise<string | undefined> {
  const statuses = await status(nodes, deadlineMs)
  const latest = Math.max(...statuses.map(({ term }) => term))
  return statuses.find((each) => each.leader !== undefined && each.term === latest)?.node
}
