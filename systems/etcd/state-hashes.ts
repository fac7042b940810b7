/**
 * Hashes each member's state with etcd's own HashKV, which covers all keys from the last finished compaction up to a
 * revision. Two members' hashes are comparable only at the same revision and the same compaction (etcd:
 * server/storage/mvcc/hash.go).
 */

import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { StateHash } from '../../harness/core/raft/evidence.ts'
import { Connection } from './connection.ts'
import { CLIENT_PORT } from './container.ts'
import { HASH_KV, type HashKvResponse } from './messages.ts'

/**
 * Returns each member's hash at the lowest of the members' latest revisions, so that all hashes are comparable. It also
 * returns each member's own latest revision, which must be equal in an idle cluster. Members that do not reply are left
 * out.
 */
export async function stateHashes(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly StateHash[]> {
  const latest = await hashesAt(nodes, 0, deadlineMs)
  const revisions = latest.map(({ answer }) => Number(answer.header?.revision ?? 0))
  const smallest = Math.min(...revisions)
  const isEven = revisions.every((revision) => revision === smallest)
  const compared = isEven ? latest : await hashesAt(nodes, smallest, deadlineMs)
  return compared.map(({ node, answer }) => ({
    node,
    revision: smallest,
    latestRevision: revisions[latest.findIndex((each) => each.node === node)] ?? smallest,
    compactRevision: Number(answer.compact_revision),
    hash: String(answer.hash),
  }))
}

type Answered = { readonly node: string; readonly answer: HashKvResponse }

async function hashesAt(
  nodes: readonly NodeAddress[],
  revision: number,
  deadlineMs: number,
): Promise<readonly Answered[]> {
  const answers = await Promise.all(
    nodes.map(async ({ name, address }): Promise<readonly Answered[]> => {
      const connection = new Connection(`${address}:${CLIENT_PORT}`)
      try {
        const reply = await connection.call(HASH_KV, { revision }, deadlineMs)
        return reply.type === 'answered' ? [{ node: name, answer: reply.response }] : []
      } finally {
        connection.close()
      }
    }),
  )
  return answers.flat()
}
