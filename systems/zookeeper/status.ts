/** Queries the status of ZooKeeper servers with the four-letter command `srvr`. */
import { connect, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { NodeStatus } from '../../harness/core/raft/evidence.ts'
import { type FindLeader, leaderFinder } from '../leader/find-leader.ts'
import { CLIENT_PORT } from './container.ts'
import { ZooKeeperSession } from './session.ts'

export function targetOf({ address, port = CLIENT_PORT }: NodeAddress): string {
  return `${address}:${port}`
}

/** Resolves if the server can create a session, which requires a quorum. */
export async function ready(node: NodeAddress, deadlineMs: number): Promise<void> {
  await new ZooKeeperSession(targetOf(node)).within(deadlineMs, (session) => session.close())
}

/**
 * Returns each server's status, with its epoch as the term and its zxid as both indexes. A server that is in an
 * election is left out. A follower does not name its leader, so it gets the server that leads its epoch.
 */
export async function status(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly NodeStatus[]> {
  const statuses = nodes.map(({ name, address, port = CLIENT_PORT }) => {
    const socket = connect({ host: address, port, signal: AbortSignal.timeout(Math.ceil(deadlineMs)) })
    return statusOn(socket, name).catch(() => undefined)
  })
  const answers = (await Promise.all(statuses)).filter((each) => each !== undefined)
  return answers.map((own) => {
    const leading = answers.find((each) => each.leader !== undefined && each.term === own.term)
    return leading === undefined ? own : { leader: leading.node, ...own }
  })
}

/** Returns the server that claims to lead in the latest epoch. A server closes the connection after each `srvr`. */
export const leader: FindLeader = leaderFinder<NodeStatus>({
  connect(node) {
    let socket: Socket | undefined
    return {
      ask() {
        socket = connect({ host: node.address, port: node.port ?? CLIENT_PORT })
        return statusOn(socket, node.name)
      },
      close: () => socket?.destroy(),
    }
  },
  withoutMajority(answers) {
    const statuses = [...answers.values()]
    const latest = Math.max(...statuses.map(({ term }) => term))
    return statuses.find((each) => each.leader !== undefined && each.term === latest)?.node
  },
})

async function statusOn(socket: Socket, name: string): Promise<NodeStatus | undefined> {
  socket.write('srvr')
  const [, hex, mode] = /^Zxid: (0x\w+)\nMode: (\w+)/m.exec(await text(socket)) ?? []
  if (hex === undefined) return undefined
  const zxid = Number(hex)
  const term = Math.floor(zxid / 2 ** 32)
  return { node: name, ...(mode === 'leader' && { leader: name }), term, lastIndex: zxid, appliedIndex: zxid }
}
