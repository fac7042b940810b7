/**
 * Allocates the many small arrays of a search from one buffer. An array with its own buffer costs some microseconds,
 * thirty times as much as a view of an existing one, and a history of many small parts needs dozens for each part. An
 * array that does not fit gets its own buffer. A few buffers are pooled for the next search.
 */
const PIECE_BYTES = 1 << 16
const SPARE_MAX = 16

const spare: Memory[] = []

export class Memory {
  readonly #piece = new ArrayBuffer(PIECE_BYTES)
  #used = 0

  /** Takes a buffer from the pool, for exclusive use until `release`. */
  static take(): Memory {
    return spare.pop() ?? new Memory()
  }

  /** Returns the buffer to the pool. No array that came from it may be used afterwards. */
  release(): void {
    new Uint8Array(this.#piece, 0, this.#used).fill(0)
    this.#used = 0
    if (spare.length < SPARE_MAX) spare.push(this)
  }

  /** Returns a zero-filled Int32Array, carved from the shared buffer if it fits. */
  ints(length: number): Int32Array<ArrayBuffer> {
    const at = this.#place(4 * length)
    return at < 0 ? new Int32Array(length) : new Int32Array(this.#piece, at, length)
  }

  doubles(length: number): Float64Array<ArrayBuffer> {
    const at = this.#place(8 * length)
    return at < 0 ? new Float64Array(length) : new Float64Array(this.#piece, at, length)
  }

  bytes(length: number): Uint8Array<ArrayBuffer> {
    const at = this.#place(length)
    return at < 0 ? new Uint8Array(length) : new Uint8Array(this.#piece, at, length)
  }

  /** Reserves bytes in the buffer and returns their offset, or -1 if they do not fit. */
  #place(bytes: number): number {
    const at = this.#used
    if (at + bytes > PIECE_BYTES) return -1
    this.#used = (at + bytes + 7) & ~7
    return at
  }
}
