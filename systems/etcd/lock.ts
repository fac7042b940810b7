/**
 * Implements a lock client (contracts/lock-client.ts) on etcd's own Lock or Election service. Both services create a
 * key with the contender's lease, and reply once no older key is left. The fencing token is the revision that created
 * the key.
 */
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { Proposal } from '../../harness/core/election.ts'
import { complete, failed, revisionOf } from './answers.ts'
import type { Connection } from './connection.ts'
import { CAMPAIGN, GRANT, LOCK, PROCLAIM } from './lease-messages.ts'
import { keepAlive, ttlMsOf } from './leases.ts'
import { RANGE, type ResponseHeader, TXN } from './messages.ts'

export type Recipe = 'lock' | 'election'

export const LOCK_FUNCTIONS: readonly string[] = ['campaign', 'renew', 'commit']

const NAME = Buffer.from('ordeal-leader')
const GUARDED_KEY = Buffer.from('ordeal-guarded')
/** This is the shortest TTL that etcd grants with its default election timeout. */
const TTL_SECONDS = 2
const WAITING_RENEWAL_MS = 500
/** A contender that has waited this long for the lock leaves the queue and joins it again. */
const QUEUE_DEADLINE_MS = 3_600_000
const READ_DEADLINE_MS = 2_000

type Handle = { readonly key: string; readonly lease: string }
type Won = { readonly token: number; readonly handle: Handle }
type Attempt = { readonly lease: string; renewedMs: number; won?: Won; isLost?: true }

export class LockClient {
  readonly #connection: Connection
  readonly #recipe: Recipe
  #attempt: Attempt | undefined
  #messages = 0
  #isClosed = false

  constructor(connection: Connection, recipe: Recipe) {
    this.#connection = connection
    this.#recipe = recipe
  }

  async invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    if (request.f === 'commit') return this.#commit(request, deadlineMs)
    const attempt = this.#attempt
    if (attempt === undefined || attempt.isLost) return this.#join(request, deadlineMs)
    // The win is read before the keep-alive, which then confirms it. Campaign also succeeds for a contender whose lease
    // expired while it waited.
    const { won } = attempt
    if (won === undefined && performance.now() - attempt.renewedMs < WAITING_RENEWAL_MS) return this.#answer()
    const reply = await keepAlive(this.#connection, attempt.lease, deadlineMs)
    if (reply.type === 'failed') return failed(request, reply.error)
    attempt.renewedMs = performance.now()
    const ttlMs = ttlMsOf(reply.response)
    if (ttlMs === null) attempt.isLost = true
    return this.#answer(ttlMs === null || won === undefined ? undefined : { ...won, ttlMs })
  }

  /** Call this before closing the connection, because a call on a closed connection throws. */
  close(): void {
    this.#isClosed = true
  }

  #answer(held?: Won & { readonly ttlMs: number }): Completion {
    const messages = this.#messages
    this.#messages = 0
    return { type: 'ok', value: { token: null, ...held, messages } }
  }

  /**
   * Joins the queue for the lock with a new lease. The old lease is not reused, because after a failed call the server
   * may delete its key at any time.
   */
  async #join(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const reply = await this.#connection.call(GRANT, { TTL: TTL_SECONDS }, deadlineMs)
    if (reply.type === 'failed') return failed(request, reply.error)
    if (this.#isClosed) return this.#answer()
    const attempt: Attempt = { lease: reply.response.ID, renewedMs: performance.now() }
    this.#attempt = attempt
    this.#messages += 2
    void this.#awaitTurn(attempt.lease, String(request.value)).then((won) => {
      if (won === undefined) attempt.isLost = true
      else attempt.won = won
    })
    return this.#answer()
  }

  async #awaitTurn(lease: string, node: string): Promise<Won | undefined> {
    if (this.#recipe === 'election') {
      const reply = await this.#connection.call(
        CAMPAIGN,
        { name: NAME, lease, value: Buffer.from(node) },
        QUEUE_DEADLINE_MS,
      )
      const leader = reply.type === 'answered' ? reply.response.leader : null
      return leader === null ? undefined : { token: Number(leader.rev), handle: { key: String(leader.key), lease } }
    }
    const locked = await this.#connection.call(LOCK, { name: NAME, lease }, QUEUE_DEADLINE_MS)
    if (locked.type === 'failed' || this.#isClosed) return undefined
    const { key } = locked.response
    this.#messages += 1
    const read = await this.#connection.call(RANGE, { key, serializable: false }, READ_DEADLINE_MS)
    const [found] = read.type === 'answered' ? read.response.kvs : []
    // A lock's key is never modified, so its last revision is the revision that created it.
    return found && { token: Number(found.mod_revision), handle: { key: String(key), lease } }
  }

  async #commit(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const { token, value: number, handle } = request.value as Proposal & { readonly handle?: Handle }
    if (handle === undefined) return { type: 'ok', value: null }
    const [key, value] = [Buffer.from(handle.key), Buffer.from(String(number))]
    const committed = ({ header }: { readonly header: ResponseHeader | null }) => {
      const position = revisionOf(header)
      return position === undefined ? undefined : { token, position }
    }
    if (this.#recipe === 'election') {
      const leader = { name: NAME, key, rev: String(token), lease: handle.lease }
      const reply = await this.#connection.call(PROCLAIM, { leader, value }, deadlineMs)
      const isRefused = reply.type === 'failed' && reply.error.details === 'election: not leader'
      return isRefused ? { type: 'ok', value: null } : complete(request, reply, committed)
    }
    const compare = [{ result: 'EQUAL', target: 'MOD', key, mod_revision: String(token) }] as const
    const success = [{ request_put: { key: GUARDED_KEY, value } }]
    const reply = await this.#connection.call(TXN, { compare, success, failure: [] }, deadlineMs)
    return complete(request, reply, (response) => (response.succeeded ? committed(response) : null))
  }
}
