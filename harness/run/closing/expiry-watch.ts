/**
 * Waits until the leases end. Each lease that has lived through a fault must end, because a new leader can lose the timer of any of them.
 * One lease that was granted afterwards must end too, which shows that the system still sets timers.
 */
import type { ExpiryProgress } from '../../contracts/progress.ts'
import { RECOVERY_MS } from '../../core/defaults.ts'
import { because } from '../../core/doubts/doubt.ts'
import { formatDurationMs } from '../../core/duration.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { any } from '../../generator/any.ts'
import { sequence } from '../../generator/sequence.ts'
import { sleep } from '../../generator/sleep.ts'
import {
  type ProgressOutcome,
  type ProgressWait,
  type ProgressWatch,
  RETRY_NS,
  type RunPart,
} from './progress-watch.ts'
import { type Stages, single } from './stages.ts'

/** `seenNs` is the time at which a client last found the key. */
type LiveLease = { readonly key: string; readonly ttlMs: number; readonly isNew: boolean; seenNs: number }

export class ExpiryWatch implements ProgressWatch {
  readonly awaited = 'the leases to end'
  readonly #progress: ExpiryProgress
  readonly #leases = new Map<string, LiveLease>()
  #hasNewEnded = false

  constructor(progress: ExpiryProgress) {
    this.#progress = progress
  }

  note({ type, f, key, value, time }: ClientOp, part: RunPart): void {
    if (type !== 'ok' || key === undefined) return
    // A healthy run must not have to wait for minutes, so longer leases are left out.
    if (f === this.#progress.grants && Number(value) <= RECOVERY_MS)
      this.#leases.set(key, { key, ttlMs: Number(value), isNew: part === 'closing', seenNs: time })
    const lease = f === this.#progress.exists ? this.#leases.get(key) : undefined
    if (lease === undefined) return
    lease.seenNs = time
    if (value !== false) return
    this.#leases.delete(key)
    this.#hasNewEnded ||= lease.isNew
  }

  /** The workload rests meanwhile, so nobody renews a lease. The recovery time counts from the end of the longest TTL. */
  *wait({ workers, recoveryNs, isDegraded, hasMovedClocks }: ProgressWait): Stages<ProgressOutcome> {
    if (isDegraded) this.#hasNewEnded = false
    // A store may note the end of a lease by its wall clock, and then a clock that was ahead rightly makes it last longer.
    const owed = () => [...this.#leases.values()].filter(({ isNew }) => (isNew ? !this.#hasNewEnded : !hasMovedClocks))
    const readers = [...workers.values()].flatMap(([first]) => first ?? [])
    const fromNs = yield sequence()
    const dueNs = fromNs + 1e6 * owed().reduce((most, { ttlMs }) => Math.max(most, ttlMs), 0)
    for (let turn = 0, nowNs = fromNs; owed().length > 0 && nowNs <= dueNs + recoveryNs; turn++) {
      if (turn > 0) yield sleep(RETRY_NS)
      const read = ({ key }: LiveLease, i: number) =>
        single({ worker: readers[(turn + i) % readers.length] ?? 0, f: this.#progress.exists, key, value: null })
      nowNs = yield any(...owed().map(read))
    }
    const [stuck, ...others] = owed().filter(({ seenNs }) => seenNs > dueNs)
    if (stuck === undefined)
      return owed().length === 0 ? {} : { notChecked: 'Too few reads were answered to show that the leases end.' }
    const [ttl, seconds] = [formatDurationMs(stuck.ttlMs), Math.floor((stuck.seenNs - fromNs) / 1e9)]
    const more = others.length === 0 ? '' : `, and ${others.length} more did not end either`
    const sentence = `the lease of '${stuck.key}' has a TTL of ${ttl}, but did not end in ${seconds} s without a renewal${more}`
    return { doubt: because('not-recovered', sentence) }
  }
}
