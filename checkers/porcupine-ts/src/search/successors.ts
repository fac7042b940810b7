/**
 * Enumerates the operations that the search tries to linearize next, and skips those that need no try. First comes the
 * operation that returns next, then the other open ones in order of return, then the crashed ones that can make the
 * next return legal, and last the other crashed ones. There may be hundreds of crashed operations, most of which are
 * useless at the moment.
 * A cursor encodes the progress as one number in three ranges: the layer (index of the return) of the last tried
 * operation, then (after all layers) the slot (mask bit) of the last enabling crashed operation, then (after all slots)
 * the slot of the last other one.
 */
import type { Enabling } from './enabling.ts'
import type { Live } from './live.ts'
import { CRASHED, type Timeline } from './timeline.ts'

/** This is returned instead of a cursor when nothing is left to try. */
export const EXHAUSTED = -1

export class Successors {
  readonly #timeline: Timeline
  readonly #live: Live
  readonly #mask: Int32Array
  readonly #enabling: Enabling | undefined
  readonly #layers: number
  readonly #slots: number

  /**
   * `live` (the open operations) and `mask` (those already linearized) are not copied, and the search updates them in
   * place. `enabling` tells which crashed operations can make the next returning operation legal. Without it, all are
   * assumed to.
   */
  constructor(timeline: Timeline, live: Live, mask: Int32Array, enabling: Enabling | undefined) {
    this.#timeline = timeline
    this.#live = live
    this.#mask = mask
    this.#enabling = enabling
    this.#layers = timeline.returns.length
    this.#slots = 32 * timeline.words
  }

  /** The initial cursor, which points before the first operation that the search may linearize next. */
  get begin(): number {
    return this.#live.layer - 1
  }

  /**
   * Advances the cursor, a number that marks the progress through the operations that the search may linearize next.
   * Returns EXHAUSTED if none is left. The cost is O(mask words + open operations).
   */
  after(cursor: number): number {
    const helping = this.#layers
    const others = helping + this.#slots
    if (cursor < helping) {
      const layer = this.#nextLayer(cursor)
      if (layer < helping) return layer
    }
    if (cursor < others) {
      const slot = this.#nextCrashed(Math.max(cursor + 1 - helping, 0), true)
      if (slot !== EXHAUSTED) return helping + slot
    }
    if (this.#enabling === undefined) return EXHAUSTED
    const slot = this.#nextCrashed(Math.max(cursor + 1 - others, 0), false)
    return slot === EXHAUSTED ? EXHAUSTED : others + slot
  }

  operationAt(cursor: number): number {
    const { returns } = this.#timeline
    return (cursor < this.#layers ? returns[cursor] : this.#live.at[(cursor - this.#layers) % this.#slots]) as number
  }

  /**
   * Finds the next crashed operation that is not yet linearized, from mask bit `begin` on, and returns its bit position
   * or EXHAUSTED. If `enables` is true, only those that can make the next returning operation legal count, and
   * otherwise only those that cannot.
   */
  #nextCrashed(begin: number, enables: boolean): number {
    const { crashed, at, layer } = this.#live
    const { kind, returns } = this.#timeline
    const goal = kind[returns[layer] as number] as number
    for (let from = begin; from < this.#slots; from = (from | 31) + 1) {
      const word = from >>> 5
      let left = (crashed[word] as number) & ~(this.#mask[word] as number) & (-1 << (from & 31))
      for (; left !== 0; left &= left - 1) {
        const slot = 32 * word + 31 - Math.clz32(left & -left)
        const itDoes = this.#enabling?.enables(kind[at[slot] as number] as number, goal) ?? true
        if (itDoes === enables) return slot
      }
    }
    return EXHAUSTED
  }

  /**
   * Returns the index of the first return after `after` whose operation is open and not yet linearized. If there is
   * none, it returns the number of returns.
   */
  #nextLayer(after: number): number {
    const { all, crashed, end } = this.#live
    let first = this.#timeline.returns.length
    for (let word = 0; word < all.length; word++) {
      let left = (all[word] as number) & ~(crashed[word] as number) & ~(this.#mask[word] as number)
      for (; left !== 0; left &= left - 1) {
        const layer = end[32 * word + 31 - Math.clz32(left & -left)] as number
        if (layer > after && layer < first) first = layer
      }
    }
    return first
  }

  /**
   * Returns true if the operation can be skipped because an identical one that is not yet linearized is tried instead:
   * a crashed one that was called earlier, or a completed one that returns earlier.
   */
  isStoodFor(operation: number): boolean {
    const { flags, twin, layer, calls } = this.#timeline
    if (((flags[operation] as number) & CRASHED) !== 0) return this.#isLeft(twin[operation] as number)
    const now = this.#live.layer
    const called = calls[now + 1] as number
    for (let each = twin[operation] as number; each >= 0 && (layer[each] as number) >= now; each = twin[each] as number)
      if (each < called && this.#isLeft(each)) return true
    return false
  }

  #isLeft(operation: number): boolean {
    if (operation < 0) return false
    const slot = this.#timeline.slot[operation] as number
    return (((this.#mask[slot >>> 5] as number) >>> (slot & 31)) & 1) === 0
  }
}
