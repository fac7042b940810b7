/**
 * Finds violations of any queue, stack or bag by counting how often each value was put in and taken out. By the time
 * that a take (dequeue or pop) of a value returns, the value must have been put in as often as it was taken. An "empty"
 * answer needs a moment at which no more was definitely put in than can have been taken out. Takes of unknown answer
 * can have taken any value, but only the copies that other takes did not definitely remove. The cost is O(n log n).
 */
import type { Decision } from '../decision.ts'
import { Lists } from '../lists.ts'
import {
  type HeldObject,
  type HeldOperations,
  type HeldValues,
  heldValuesOf,
  sayHeld,
  violation,
} from './held-values.ts'
import type { Columns } from './history.ts'
import { NO_NUMBER, Numbering } from './numbering.ts'
import { type Ranks, ranksOf } from './ranks.ts'

/**
 * Counts how often each value was put in and taken out, and returns a violation if the counts are impossible. Returns
 * undefined if they are possible or the values cannot be compared.
 */
export function miscounted(operations: HeldOperations, columns: Columns, object: HeldObject): Decision | undefined {
  const isFit = operations.every(({ input }) => input.f !== object.put || object.isValue(input.value))
  return isFit ? new HeldCounts(operations, columns, object).problem() : undefined
}

/**
 * Matches each value's enqueue or push with its dequeue or pop, or returns a violation. If matching is impossible, as
 * when a value is inserted twice, this looks for a value that was removed more often than inserted, or an impossible
 * "empty" answer. If it finds neither, it declines the history.
 */
export function countedValuesOf(
  operations: HeldOperations,
  columns: Columns,
  object: HeldObject,
): HeldValues | Decision {
  const held = heldValuesOf(operations, columns, object)
  return 'type' in held && held.type === 'declined' ? (miscounted(operations, columns, object) ?? held) : held
}

/**
 * A value that is in the queue or stack during an "empty" answer. `surplus` gives the number of its copies that are
 * definitely present between each two events of that operation. `sum` totals these numbers, so that a proof can prefer
 * the values that are present longest.
 */
type Held = { readonly value: number; readonly surplus: Int32Array; readonly sum: number }

/**
 * This large number replaces a value's count of present copies if one of them must stay for a later dequeue or pop that
 * returned it. Dequeues or pops of unknown answer then cannot have emptied the object, however many there are.
 */
const MANY = 1 << 20

const EMPTY = -2
const UNKNOWN = -3

class HeldCounts {
  readonly #operations: HeldOperations
  readonly #object: HeldObject
  readonly #ranks: Ranks
  /**
   * For each operation, the id of the value that it inserts or removes. A dequeue or pop has EMPTY if it found nothing,
   * and UNKNOWN if its answer is unknown.
   */
  readonly #valueOf: Int32Array
  /** For each value, its operations in order of call. */
  readonly #byValue: Lists
  /** For each value, how often it was put in, minus how often a completed dequeue or pop returned it. */
  readonly #spare: Int32Array
  #stranger = -1

