/**
 * The closing phase writes to fresh keys, so that it overwrites no loss. It therefore misses a shard that stays read-only, or a lock that
 * a crash has orphaned. So after all reads, when a write can hide nothing, the old keys are written again. The leaders' turns come
 * before that, because a write may also repair a replica. Their failovers may free a key, so a write that changes nothing precedes them.
 */
import type { Workload } from '../../contracts/workload.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { keysWrittenBy } from '../../core/history/keys-of-op.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { changedNothing, hasSucceeded, outageKindOf } from '../../core/outages/requests.ts'
import { sleep } from '../../generator/sleep.ts'
import type { FreshWrites, WriteTo } from './fresh-writes.ts'
import type { Stages } from './stages.ts'

/** Ordeal keeps only this many of the newest keys. A key counts as `served` or `failed` by the outcome of its last write. */
const KEYS_MAX = { served: 64, failed: 256 }
/** The pause after every node has refused a key. It is short, so that a store that serves only in bursts is not missed. */
const PAUSE_NS = 100_000_000

export type OldKeyLimits = {
  /** One worker for each node that may take writes. */
  readonly workers: readonly number[]
  /** The nodes that have no worker. */
  readonly uncalled: readonly string[]
  /** The run's operations per second. */
  readonly rate: number
  readonly recoveryNs: number
  /** The write to send, if it is not the usual one. */
  readonly writeTo?: WriteTo
}

export class OldKeys {
  doubt: Doubt | undefined
  readonly notChecked: string[] = []
  readonly #schema: Workload['schema']
  readonly #writes: FreshWrites
  readonly #keys = { served: new Set<string>(), failed: new Set<string>() }
  readonly #servedFunctions = new Set<string>()
  /** The functions for which the client has reported a refusal by design as an answer. */
  readonly #refusedFunctions = new Set<string>()

  constructor({ schema }: Workload, writes: FreshWrites) {
    this.#schema = schema
    this.#writes = writes
  }

  /** The caller passes each completion of the workload's own operations. */
  note(op: ClientOp): void {
    if (outageKindOf(op, { functions: this.#schema }) !== 'write') return
    const outcome = hasSucceeded(op) ? 'served' : 'failed'
    if (outcome === 'served') this.#servedFunctions.add(op.f)
    if (op.type === 'ok' && changedNothing(op, { functions: this.#schema })) this.#refusedFunctions.add(op.f)
    const keys = this.#keys[outcome]
    for (const key of keysWrittenBy(op)) {
      this.#keys.served.delete(key)
      this.#keys.failed.delete(key)
      keys.add(key)
      if (keys.size > KEYS_MAX[outcome]) keys.delete(keys.values().next().value as string)
    }
  }

  /**
   * Sends each of the `acknowledged` keys a write whose condition is false. On a key that does not exist, a client may rightly report
   * that as a failure. Some clients report every refusal so, and therefore nothing is sent unless one has been reported as `ok`.
   */
  *askForRefusals(limits: Required<OldKeyLimits>, acknowledged: ReadonlySet<string>): Stages {
    if (!this.#refusedFunctions.has(this.#writes.functionOf(limits.writeTo))) return
    const keys = this.#newestFirst.filter((key) => acknowledged.has(key))
    const done = yield* this.#writeEach(keys, limits)
    if (done !== undefined)
      this.notChecked.push(`Ordeal tried only ${done} of ${keys.length} old keys before the leaders' turns.`)
  }

  *writeAgain(limits: OldKeyLimits): Stages {
    // A function that has never worked is no matter of recovery. The checker `stats` reports it.
    if (!this.#servedFunctions.has(this.#writes.functionOf()) || this.doubt !== undefined) return
    const keys = this.#newestFirst
    const done = yield* this.#writeEach(keys, limits)
    if (done !== undefined)
      this.notChecked.push(`Ordeal wrote only ${done} of ${keys.length} old keys again within the recovery time.`)
  }

  get #newestFirst(): readonly string[] {
    return [...[...this.#keys.failed].reverse(), ...[...this.#keys.served].reverse()]
  }

  /**
   * Writes one key after the other, and ends at the first that no node takes. Each key gets the whole recovery time. If that time ends
   * between two keys, it returns how many were written.
   */
  *#writeEach(keys: readonly string[], limits: OldKeyLimits): Stages<number | undefined> {
    if (limits.workers.length === 0) return undefined
    const workers = [...limits.workers]
    const beganNs: number = yield sleep(0)
    let nowNs: number | undefined = beganNs
    for (const [done, key] of keys.entries()) {
      if (nowNs === undefined) break
      if (nowNs >= beganNs + limits.recoveryNs) return done
      nowNs = yield* this.#untilTaken(key, workers, limits, nowNs)
    }
    return undefined
  }

  /** A client may report a lock that is taken as a failure, since the write had no effect. Then a failure proves nothing. */
  #mayFailByDesign(f: string): boolean {
    return this.#schema[f]?.unchanged !== undefined && !this.#refusedFunctions.has(f)
  }

  /**
   * A worker whose node refuses moves to the end of `workers`, so that the next key begins with one that serves. Returns the time,
   * or undefined if no node took the write.
   */
  *#untilTaken(key: string, workers: number[], limits: OldKeyLimits, beganNs: number): Stages<number | undefined> {
    const { uncalled, rate, recoveryNs, writeTo } = limits
    const f = this.#writes.functionOf(writeTo)
    for (let tries = 1, sentNs = beganNs; ; tries++) {
      const { isServed, lastError, nowNs } = yield* this.#writes.send(key, workers[0] as number, writeTo)
      const isRefusedByAll = !isServed && tries % workers.length === 0
      if (isRefusedByAll && this.#mayFailByDesign(f)) {
        const why = `the client may report a refused '${f}' as a failure`
        this.notChecked.push(`Ordeal cannot tell whether the old key '${key}' is stuck, because ${why}.`)
        return undefined
      }
      if (isRefusedByAll && nowNs >= beganNs + recoveryNs) {
        const span = `${Math.floor((nowNs - beganNs) / 1e9)} s`
        const unasked =
          uncalled.length > 0 ? `, although --concurrency leaves ${listed(uncalled)} without a client` : ''
        const sentence = `no node took a write to the old key '${key}' in ${span} at the end${unasked}`
        this.doubt = { ...because('not-recovered', sentence), ...(lastError && { lastError }) }
        return undefined
      }
      const restNs = Math.max(sentNs + 1e9 / rate - nowNs, isRefusedByAll ? PAUSE_NS : 0)
      sentNs = yield sleep(Math.ceil(restNs / 1e3) * 1e3)
      if (isServed) return sentNs
      workers.push(workers.shift() as number)
    }
  }
}
