/**
 * Builds a linearization by assigning each operation to a gap, the time between two consecutive calls or returns.
 * Within one gap, the operation assigned last comes first.
 */
import { Order } from './order.ts'

const NONE = -1

export class GapLists {
  /**
   * The operations that take effect in each gap between two events, as linked lists: `#first` gives the gap's first
   * operation, and `#next` the next one in the same gap.
   */
  readonly #first: Int32Array
  readonly #next: Int32Array

  constructor(gaps: number, operations: number) {
    this.#first = new Int32Array(gaps).fill(NONE)
    this.#next = new Int32Array(operations)
  }

  putFirst(gap: number, operation: number): void {
    this.#next[operation] = this.#first[gap] as number
    this.#first[gap] = operation
  }

  order(): readonly number[] {
    const order = new Order(this.#next.length)
    for (let gap = 0; gap < this.#first.length; gap++) {
      for (let operation = this.#first[gap] as number; operation !== NONE; operation = this.#next[operation] as number)
        order.push(operation)
    }
    return order.list()
  }
}
