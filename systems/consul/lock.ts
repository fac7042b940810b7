/**
 * Implements Consul's leader election, in which a session with a TTL acquires a key. The fencing token is the key's
 * ModifyIndex, which changes when the key is released.
 */
import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { LockAnswer } from '../../harness/contracts/lock-client.ts'
import type { Commit, Proposal } from '../../harness/core/election.ts'
import { electionClient } from '../coordination/client.ts'
import { type HttpCall, httpConnection } from '../coordination/http.ts'
import { CLIENT_PORT } from './container.ts'
import { get, isMissing, type KvEntry, transact } from './kv.ts'

const LOCK = 'ordeal/leader'
const TTL_MS = 2_000
/**
 * The session has no health checks, so only its TTL ends it. The lock delay is off because the default would add 15 s
 * to each election.
 */
const SESSION = { TTL: `${TTL_MS}ms`, LockDelay: '0s', Checks: [], NodeChecks: [] }

const readLock = (call: HttpCall) => get(call, LOCK, 'consistent')

export function openLock(node: NodeAddress): AsyncClient {
  const { within, close } = httpConnection(node, CLIENT_PORT)
  let session: string | undefined

  async function campaign(call: HttpCall, name: string): Promise<LockAnswer> {
    const holder = (await readLock(call))?.Session
    // This session may hold the lock already, if the reply to its acquire request was lost.
    if (holder !== undefined) return holder === session ? renew(call) : { token: null }
    session = (await call<{ ID: string }>('/v1/session/create', { method: 'PUT', body: SESSION }))?.ID
    const entry = await transact(call, { Verb: 'lock', Key: LOCK, Value: btoa(name), Session: session })
    return { ...answerOf(entry), messages: 3 }
  }

  /** A deposed server may still renew sessions, so a consistent read confirms the lock. */
  async function renew(call: HttpCall): Promise<LockAnswer> {
    const renewed = session && (await call(`/v1/session/renew/${session}`, { method: 'PUT', isRefusal: isMissing }))
    const entry = renewed === undefined ? undefined : await readLock(call)
    return answerOf(entry?.Session === session ? entry : undefined)
  }

  return electionClient(
    {
      campaign: (name: string, ms) => campaign(within(ms), name),
      renew: (_token, ms) => renew(within(ms)),
      commit: (proposal: Proposal, ms) => commit(within(ms), proposal),
    },
    close,
  )
}

async function commit(call: HttpCall, { token, value }: Proposal): Promise<Commit | null> {
  const entry = await transact(
    call,
    { Verb: 'check-index', Key: LOCK, Index: token },
    { Verb: 'set', Key: 'ordeal/committed', Value: btoa(String(value)) },
  )
  return entry === undefined ? null : { token, position: entry.ModifyIndex }
}

function answerOf(entry: KvEntry | undefined): LockAnswer {
  return entry === undefined ? { token: null } : { token: entry.ModifyIndex, ttlMs: TTL_MS }
}
