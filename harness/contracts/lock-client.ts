/**
 * The contract between a lock holder and its client of a lock service. Each holder has its own client, which keeps the session, lease
 * or queue entry. After losing the lock, the holder opens a new client. `close` simulates a kill, so it must not release the lock.
 *
 * | f        | invoke         | ok                                                                                       |
 * |----------|----------------|------------------------------------------------------------------------------------------|
 * | campaign | the node name  | LockAnswer. One attempt to get the lock. The holder repeats it every 100 ms              |
 * | renew    | the token      | LockAnswer. The holder repeats it after a third of `ttlMs`                               |
 * | commit   | Proposal       | Commit, of a write that the service accepts only while the token holds the lock; or null |
 *
 * `campaign` and `renew` never overlap each other, but `commit` may overlap them. The holder repeats both after `fail` and `info`.
 */
import type { Json } from '../core/json.ts'

export type LockAnswer = {
  /** The fencing token of the lock. It is null if another holder has the lock, or if this holder has lost it. */
  readonly token: number | null
  /**
   * The time for which the service keeps the lock, counted from the start of this call. It is required with a token.
   */
  readonly ttlMs?: number
  /**
   * Data that `commit` needs besides the token, such as the lock's key. The lock holder passes it with each `commit`
   * under this token, even after it has opened a new client.
   */
  readonly handle?: Json
  /**
   * The number of requests that this call made to get the lock. Renewals, and polls that found the lock taken, do not
   * count.
   */
  readonly messages?: number
}

/**
 * Returns whether the value is a well-formed answer to `campaign` or `renew`.
 * @example
 * isLockAnswer({ token: 7, ttlMs: 2_000 }) // true
 * isLockAnswer({ token: 7 }) // false
 */
export function isLockAnswer(value: Json): value is LockAnswer {
  if (typeof value !== 'object' || value === null) return false
  const { token, ttlMs, messages = 0 } = value as LockAnswer
  return Number.isSafeInteger(messages) && (token === null || (Number.isSafeInteger(token) && Number(ttlMs) > 0))
}
