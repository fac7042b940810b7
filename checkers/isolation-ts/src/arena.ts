/**
 * Takes typed arrays from one buffer. V8 collects the whole heap after every 64 MB of new buffers ("external memory pressure" in
 * `node --trace-gc`), and the heap holds the history: with a buffer for each array, that took half the time of a large check.
 */

/** For each operation and each transaction: enough for the index, one decision and its replay. */
const INTS_EACH = 28
/** 64 MiB and 1 GiB. */
const ROOM_MIN = 2 ** 24
const ROOM_MAX = 2 ** 28

export class Arena {
  readonly #ints: Int32Array
  #used = 0

  /** `size`: the operations and transactions of a history. The system gives memory only to the pages that are used. */
  constructor(size = 0) {
    const room = INTS_EACH * size
    this.#ints = new Int32Array(room < ROOM_MIN ? 0 : Math.min(room, ROOM_MAX))
  }

  /** Zeros. If the arena has no room for them, they get a buffer of their own. */
  ints(length: number): Int32Array {
    if (this.#used + length >= this.#ints.length) return new Int32Array(length)
    this.#used += length
    return this.#ints.subarray(this.#used - length, this.#used)
  }
}
