/**
 * A transitively closed "must come before" relation, stored as one row of bits for each item. It is meant for a few
 * hundred items.
 */
export class Reachability {
  readonly #size: number
  readonly #words: number
  readonly #rows: Int32Array

  constructor(size: number, rows?: Int32Array) {
    this.#size = size
    this.#words = Math.ceil(size / 32)
    this.#rows = rows ?? new Int32Array(size * this.#words)
  }

  copy(): Reachability {
    return new Reachability(this.#size, this.#rows.slice())
  }

  has(before: number, after: number): boolean {
    return (((this.#rows[before * this.#words + (after >>> 5)] as number) >>> (after & 31)) & 1) === 1
  }

  /**
   * Adds a precedence and all that follow from it, in O(items^2 / 32). Returns false if the opposite precedence already
   * holds.
   */
  add(before: number, after: number): boolean {
    if (before === after || this.has(after, before)) return false
    if (this.has(before, after)) return true
    for (let item = 0; item < this.#size; item++)
      if (item === before || this.has(item, before)) this.#include(item, after)
    return true
  }

  /** Adds a precedence without computing the closure. Use it only for a relation that is already transitive. */
  note(before: number, after: number): void {
    const at = before * this.#words + (after >>> 5)
    this.#rows[at] = (this.#rows[at] as number) | (1 << (after & 31))
  }

  /**
   * Returns a topological order, by sorting the items by their number of successors, most first. In a transitively
   * closed relation, an item has more successors than any item that follows it.
   */
  order(): readonly number[] {
    const behind = Array.from({ length: this.#size }, (_, item) => {
      let count = 0
      for (let other = 0; other < this.#size; other++) if (this.has(item, other)) count++
      return count
    })
    return Array.from(behind, (_, item) => item).sort((a, b) => (behind[b] as number) - (behind[a] as number))
  }

  #include(item: number, after: number): void {
    const [to, from] = [item * this.#words, after * this.#words]
    for (let word = 0; word < this.#words; word++)
      this.#rows[to + word] = (this.#rows[to + word] as number) | (this.#rows[from + word] as number)
    this.note(item, after)
  }
}
