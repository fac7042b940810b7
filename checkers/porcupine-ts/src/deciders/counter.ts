/**
 * Decides linearizability of a counter with reads and increments by one, by keeping the count as low as the returns
 * allow. An increment is counted at its return, if it was not counted earlier. At the return of a read, while the count
 * is below the value read, the open increment that returns first is counted. The count must not have been above that
 * value when the read was called. A read is placed at the moment when the count equals its value.
 * This is exact: counting early can only break a later read, and open increments differ only in the time by which they
 * must be counted. Crashed increments have no such deadline. The cost is O(n log n). With unequal amounts the problem
 * is subset sum, and the decider declines.
 */
import type { Decision } from '../decision.ts'
import { Lists } from '../lists.ts'
import { sortedBy } from '../nearly-sorted.ts'
import type { Operation } from '../operation.ts'
import { columnsOf } from './history.ts'
import { MinHeap } from './min-heap.ts'
import { Order } from './order.ts'

type CounterInput = { readonly f: 'add'; readonly value: number } | { readonly f: 'read'; readonly value: null }
type CounterOperations = readonly Operation<CounterInput, unknown>[]

export function decideCounter(operations: CounterOperations): Decision {
  let increments = 0
  for (let index = 0; index < operations.length; index++) {
    const { input } = operations[index] as CounterOperations[number]
    if (input.f !== 'add') continue
    if (input.value !== 1) return { type: 'declined', reason: `operation ${index} adds another amount than 1` }
    increments++
  }
  return new CounterDecider(operations, increments).decide()
}

/** A proof of a violation names at most this many increments. */
const NAMED = 3

class CounterDecider {
  readonly #operations: CounterOperations
  readonly #end: Float64Array
  readonly #call: Float64Array
  readonly #byCall: Uint32Array
  readonly #order: Order
  readonly #isPlaced: Uint8Array
  /** The increments that have been called but not counted. The one that returns first is on top. */
  readonly #open: MinHeap
  /** For each count, the open reads that returned this value and wait for the counter to reach it. */
  readonly #waiting: Lists
  readonly #increments: number
  #count = 0

  constructor(operations: CounterOperations, increments: number) {
    this.#operations = operations
    const { call, end, byCall } = columnsOf(operations)
    this.#call = call
    this.#end = end
    this.#byCall = byCall
    this.#order = new Order(operations.length)
    this.#isPlaced = new Uint8Array(operations.length)
    this.#open = new MinHeap(end)
    this.#waiting = new Lists(increments + 1, operations.length)
    this.#increments = increments
  }

  decide(): Decision {
    const byReturn = sortedBy(this.#end)
    let next = 0
    for (let i = 0; i < byReturn.length; i++) {
      const returning = byReturn[i] as number
      const end = this.#end[returning] as number
      if (end === Number.POSITIVE_INFINITY) break
      for (; next < this.#byCall.length; next++) {
        const calling = this.#byCall[next] as number
        if ((this.#call[calling] as number) > end) break
        this.#begin(calling)
      }
      if (this.#isPlaced[returning] === 1) continue
      const late = this.#finish(returning)
      if (late !== undefined) return late
    }
    return { type: 'linearizable', order: this.#order.list() }
  }

  #begin(index: number): void {
    const { input, output } = this.#operations[index] as Operation<CounterInput, unknown>
    if (input.f === 'add') this.#open.push(index)
    else if (this.#end[index] === Number.POSITIVE_INFINITY) return
    else if (output === this.#count) this.#place(index)
    else if (Number.isInteger(output) && (output as number) >= 0 && (output as number) <= this.#increments)
      this.#waiting.add(output as number, index)
  }

  #finish(index: number): Decision | undefined {
    const { input, output } = this.#operations[index] as Operation<CounterInput, unknown>
    // Count the returning increment. All increments that return earlier have been counted already.
    if (input.f === 'add') this.#countOne(index)
    else {
      if (!((output as number) > this.#count)) return this.#violation(index, 'had to be counted before it began')
      while (this.#isPlaced[index] === 0) {
        const first = this.#nextOpen()
        if (first < 0) return this.#violation(index, 'can have been counted before it returned')
        this.#countOne(first)
      }
    }
    return undefined
  }

  /** Reports a violation by a read, and names the last few increments that were counted. */
  #violation(index: number, what: string): Decision {
    const { output } = this.#operations[index] as Operation<CounterInput, unknown>
    const counted = this.#order.list().filter((each) => this.#operations[each]?.input.f === 'add')
    const proof = `'read -> ${output}' (operation ${index}), but ${this.#count} increments ${what}`
    return { type: 'violation', operations: [...counted.slice(-NAMED), index], proof }
  }

  #nextOpen(): number {
    for (let first = this.#open.pop(); first >= 0; first = this.#open.pop())
      if (this.#isPlaced[first] === 0) return first
    return -1
  }

  #countOne(increment: number): void {
    this.#place(increment)
    this.#count++
    for (let read = this.#waiting.first(this.#count); read >= 0; read = this.#waiting.after(read)) this.#place(read)
  }

  #place(index: number): void {
    this.#isPlaced[index] = 1
    this.#order.push(index)
  }
}