  constructor(operations: HeldOperations, columns: Columns, object: HeldObject) {
    this.#operations = operations
    this.#object = object
    this.#ranks = ranksOf(columns)
    this.#valueOf = new Int32Array(operations.length)
    this.#byValue = new Lists(operations.length, operations.length)
    this.#spare = new Int32Array(operations.length)
    const numbers = new Numbering(operations.length)
    let size = 0
    for (let index = 0; index < operations.length; index++) {
      if (!this.#isPut(index)) continue
      const { value } = (operations[index] as HeldOperations[number]).input
      if (numbers.get(value) === NO_NUMBER) numbers.set(value, size++)
    }
    for (const index of columns.byCall) {
      const { input, output } = operations[index] as HeldOperations[number]
      const isPut = this.#isPut(index)
      const isOver = columns.end[index] !== Number.POSITIVE_INFINITY
      const value =
        !isPut && output === undefined
          ? UNKNOWN
          : !isPut && output === null
            ? EMPTY
            : numbers.get(isPut ? input.value : output)
      this.#valueOf[index] = value
      if (value === NO_NUMBER && isOver) this.#stranger = index
      if (value < 0) continue
      this.#byValue.add(value, index)
      if (isPut) this.#spare[value] = (this.#spare[value] as number) + 1
      else if (isOver) this.#spare[value] = (this.#spare[value] as number) - 1
    }
  }

  problem(): Decision | undefined {
    const { call, end, events } = this.#ranks
    if (this.#stranger >= 0) return violation([this.#stranger], `${this.#say(this.#stranger)}, which nobody put in`)
    /**
     * For each event, the index of its operation plus 1. The entry is positive for a call and negative for a return.
     */
    const at = new Int32Array(events)
    for (let index = 0; index < call.length; index++) {
      at[call[index] as number] = index + 1
      if ((end[index] as number) < events) at[end[index] as number] = -index - 1
    }
    const size = this.#spare.length
    const [putCalls, putReturns, takeCalls, takeReturns] = [0, 1, 2, 3].map(() => new Int32Array(size)) as [
      Int32Array,
      Int32Array,
      Int32Array,
      Int32Array,
    ]
    let [unknown, held, excess, lastFree] = [0, 0, 0, -1]
    const change = (counts: Int32Array, value: number) => {
      const [before, spare] = [
        (putReturns[value] as number) - (takeCalls[value] as number),
        Math.max(0, this.#spare[value] as number),
      ]
      counts[value] = (counts[value] as number) + 1
      const after = (putReturns[value] as number) - (takeCalls[value] as number)
      held += Math.max(0, after) - Math.max(0, before)
      excess += Number(after > spare) - Number(before > spare)
    }
    for (let event = 0; event < events; event++) {
      const isCall = (at[event] as number) > 0
      const index = Math.abs(at[event] as number) - 1
      const value = this.#valueOf[index] as number
      if (value >= 0) {
        if (this.#isPut(index)) change(isCall ? putCalls : putReturns, value)
        else change(isCall ? takeCalls : takeReturns, value)
        if ((takeReturns[value] as number) > (putCalls[value] as number)) return this.#tooOften(index, event)
      } else if (value === UNKNOWN && isCall) unknown++
      else if (value === EMPTY && !isCall && lastFree < (call[index] as number)) return this.#notEmpty(index)
      if (excess === 0 && held <= unknown) lastFree = event
    }
    return undefined
  }

  /** Reports a value that has been taken once more than it can have been put in by this event. */
  #tooOften(take: number, event: number): Decision {
    const { call, end } = this.#ranks
    const value = this.#valueOf[take] as number
    const those: number[] = []
    for (let index = this.#byValue.first(value); index >= 0; index = this.#byValue.after(index))
      if (this.#isPut(index) ? (call[index] as number) <= event : (end[index] as number) <= event) those.push(index)
    const taken = those.filter((index) => !this.#isPut(index)).length
    return violation(
      those,
      `${this.#say(take)}: the value had come out ${times(taken)} by then, and had been put in ${times(taken - 1)} at most`,
    )
  }

  /**
   * Reports an impossible "empty" answer. It names a minimal set of values that were definitely present, and the
   * dequeues or pops of unknown answer that could have removed them.
   */
  #notEmpty(empty: number): Decision {
    const { call, end } = this.#ranks
    const [from, until] = [call[empty] as number, end[empty] as number]
    const unknown: number[] = []
    for (let index = 0; index < call.length; index++)
      if (this.#valueOf[index] === UNKNOWN && (call[index] as number) < until) unknown.push(index)
    /**
     * For each moment of the dequeue or pop that answered "empty", how many more present values the proof must name. It
     * needs one more than the dequeues or pops of unknown answer can have removed by then.
     */
    const lacking = new Int32Array(until - from)
    for (let gap = from; gap < until; gap++)
      lacking[gap - from] = unknown.filter((index) => (call[index] as number) <= gap).length + 1
    const held = this.#heldValues(from, until).sort((a, b) => b.sum - a.sum)
    for (const { surplus } of held)
      for (const [gap, count] of surplus.entries()) lacking[gap] = (lacking[gap] as number) - count
    for (let place = held.length - 1; place >= 0; place--) {
      const { surplus } = held[place] as Held
      if (surplus.some((count, gap) => count > 0 && (lacking[gap] as number) + count > 0)) continue
      for (const [gap, count] of surplus.entries()) lacking[gap] = (lacking[gap] as number) + count
      held.splice(place, 1)
    }
    const those = held.flatMap(({ value }) => this.#operationsOn(value))
    const names = held.map(({ value }) => this.#say(this.#byValue.first(value))).join(', ')
    const why =
      unknown.length === 0
        ? 'one of these was there'
        : `more of these were there than the ${unknown.length} dequeues of unknown outcome can have taken`
    return violation(
      [...those, ...unknown, empty],
      `${this.#say(empty)} found nothing, but at every moment of it ${why}: ${names}`,
    )
  }

  /**
   * Returns the values that are definitely present at some time from event `from` to event `until`, each with its
   * number of copies after every event. That number is MANY if a copy must stay for a later dequeue or pop that
   * returned it.
   */
  #heldValues(from: number, until: number): Held[] {
    const { call, end } = this.#ranks
    const held: Held[] = []
    for (let value = 0; this.#byValue.first(value) >= 0; value++) {
      const surplus = new Int32Array(until - from)
      for (const index of this.#operationsOn(value)) {
        const isPut = this.#isPut(index)
        const since = isPut ? (end[index] as number) : (call[index] as number)
        for (let gap = Math.max(since, from); gap < until; gap++)
          surplus[gap - from] = (surplus[gap - from] as number) + (isPut ? 1 : -1)
      }
      const spare = Math.max(0, this.#spare[value] as number)
      const counted = surplus.map((count) => (count > spare ? MANY : Math.max(0, count)))
      const sum = counted.reduce((all, count) => all + count, 0)
      if (sum > 0) held.push({ value, surplus: counted, sum })
    }
    return held
  }

  #operationsOn(value: number): readonly number[] {
    const those: number[] = []
    for (let index = this.#byValue.first(value); index >= 0; index = this.#byValue.after(index)) those.push(index)
    return those
  }

  #isPut(index: number): boolean {
    return this.#operations[index]?.input.f === this.#object.put
  }

  #say(index: number): string {
    return sayHeld(this.#operations, index)
  }
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`
}
