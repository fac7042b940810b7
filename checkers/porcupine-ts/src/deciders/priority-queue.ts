/**
 * Decides linearizability of a max-priority queue in which every number is enqueued at most once, and a dequeue may
 * answer "empty". It follows Bouajjani, Enea & Wang, "Checking linearizability of concurrent priority queues" (CONCUR
 * 2017), and Lee & Mathur, "Efficient decrease-and-conquer linearizability monitoring" (2024).
 *
 * A value is *definitely in* from the return of its enqueue to the call of its dequeue, or to the end. **The history is
 * linearizable iff every dequeue has a moment at which no greater value is definitely in, and every empty answer has
 * one at which no value is.** Proof: let each dequeue take the first such moment, and each enqueue be as late as it
 * can. Suppose that a greater value is in the queue at the dequeue of v, though not definitely. Then its own dequeue
 * has been called, and nothing still greater is definitely in at v's moment. So that moment suited its dequeue too, and
 * it is out already. The same holds for empty answers. So the values are examined one by one, from the greatest down,
 * in O(n log n).
 *
 * A crashed dequeue of known answer is kept if it has such a moment, since that only makes room for smaller values.
 * Dequeues of unknown answer do not matter if the history is linearizable without them. Nor do they matter if it is
 * illegal even when all undequeued values vanish at the first of their calls. Otherwise counting may find a violation,
 * or guessing a legal order. The decider declines if neither does, and if a number is enqueued twice and counting finds
 * no violation.
 */
import type { Decision } from '../decision.ts'
import { sortedBy } from '../nearly-sorted.ts'
import { fewestCover } from './cover.ts'
import { GapLists } from './gap-lists.ts'
import { guessTakes } from './guessed-takes.ts'
import { countedValuesOf, miscounted } from './held-counts.ts'
import { type HeldOperations, type HeldValues, sayHeld, violation } from './held-values.ts'
import { columnsOf } from './history.ts'
import { PriorityPlaces, type Stuck } from './priority-places.ts'
import { type Ranks, ranksOf } from './ranks.ts'

const OBJECT = { put: 'enqueue', isValue: (value: unknown) => typeof value === 'number' && !Number.isNaN(value) }

export function decidePriorityQueue(operations: HeldOperations): Decision {
  const columns = columnsOf(operations)
  const held = countedValuesOf(operations, columns, OBJECT)
  if ('type' in held) return held
  const ranks = ranksOf(columns)
  const decision = new PriorityDecider(operations, held, ranks).decide()
  if (decision.type !== 'declined') return decision
  const found =
    miscounted(operations, columns, OBJECT) ??
    guessTakes(held, ranks, (guessed) => new PriorityDecider(operations, guessed, ranks).decideAsKnown())
  return found ?? decision
}

class PriorityDecider {
  readonly #operations: HeldOperations
  readonly #held: HeldValues
  readonly #ranks: Ranks
  readonly #places: PriorityPlaces

  constructor(operations: HeldOperations, held: HeldValues, ranks: Ranks) {
    this.#operations = operations
    this.#held = held
    this.#ranks = ranks
    this.#places = new PriorityPlaces(operations, held, ranks)
  }

  decide(): Decision {
    const { unknown } = this.#held
    const decision = this.decideAsKnown()
    if (decision.type === 'linearizable' || unknown.length === 0) return decision
    const still = this.#places.place(this.#ranks.call[unknown[0] as number] as number)
    if (still !== undefined) return this.#proof(still)
    return { type: 'declined', reason: 'a dequeue of unknown answer, and values that it may have taken' }
  }

  /**
   * Decides linearizability on the assumption that dequeues of unknown answer removed nothing, unless the caller has
   * already guessed a value for them.
   */
  decideAsKnown(): Decision {
    const stuck = this.#places.place(this.#ranks.events)
    return stuck === undefined ? { type: 'linearizable', order: this.#order() } : this.#proof(stuck)
  }

  /**
   * Builds the legal order. Between two consecutive events come first the dequeues (greatest first), then values that
   * are enqueued and dequeued at once, then "empty" answers, then an enqueue.
   */
  #order(): readonly number[] {
    const { put, take, from, takenAt, emptyAt } = this.#places
    const lists = new GapLists(this.#ranks.events, this.#operations.length)
    const isThrough = (value: number) =>
      (takenAt[value] as number) >= 0 && (takenAt[value] as number) < (from[value] as number)
    for (let value = 0; value < put.length; value++)
      if (!isThrough(value)) lists.putFirst((from[value] as number) - 1, put[value] as number)
    for (const [place, empty] of this.#held.empties.entries()) lists.putFirst(emptyAt[place] as number, empty)
    for (let value = 0; value < put.length; value++) {
      if (!isThrough(value)) continue
      lists.putFirst(takenAt[value] as number, take[value] as number)
      lists.putFirst(takenAt[value] as number, put[value] as number)
    }
    for (let value = put.length - 1; value >= 0; value--)
      if ((takenAt[value] as number) >= (from[value] as number))
        lists.putFirst(takenAt[value] as number, take[value] as number)
    return lists.order()
  }

  #proof({ operation, from, to, greater }: Stuck): Decision {
    const { put, takenAt } = this.#places
    const { unknown, numberOf } = this.#held
    const cover = this.#cover(greater, from, to)
    const all = this.#withReasons(cover)
    const { output } = this.#operations[operation] as HeldOperations[number]
    const own = put.indexOf(this.#held.put[numberOf.get(output)] ?? -1)
    const isOpen = all.some((value) => takenAt[value] === -1)
    const said = cover.map((value) => sayHeld(this.#operations, put[value] as number)).join(', ')
    const operations = [...(own < 0 ? [] : [own]), ...all].flatMap((value) => this.#operationsOf(value))
    return violation(
      [...operations, operation, ...(isOpen ? unknown.slice(0, 1) : [])],
      `at every moment of ${sayHeld(this.#operations, operation)} ${output === null ? 'one of these' : 'a greater value'} was in the queue: ${said}`,
    )
  }

  /**
   * Returns a smallest set of values of which one is definitely in the priority queue at every time from `from` to
   * `to`. Only the first `greater` values, in descending order, are considered.
   */
  #cover(greater: number, from: number, to: number): readonly number[] {
    const starts = Float64Array.from(this.#places.from.subarray(0, greater))
    return fewestCover(this.#places, sortedBy(starts), from, to) ?? []
  }

  /**
   * Completes the list of values that a proof names. If a value's crashed dequeue cannot have taken effect because a
   * greater value was always in the queue, those greater values are added.
   */
  #withReasons(values: readonly number[]): readonly number[] {
    const { take, takenAt } = this.#places
    const all = [...values]
    for (const value of all) {
      const by = take[value] as number
      if (by < 0 || takenAt[value] !== -1) continue
      const { call, events } = this.#ranks
      for (const reason of this.#cover(value, call[by] as number, events - 1))
        if (!all.includes(reason)) all.push(reason)
    }
    return all
  }

  #operationsOf(value: number): readonly number[] {
    const { put, take } = this.#places
    return [put[value] as number, take[value] as number]
  }
}
