/**
 * Stores the visited configurations (layer, mask over live slots, state), each with how it was reached. This is Lowe's
 * memo ("Testing for linearizability", CCPE 2017). A hash only finds candidates, which are then compared in full, so a
 * new configuration is never mistaken for a visited one.
 *
 * Dominance: crashed operations are optional, so having used fewer of them is at least as good. A configuration counts
 * as seen if a visited one has the same layer, state and completed operations, and a *subset* of its crashed
 * operations. The visited one can then continue in every way that the new one can. Without this rule, c crashed
 * operations cost up to 2^c configurations.
 */

import type { Memory } from './memory.ts'

const NONE = -1
/**
 * `visit` returns one of these instead of a new search node's number: SEEN if a visited node makes it redundant, and
 * FULL at the memory limit.
 */
export const SEEN = -1
export const FULL = -2

/**
 * The record of a visited search node begins with this many fields: the number of returns passed, the state, the
 * parent, the operation that led here, the result of `idleOf`, the hash, and the next record in the bucket. The bit
 * mask of its linearized operations follows.
 */
const HEADER = 7

/** The initial capacity in records, a power of two. It doubles whenever it is used up. */
const ROOM = 32

export class Visited {
  readonly #words: number
  readonly #stride: number
  readonly #memory: Memory
  bytesMax = 0
  #records: Int32Array
  #count = 0
  #buckets: Int32Array

  constructor(words: number, memory: Memory) {
    this.#words = words
    this.#stride = HEADER + words
    this.#memory = memory
    this.#records = memory.ints(ROOM * this.#stride)
    this.#buckets = memory.ints(ROOM).fill(NONE)
  }

  get bytes(): number {
    return this.#records.byteLength + this.#buckets.byteLength
  }

  layerOf(node: number): number {
    return this.#records[node * this.#stride] as number
  }

  stateOf(node: number): number {
    return this.#records[node * this.#stride + 1] as number
  }

  /** Returns the configuration that this one was reached from, or -1 for the first one. */
  parentOf(node: number): number {
    return this.#records[node * this.#stride + 2] as number
  }

  /** Returns the operation whose linearization led to this configuration. */
  operationOf(node: number): number {
    return this.#records[node * this.#stride + 3] as number
  }

  /**
   * If this search node was reached by linearizing a crashed operation and nothing else, this returns the state before
   * that operation, and otherwise -1. The search skips any next step that gives the same result from that state, since
   * the crashed operation was then not needed.
   */
  idleOf(node: number): number {
    return this.#records[node * this.#stride + 4] as number
  }

  copyMask(node: number, into: Int32Array): void {
    const at = node * this.#stride + HEADER
    for (let word = 0; word < this.#words; word++) into[word] = this.#records[at + word] as number
  }

  /**
   * Returns true if `mask` marks the same operations as linearized as `node` does, plus the one with the bit `slot`.
   */
  isMaskWith(node: number, slot: number, mask: Int32Array): boolean {
    const at = node * this.#stride + HEADER
    for (let word = 0; word < this.#words; word++) {
      const added = slot >>> 5 === word ? 1 << (slot & 31) : 0
      if (((this.#records[at + word] as number) | added) !== mask[word]) return false
    }
    return true
  }

  /**
   * Records a search node and returns its number. Returns SEEN if a visited node is the same or differs only by having
   * used fewer crashed operations, and FULL if the memory limit is reached. `crashed` is the bit mask of the crashed
   * operations. `parent`, `operation` and `idle` are stored for the getters above. The expected cost is O(words) for
   * each visited node that differs only in crashed operations.
   */
  visit(
    layer: number,
    state: number,
    mask: Int32Array,
    crashed: Int32Array,
    parent: number,
    operation: number,
    idle: number,
  ): number {
    const hash = this.#hashOf(layer, state, mask, crashed)
    const records = this.#records
    const bucket = hash & (this.#buckets.length - 1)
    const newest = this.#buckets[bucket] as number
    for (let node = newest; node !== NONE; ) {
      const at = node * this.#stride
      if (records[at] === layer && records[at + 1] === state && this.#leads(at + HEADER, mask, crashed)) return SEEN
      node = records[at + 6] as number
    }
    const at = this.#count * this.#stride
    records[at] = layer
    records[at + 1] = state
    records[at + 2] = parent
    records[at + 3] = operation
    records[at + 4] = idle
    records[at + 5] = hash
    records[at + 6] = newest
    for (let word = 0; word < this.#words; word++) records[at + HEADER + word] = mask[word] as number
    this.#buckets[bucket] = this.#count++
    return at + 2 * this.#stride > records.length && !this.#grow() ? FULL : this.#count - 1
  }

  #leads(at: number, mask: Int32Array, crashed: Int32Array): boolean {
    for (let word = 0; word < this.#words; word++) {
      const known = this.#records[at + word] as number
      const asked = mask[word] as number
      if ((known & ~asked) !== 0 || (asked & ~known & ~(crashed[word] as number)) !== 0) return false
    }
    return true
  }

  /**
   * Hashes a search node without its crashed operations, so that nodes that differ only in those land in the same
   * bucket.
   */
  #hashOf(layer: number, state: number, mask: Int32Array, crashed: Int32Array): number {
    let hash = Math.imul(state + 1, 0x9e3779b1) ^ Math.imul(layer + 1, 0xc2b2ae35)
    for (let word = 0; word < this.#words; word++)
      hash = Math.imul(hash ^ ((mask[word] as number) & ~(crashed[word] as number)), 0x85ebca6b) ^ (hash >>> 13)
    return hash ^ (hash >>> 15)
  }

  /**
   * Doubles the capacity, or returns false if that exceeds the memory limit. The old and new arrays both count, since
   * both exist during the copy.
   */
  #grow(): boolean {
    const length = 2 * this.#records.length
    const places = 2 * this.#buckets.length
    if (this.bytes + 4 * (length + places) > this.bytesMax) return false
    const records = this.#memory.ints(length)
    records.set(this.#records)
    const buckets = this.#memory.ints(places).fill(NONE)
    for (let node = 0; node < this.#count; node++) {
      const at = node * this.#stride
      const bucket = (records[at + 5] as number) & (places - 1)
      records[at + 6] = buckets[bucket] as number
      buckets[bucket] = node
    }
    this.#records = records
    this.#buckets = buckets
    return true
  }
}
