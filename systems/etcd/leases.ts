/** Implements the client functions of the `lease` workload. Its keys have the prefix l/. */
import { createHash } from 'node:crypto'
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { complete, failed } from './answers.ts'
import type { Connection, Reply } from './connection.ts'
import { GRANT, KEEP_ALIVE, type LeaseResponse } from './lease-messages.ts'
import { PUT, RANGE } from './messages.ts'

export const LEASE_FUNCTIONS: readonly string[] = ['grant', 'keep-alive', 'exists']

export async function invokeLease(
  connection: Connection,
  request: ClientRequest,
  deadlineMs: number,
): Promise<Completion> {
  const key = Buffer.from(`l/${request.key}`)
  // The lease id is derived from the key, so that every client can renew every lease.
  const id = String(createHash('sha256').update(key).digest().readBigUInt64BE() >> 1n)
  if (request.f === 'keep-alive') return complete(request, await keepAlive(connection, id, deadlineMs), ttlMsOf)
  if (request.f === 'exists') {
    const reply = await connection.call(RANGE, { key, serializable: false }, deadlineMs)
    return complete(request, reply, ({ kvs }) => kvs.length > 0)
  }
  const endMs = performance.now() + deadlineMs
  const granted = await connection.call(GRANT, { ID: id, TTL: Math.ceil(Number(request.value) / 1000) }, deadlineMs)
  if (granted.type === 'failed') return failed(request, granted.error)
  const put = await connection.call(PUT, { key, value: key, lease: id }, Math.max(1, endMs - performance.now()))
  // The outcome is `info` because the lease exists even if the put was refused.
  if (put.type === 'failed') return { ...failed(request, put.error), type: 'info' }
  return complete(request, granted, ttlMsOf)
}

/** Renews a lease with one request on a new stream, like KeepAliveOnce in etcd's own client. */
export async function keepAlive(connection: Connection, id: string, deadlineMs: number): Promise<Reply<LeaseResponse>> {
  let response: LeaseResponse | undefined
  const error = await connection.follow(KEEP_ALIVE, { ID: id }, deadlineMs, (answer) => {
    response = answer
    return 'enough'
  })
  if (response !== undefined) return { type: 'answered', response }
  return { type: 'failed', error: error ?? { code: 'NO_ANSWER', details: `no answer within ${deadlineMs} ms` } }
}

/** Returns the lease's TTL in milliseconds, or null if the lease has expired. */
export function ttlMsOf({ TTL }: LeaseResponse): number | null {
  return Number(TTL) > 0 ? Number(TTL) * 1000 : null
}
