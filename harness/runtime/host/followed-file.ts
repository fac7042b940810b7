import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { LogLines } from './log-lines.ts'

const CHUNK_BYTES = 65_536

/** Reads the lines that other processes append to a file. */
export class FollowedFile {
  readonly #file: number
  readonly #lines = new LogLines()
  #position: number

  constructor(path: string, from: 'start' | 'end') {
    this.#file = openSync(path, 'r')
    this.#position = from === 'start' ? 0 : fstatSync(this.#file).size
  }

  /** Passes on the lines that are new since the last call, with the time of the file's last change. */
  read(onLine: (line: string, changedAtMs: number) => void): void {
    const { size, mtimeMs } = fstatSync(this.#file)
    if (size < this.#position) this.#position = 0 // A program that opens /dev/stdout anew truncates the file.
    while (this.#position < size) {
      const bytes = Buffer.alloc(Math.min(CHUNK_BYTES, size - this.#position))
      const count = readSync(this.#file, bytes, 0, bytes.length, this.#position)
      if (count === 0) return // The file has just been truncated.
      this.#position += count
      for (const line of this.#lines.add(bytes.subarray(0, count))) onLine(line, mtimeMs)
    }
  }

  close(): void {
    closeSync(this.#file)
  }
}
