/**
 * An open-addressing hash table that stores integer ids, such as those of states, under their hashes. It only finds
 * candidates, which the caller must compare in full. One lookup runs at a time: `first` begins it, `next` continues it,
 * and `add` ends it if nothing matched.
 */
import type { Memory } from './memory.ts'

/** A lookup returns this when no further id is stored under the hash. */
export const NONE = -1

/**
 * The initial sizes of a table. Without pooled memory it starts so small that the JavaScript engine keeps its arrays on
 * the heap.
 */
const SLOTS = 64
const FEW_SLOTS = 16

export class HashTable {
  /** For each slot of the hash table, the stored id plus 1 (0 for an empty slot), and its hash. */
  #numbers: Int32Array
  #hashes: Int32Array
  #count = 0
  /** The hash and the current slot of the lookup in progress. */
  #hash = 0
  #slot = 0

  constructor(memory?: Memory) {
    this.#numbers = memory?.ints(SLOTS) ?? new Int32Array(FEW_SLOTS)
    this.#hashes = memory?.ints(SLOTS) ?? new Int32Array(FEW_SLOTS)
  }

  /** Begins a lookup, and returns the first id that is stored under this hash (an int32), or NONE. */
  first(hash: number): number {
    this.#hash = hash
    this.#slot = (hash ^ (hash >>> 15)) & (this.#numbers.length - 1)
    return this.#found()
  }

  /** Continues the current lookup, and returns the next id that is stored under its hash, or NONE. */
  next(): number {
    this.#slot = (this.#slot + 1) & (this.#numbers.length - 1)
    return this.#found()
  }

  /** Stores an id under the hash of the current lookup. Call it only after that lookup has returned NONE. */
  add(number: number): void {
    this.#numbers[this.#slot] = number + 1
    this.#hashes[this.#slot] = this.#hash
    if (2 * ++this.#count >= this.#numbers.length) this.#grow()
  }

  #found(): number {
    const mask = this.#numbers.length - 1
    for (; this.#numbers[this.#slot] !== 0; this.#slot = (this.#slot + 1) & mask)
      if (this.#hashes[this.#slot] === this.#hash) return (this.#numbers[this.#slot] as number) - 1
    return NONE
  }

  #grow(): void {
    const [numbers, hashes] = [this.#numbers, this.#hashes]
    this.#numbers = new Int32Array(4 * numbers.length)
    this.#hashes = new Int32Array(4 * numbers.length)
    this.#count = 0
    for (let slot = 0; slot < numbers.length; slot++) {
      if (numbers[slot] === 0) continue
      for (let number = this.first(hashes[slot] as number); number !== NONE; number = this.next());
      this.add((numbers[slot] as number) - 1)
    }
  }
}
