/**
 * Tracks one simulated node's pending disk syncs, and decides when and how each ends. They end in the order in which
 * they were requested. Disk faults are stored by id, so that each can be ended separately.
 */
import type { Random } from '../../core/random.ts'
import type { Cover, Disk } from './disk.ts'
import { drawLatencyUs, type Latency } from './latency.ts'

/** The result of a sync. `lies` means that it is acknowledged without making anything durable. */
export type SyncEnd = 'durable' | 'fails' | 'lies'

export type Sync = {
  readonly ticket: number
  readonly life: number
  readonly cover: Cover
  readonly end: SyncEnd
  /**
   * True if the sync will never finish, because the machine lost power or the process was killed before the kernel
   * began it.
   */
  isAbandoned: boolean
}

export class Syncs {
  readonly #disk: Disk
  readonly #latency: Latency
  readonly #random: Random
  /** The pending syncs in the order of their requests, which is also the order in which they end. */
  #underWay: Sync[] = []
  /** The microseconds that each fault adds to a sync. The largest value applies. */
  readonly #slowBy = new Map<number, number>()
  readonly #liars = new Set<number>()
  /**
   * The faults that make one sync fail, by fault id. The value is 'next' until that sync begins, and 'did' afterwards.
   */
  readonly #failing = new Map<number, 'next' | 'did'>()
  #lastEndUs = 0

  constructor(disk: Disk, latency: Latency, random: Random) {
    this.#disk = disk
    this.#latency = latency
    this.#random = random
  }

  /** Starts a sync, and returns it with the time at which `finish` must be called. */
  begin(ticket: number, life: number, cover: Cover, nowUs: number): { readonly sync: Sync; readonly endUs: number } {
    const sync: Sync = { ticket, life, cover, end: this.#nextEnd(), isAbandoned: false }
    const latencyUs = drawLatencyUs(this.#random, this.#latency) + this.slowUs
    const endUs = Math.max(this.#lastEndUs, sync.end === 'lies' ? nowUs : nowUs + latencyUs)
    this.#lastEndUs = endUs
    this.#underWay.push(sync)
    return { sync, endUs }
  }

  finish(sync: Sync): void {
    this.#underWay.shift()
    if (sync.end !== 'lies') this.#disk.synced(sync.cover, sync.end === 'fails')
  }

  /**
   * Abandons each pending sync of a killed process with probability 1/2, since the kernel may or may not have begun it.
   */
  orphan(): void {
    for (const sync of this.#underWay) if (this.#random.integer(0, 1) === 0) sync.isAbandoned = true
    this.#underWay = this.#underWay.filter(({ isAbandoned }) => !isAbandoned)
  }

  /** Abandons all pending syncs, because the machine has lost power. */
  abandonAll(): void {
    for (const sync of this.#underWay) sync.isAbandoned = true
    this.#underWay = []
    this.#lastEndUs = 0
  }

  /** The extra microseconds that every sync currently takes. */
  get slowUs(): number {
    if (this.#slowBy.size === 0) return 0
    return Math.max(0, ...this.#slowBy.values())
  }

  slow(fault: number, delayUs: number): void {
    this.#slowBy.set(fault, delayUs)
  }

  /** Makes syncs succeed at once without persisting anything, until this fault is reset. */
  lie(fault: number): void {
    this.#liars.add(fault)
  }

  failNext(fault: number): void {
    this.#failing.set(fault, 'next')
  }

  /** Ends this fault, including a sync failure that has not happened yet. */
  reset(fault: number): void {
    this.#slowBy.delete(fault)
    this.#liars.delete(fault)
    this.#failing.delete(fault)
  }

  /** Describes this fault's effect on syncs, or returns undefined if it has none. */
  effectOf(fault: number): string | undefined {
    const slowUs = this.#slowBy.get(fault)
    if (slowUs !== undefined) return `slower by ${slowUs} us`
    if (this.#liars.has(fault)) return 'lying'
    const failing = this.#failing.get(fault)
    return failing === undefined ? undefined : { next: 'the next sync fails', did: 'a sync failed' }[failing]
  }

  #nextEnd(): SyncEnd {
    if (this.#failing.size === 0) return this.#liars.size > 0 ? 'lies' : 'durable'
    const failing = [...this.#failing].filter(([, when]) => when === 'next')
    for (const [fault] of failing) this.#failing.set(fault, 'did')
    if (failing.length > 0) return 'fails'
    return this.#liars.size > 0 ? 'lies' : 'durable'
  }
}
