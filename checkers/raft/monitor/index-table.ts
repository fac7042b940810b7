/**
 * A table by log index that can forget its low end. A look-up is O(1), and memory is needed only from the lowest index
 * that is still in some log to the highest.
 */
const WASTE_MIN = 1024

export class IndexTable<Value> {
  /**
   * The log index of `#values[0]`. Indexes below `#floor` count as forgotten, even if their values are still stored.
   */
  #first = 0
  #floor = 0
  #values: (Value | undefined)[] = []

  at(index: number): Value | undefined {
    return index < this.#floor ? undefined : this.#values[index - this.#first]
  }

  /** Stores a value. It does nothing for an index that has been forgotten. */
  set(index: number, value: Value): void {
    if (index < this.#floor) return
    while (this.#values.length < index - this.#first) this.#values.push(undefined)
    this.#values[index - this.#first] = value
  }

  forgetBelow(index: number): void {
    if (index <= this.#floor) return
    this.#floor = index
    const waste = index - this.#first
    if (waste < this.#values.length && (waste < WASTE_MIN || 2 * waste < this.#values.length)) return
    this.#values = this.#values.slice(waste)
    this.#first = index
  }

  /** The number of array slots that the table occupies. */
  get size(): number {
    return this.#values.length
  }
}
