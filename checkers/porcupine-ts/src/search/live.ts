/**
 * Tracks the operations that are open (live) at the search's current position, as bit masks. The position is a layer,
 * the stretch of the history up to the next return. An operation is live if it was called by the end of the layer and
 * had not returned before the layer began. Moving one layer forward or back costs as much as that layer has calls.
 */
import type { Memory } from './memory.ts'
import { CRASHED, READ_ONLY, type Timeline } from './timeline.ts'

export class Live {
  readonly #timeline: Timeline
  /**
   * The current layer, which is the number of returns that the search has passed. It is -1 before the first call of
   * `forward`.
   */
  layer = -1
  readonly all: Int32Array
  readonly crashed: Int32Array
  readonly readOnly: Int32Array
  /**
   * Each open operation has one bit in the search's bit masks. This maps a bit's position to that operation, and is
   * meaningless for an unused bit.
   */
  readonly at: Int32Array
  /**
   * Each open operation has one bit in the search's bit masks. This maps a bit's position to the index of that
   * operation's return among all returns.
   */
  readonly end: Int32Array

  constructor(timeline: Timeline, memory: Memory) {
    const { words } = timeline
    this.#timeline = timeline
    this.all = memory.ints(words)
    this.crashed = memory.ints(words)
    this.readOnly = memory.ints(words)
    this.at = memory.ints(32 * words)
    this.end = memory.ints(32 * words)
  }

  get bytes(): number {
    return 4 * (3 * this.all.length + 2 * this.at.length)
  }

  /** Rewinds to the start of the history, where no operation is open. */
  reset(): void {
    this.layer = -1
    for (const mask of [this.all, this.crashed, this.readOnly]) mask.fill(0)
  }

  goTo(layer: number): void {
    while (this.layer < layer) this.forward()
    while (this.layer > layer) this.#back()
  }

  forward(): void {
    const { returns, calls } = this.#timeline
    if (this.layer >= 0) this.#remove(returns[this.layer] as number)
    this.layer++
    const end = calls[this.layer + 1] as number
    for (let operation = calls[this.layer] as number; operation < end; operation++) this.#add(operation)
  }

  #back(): void {
    const { returns, calls } = this.#timeline
    const first = calls[this.layer] as number
    for (let operation = (calls[this.layer + 1] as number) - 1; operation >= first; operation--) this.#remove(operation)
    this.layer--
    if (this.layer >= 0) this.#add(returns[this.layer] as number)
  }

  #add(operation: number): void {
    const slot = this.#timeline.slot[operation] as number
    const flags = this.#timeline.flags[operation] as number
    const word = slot >>> 5
    const bit = 1 << (slot & 31)
    this.at[slot] = operation
    this.end[slot] = this.#timeline.layer[operation] as number
    this.all[word] = (this.all[word] as number) | bit
    if (flags === 0) return
    if ((flags & CRASHED) !== 0) this.crashed[word] = (this.crashed[word] as number) | bit
    if ((flags & READ_ONLY) !== 0) this.readOnly[word] = (this.readOnly[word] as number) | bit
  }

  #remove(operation: number): void {
    const slot = this.#timeline.slot[operation] as number
    const word = slot >>> 5
    const others = ~(1 << (slot & 31))
    this.all[word] = (this.all[word] as number) & others
    this.crashed[word] = (this.crashed[word] as number) & others
    this.readOnly[word] = (this.readOnly[word] as number) & others
  }
}
