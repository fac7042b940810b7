/**
 * Allocates typed arrays from one buffer. V8 collects the whole heap after every 64 MB of new buffers ("external memory
 * pressure" in `node --trace-gc`), and the heap holds the history. With a buffer for each array, those collections take
 * half the time of a large check.
 */

/**
 * The number of integers reserved per operation and per transaction. That is enough to index the history, decide one
 * guarantee and replay the order that was found.
 */
const INTS_EACH = 28
/**
 * The size limits of the shared buffer, counted in 32-bit integers. A history that needs less than 64 MiB gets no
 * shared buffer, and none gets more than 1 GiB.
 */
const ROOM_MIN = 2 ** 24
const ROOM_MAX = 2 ** 28

export class Arena {
  readonly #ints: Int32Array
  #used = 0
  /** The integers from this index on were never handed out, and are still zero. */
  #dirty = 0

  /**
   * Allocates the shared buffer for a history with `size` operations plus transactions. The operating system commits
   * only the pages that are used.
   */
  constructor(size = 0) {
    const room = INTS_EACH * size
    this.#ints = new Int32Array(room < ROOM_MIN ? 0 : Math.min(room, ROOM_MAX))
  }

  /** Runs `work`, and takes back the arrays that it allocated. Nothing may use them afterwards. */
  lending<Result>(work: () => Result): Result {
    const used = this.#used
    try {
      return work()
    } finally {
      this.#dirty = Math.max(this.#dirty, this.#used)
      this.#used = used
    }
  }

  /** Returns a zero-filled array. If the arena has no room left, the array gets its own buffer. */
  ints(length: number): Int32Array {
    if (this.#used + length >= this.#ints.length) return new Int32Array(length)
    this.#ints.fill(0, this.#used, Math.min(this.#dirty, this.#used + length))
    this.#used += length
    return this.#ints.subarray(this.#used - length, this.#used)
  }
}
