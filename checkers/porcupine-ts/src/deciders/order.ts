/**
 * Collects a legal order. The list is allocated at its full size at the start, which is faster than letting it grow.
 */
export class Order {
  readonly #operations: number[]
  #size = 0

  /** Allocates room for an order of at most `most` operations. */
  constructor(most: number) {
    this.#operations = new Array(most)
  }

  push(operation: number): void {
    this.#operations[this.#size++] = operation
  }

  /** Returns the underlying list without copying it. Nothing may be pushed afterwards. */
  list(): readonly number[] {
    this.#operations.length = this.#size
    return this.#operations
  }
}
