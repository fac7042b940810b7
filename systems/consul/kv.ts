/** The requests to Consul's KV store that the clients share. */
import type { HttpCall } from '../coordination/http.ts'

export type ConsulReads = 'consistent' | 'default' | 'stale'

/** `ModifyIndex` is the Raft index of the key's last change, and `Value` is in base64. */
export type KvEntry = { readonly ModifyIndex: number; readonly Value: string | null; readonly Session?: string }

export const isMissing = (status: number): boolean => status === 404

/** Returns the key's entry, or undefined if the key does not exist. */
export async function get(call: HttpCall, key: string, reads: ConsulReads): Promise<KvEntry | undefined> {
  const path = key.split('/').map(encodeURIComponent).join('/')
  const query = reads === 'default' ? '' : `?${reads}`
  return (await call<KvEntry[]>(`/v1/kv/${path}${query}`, { isRefusal: isMissing }))?.[0]
}

/**
 * Runs the operations in one transaction. Returns the last operation's result, or undefined if Consul rolled back. All
 * changes are sent this way, because a plain PUT does not return the index that it made.
 */
export async function transact(call: HttpCall, ...operations: readonly object[]): Promise<KvEntry | undefined> {
  const body = operations.map((operation) => ({ KV: operation }))
  const reply = await call<{ Results?: { KV?: KvEntry }[] }>('/v1/txn', {
    method: 'PUT',
    body,
    isRefusal: (status) => status === 409,
  })
  if (reply === undefined) return undefined
  const entry = reply.Results?.at(-1)?.KV
  // The transaction was committed, so a missing result must not pass for a rollback.
  if (entry === undefined) throw new Error('the reply to a committed transaction has no result')
  return entry
}
