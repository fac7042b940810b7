/**
 * A holder simulates one process of an application that competes for a lock, from its start until it is killed. It is
 * as careful as possible: it counts its lease from when it sent the request, and stops leading when the lease expires.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { AsyncClient, ClientRequest, Completion } from '../../contracts/client.ts'
import { closeClient } from '../../contracts/close-client.ts'
import { isLockAnswer, type LockAnswer } from '../../contracts/lock-client.ts'
import type { Claim, Proposal } from '../../core/election.ts'
import type { Json } from '../../core/json.ts'

const RETRY_MS = 100
const CAMPAIGN_DEADLINE_MS = 2_000
/** The lease is renewed three times per TTL, as in etcd's client (client/v3/lease.go, recvKeepAlive). */
const RENEWALS_PER_TTL = 3

type Lock = { readonly token: number; readonly untilMs: number; readonly renewalMs: number }

export class LockHolder {
  readonly #node: string
  readonly #open: () => AsyncClient
  /**
   * Maps each fencing token that this lock holder has acquired to the `handle` that the lock service's client returned
   * with it, which is passed back with each commit under that token. A restarted holder starts with none, since work
   * under older tokens ended with its process.
   */
  readonly #tokens = new Map<number, Json | undefined>()
  #client: AsyncClient
  #lock: Lock | undefined
  #messages = 0
  #pause: PromiseWithResolvers<void> | undefined
  #isDead = false
  /** The error that the lock client threw. The next operation rethrows it, which ends the run. */
  #breach: unknown

  constructor(node: string, open: () => AsyncClient) {
    this.#node = node
    this.#open = open
    this.#client = open()
    this.#compete().catch((error: unknown) => {
      this.#breach = error
    })
  }

  get isDead(): boolean {
    return this.#isDead
  }

  claim(): Claim {
    const validMs = Math.floor((this.#lock?.untilMs ?? 0) - performance.now())
    if (this.#isDead || this.#lock === undefined || validMs <= 0) return { token: null, messages: this.#messages }
    return { token: this.#lock.token, validMs, messages: this.#messages }
  }

  /** Handles a workload operation. It waits while the holder is paused, as a request to a stopped process would. */
  async invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const { f, value } = request
    const endMs = performance.now() + deadlineMs
    if (this.#pause !== undefined) await Promise.race([this.#pause.promise, sleep(deadlineMs)])
    if (this.#isDead) return { type: 'fail', value, error: { code: 'HOLDER_DEAD', message: 'the holder was killed' } }
    if (this.#pause !== undefined)
      return { type: 'info', value, error: { code: 'HOLDER_PAUSED', message: 'the holder is paused' } }
    if (this.#breach !== undefined) throw this.#breach
    if (f === 'leads') return { type: 'ok', value: this.claim() }
    if (f === 'act') return { type: 'ok', value: this.#tokens.has(value as number) ? value : null }
    // If the lock has expired, give it up now, which replaces the client. Otherwise that could happen during the commit
    // and abort it, and the lock service would never get a commit with a stale token to reject.
    this.#giveUpIfExpired()
    const handle = this.#tokens.get((value as Proposal).token)
    const proposal = { ...(value as Proposal), ...(handle !== undefined && { handle }) }
    return this.#client.invoke({ f, value: proposal }, Math.max(1, Math.floor(endMs - performance.now())))
  }

  pause(): void {
    if (!this.#isDead) this.#pause ??= Promise.withResolvers()
  }

  resume(): void {
    this.#pause?.resolve()
    this.#pause = undefined
  }

  async kill(): Promise<void> {
    if (this.#isDead) return
    this.#isDead = true
    this.resume()
    await closeClient(this.#client)
  }

  async #compete(): Promise<void> {
    while (!this.#isDead) {
      this.#giveUpIfExpired()
      const client = this.#client
      const sentMs = performance.now()
      const answer = await this.#ask()
      await this.#pause?.promise
      if (this.#isDead) return
      if (answer !== undefined && client === this.#client) this.#accept(answer, sentMs)
      const waitMs = answer === undefined ? RETRY_MS : (this.#lock?.renewalMs ?? RETRY_MS)
      await sleep(Math.max(0, sentMs + waitMs - performance.now()), undefined, { ref: false })
      await this.#pause?.promise
    }
  }

  async #ask(): Promise<LockAnswer | undefined> {
    const lock = this.#lock
    const request = lock === undefined ? { f: 'campaign', value: this.#node } : { f: 'renew', value: lock.token }
    const { type, value } = await this.#client.invoke(request, lock?.renewalMs ?? CAMPAIGN_DEADLINE_MS)
    if (type !== 'ok') return undefined
    if (isLockAnswer(value)) return value
    throw new Error(`'${request.f}' returned ${JSON.stringify(value)}, expected { token, ttlMs } or { token: null }`)
  }

  #accept({ token, handle, ttlMs = 0, messages = 0 }: LockAnswer, sentMs: number): void {
    this.#messages += messages
    if (token !== null) {
      this.#tokens.set(token, handle ?? this.#tokens.get(token))
      this.#lock = { token, untilMs: sentMs + ttlMs, renewalMs: Math.ceil(ttlMs / RENEWALS_PER_TTL) }
    } else if (this.#lock !== undefined) this.#giveUp()
  }

  #giveUpIfExpired(): void {
    if (this.#lock !== undefined && this.claim().token === null) this.#giveUp()
  }

  #giveUp(): void {
    this.#lock = undefined
    void closeClient(this.#client)
    this.#client = this.#open()
  }
}
