/**
 * Many lists of operations, each identified by a small integer and kept in order of insertion. No list needs its own
 * allocation.
 */
import type { Memory } from './search/memory.ts'

export class Lists {
  readonly #first: Int32Array
  readonly #last: Int32Array
  readonly #next: Int32Array

  /** Reserves room for the given numbers of lists and operations. Each operation may be in at most one list. */
  constructor(lists: number, operations: number, memory?: Memory) {
    const ints = (length: number) => (memory?.ints(length) ?? new Int32Array(length)).fill(-1)
    this.#first = ints(lists)
    this.#last = ints(lists)
    this.#next = ints(operations)
  }

  add(list: number, operation: number): void {
    const last = this.#last[list] as number
    if (last < 0) this.#first[list] = operation
    else this.#next[last] = operation
    this.#last[list] = operation
  }

  /** Returns the first operation of a list, or -1 if the list is empty. */
  first(list: number): number {
    return this.#first[list] as number
  }

  /** Returns the next operation in the same list, or -1 after the last one. */
  after(operation: number): number {
    return this.#next[operation] as number
  }
}
