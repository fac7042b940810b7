/** Reads a file through a buffer of fixed size, so that a log of any length takes little memory. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

const WINDOW_BYTES = 1 << 20

export class FileWindow {
  readonly size: number
  readonly #file: number
  #window: Buffer
  #start = 0
  #length = 0

  constructor(path: string) {
    this.#file = openSync(path, 'r')
    this.size = fstatSync(this.#file).size
    this.#window = Buffer.allocUnsafe(Math.min(this.size, WINDOW_BYTES))
  }

  /**
   * Returns `length` bytes from offset `at`, or fewer at the end of the file. They are valid only until the next call.
   */
  bytes(at: number, length: number): Buffer {
    const end = Math.min(at + length, this.size)
    if (end <= at) return Buffer.alloc(0)
    if (at < this.#start || end > this.#start + this.#length) this.#load(at, end - at)
    return this.#window.subarray(at - this.#start, end - this.#start)
  }

  /** Returns the offset of the first non-zero byte from `at` on, or undefined if the rest of the file is all zeros. */
  firstNonZero(at: number): number | undefined {
    for (let from = at; from < this.size; from += WINDOW_BYTES) {
      const found = this.bytes(from, WINDOW_BYTES).findIndex((byte) => byte !== 0)
      if (found >= 0) return from + found
    }
    return undefined
  }

  close(): void {
    closeSync(this.#file)
  }

  /**
   * Refills the buffer from offset `at`. The buffer grows for a record that does not fit, but never beyond the file's
   * length.
   */
  #load(at: number, length: number): void {
    if (length > this.#window.length) this.#window = Buffer.allocUnsafe(length)
    else if (this.#window.length > WINDOW_BYTES && length <= WINDOW_BYTES)
      this.#window = Buffer.allocUnsafe(WINDOW_BYTES)
    this.#start = at
    this.#length = 0
    while (this.#length < this.#window.length) {
      const read = readSync(
        this.#file,
        this.#window,
        this.#length,
        this.#window.length - this.#length,
        at + this.#length,
      )
      if (read === 0) break
      this.#length += read
    }
  }
}
