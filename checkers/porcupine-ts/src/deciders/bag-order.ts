/**
 * Builds a legal order for an unordered queue whose values may repeat. It goes from event to event and places each
 * operation as late as possible. An enqueue waits for its own return, or for the return of a dequeue of its value.
 * While a dequeue that answers "empty" is open, the queue is drained as soon as that is possible: each value is taken
 * by the dequeue of that value that returns first, or else by a dequeue of unknown answer.
 * The result is undefined if this greedy method fails, which proves nothing. The cost is O(n * operations open at
 * once).
 */
import type { HeldOperations } from './held-values.ts'
import type { Ranks } from './ranks.ts'

/**
 * The state of one value. `held` counts its copies in the queue. `spare` is its total enqueues minus its definite
 * dequeues, which is how many copies other dequeues may take. `puts` and `takes` are the operations that have been
 * called but not yet placed.
 */
type Value = { held: number; spare: number; puts: number[]; takes: number[] }

export function orderBag(operations: HeldOperations, ranks: Ranks, put: string): readonly number[] | undefined {
  return new BagOrder(operations, ranks, put).order()
}

class BagOrder {
  readonly #operations: HeldOperations
  readonly #ranks: Ranks
  readonly #put: string
  readonly #values = new Map<unknown, Value>()
  /** The values that have at least one copy in the queue. */
  readonly #there = new Set<Value>()
  #empties: number[] = []
  #unknown: number[] = []
  readonly #order: number[] = []
  readonly #isDone: Uint8Array

  constructor(operations: HeldOperations, ranks: Ranks, put: string) {
    this.#operations = operations
    this.#ranks = ranks
    this.#put = put
    this.#isDone = new Uint8Array(operations.length)
    for (let index = 0; index < operations.length; index++) {
      const { input, output } = operations[index] as HeldOperations[number]
      if (input.f === put) this.#valueOf(input.value).spare++
      else if (ranks.end[index] !== ranks.events && output !== null) this.#valueOf(output).spare--
    }
  }

  order(): readonly number[] | undefined {
    const { call, end, events } = this.#ranks
    const at = new Int32Array(events)
    for (let index = 0; index < call.length; index++) {
      at[call[index] as number] = index
      if ((end[index] as number) < events) at[end[index] as number] = ~index
    }
    for (const event of at) {
      if (event >= 0) this.#begin(event)
      else if (this.#isDone[~event] === 0 && !this.#finish(~event)) return undefined
      if (this.#empties.length > 0) this.#clear()
    }
    return this.#order
  }

  #begin(index: number): void {
    const { input, output } = this.#operations[index] as HeldOperations[number]
    if (input.f === this.#put) this.#valueOf(input.value).puts.push(index)
    else if (output === undefined) this.#unknown.push(index)
    else if (output !== null) this.#valueOf(output).takes.push(index)
    else if (this.#ranks.end[index] !== this.#ranks.events) this.#empties.push(index)
  }

  /**
   * Handles the return of an operation that is not in the linearization yet, by appending it. A dequeue may first need
   * a pending enqueue of its value. Returns false if the operation cannot take effect now.
   */
  #finish(index: number): boolean {
    const { input, output } = this.#operations[index] as HeldOperations[number]
    if (input.f === this.#put) {
      this.#enqueue(this.#valueOf(input.value), index)
      return true
    }
    // Fail if a dequeue that answered "empty" returns before it was placed in the order. The queue could not be drained
    // at any moment while it was open.
    if (output === null) return false
    const value = this.#valueOf(output)
    if (value.held === 0) {
      const next = this.#first(value.puts)
      if (next === undefined) return false
      this.#enqueue(value, next)
    }
    this.#dequeue(value, index)
    return true
  }

  /**
   * Tries to linearize the pending dequeues that answered "empty". If the other pending dequeues can take every item in
   * the queue, it appends those to the order first, and then the empty ones. Otherwise it does nothing.
   */
  #clear(): void {
    let missing = 0
    for (const { held, spare, takes } of this.#there) {
      const more = Math.max(0, held - takes.length)
      if (more > spare) return
      missing += more
    }
    if (missing > this.#unknown.length) return
    for (const value of this.#there) {
      while (value.held > 0) {
        const take = this.#first(value.takes)
        if (take === undefined) value.spare--
        this.#dequeue(value, take ?? (this.#unknown.shift() as number))
      }
    }
    for (const empty of this.#empties) this.#do(empty)
    this.#empties = []
  }

  #enqueue(value: Value, index: number): void {
    value.puts = value.puts.filter((each) => each !== index)
    value.held++
    this.#there.add(value)
    this.#do(index)
  }

  #dequeue(value: Value, index: number): void {
    value.takes = value.takes.filter((each) => each !== index)
    if (--value.held === 0) this.#there.delete(value)
    this.#do(index)
  }

  #do(index: number): void {
    this.#isDone[index] = 1
    this.#order.push(index)
  }

  /** Returns the operation that returns first among the given ones. */
  #first(indices: readonly number[]): number | undefined {
    const { end } = this.#ranks
    return indices.reduce<number | undefined>(
      (best, each) => (best === undefined || (end[each] as number) < (end[best] as number) ? each : best),
      undefined,
    )
  }

  #valueOf(name: unknown): Value {
    const known = this.#values.get(name)
    if (known !== undefined) return known
    const value = { held: 0, spare: 0, puts: [], takes: [] }
    this.#values.set(name, value)
    return value
  }
}
