/**
 * Decides linearizability of a list that transactions append to and read. Reads show the list's contents and their
 * order, so most transactions have a known place: the length of the list before them. The theorem of layers.ts decides
 * whether these places agree with real time. The cost is O(n log n), where n also counts the values that reads
 * returned.
 *
 * A transaction that reads nothing is placed by the values that it appended. If values repeat, the fitting transaction
 * that returns first is chosen, which may be wrong, so the decider declines if that choice gives no order. An append
 * that no read saw comes last if it returned, and is otherwise taken not to have happened.
 */
import type { Decision } from '../decision.ts'
import type { Scalar } from '../models/register.ts'
import type { Inversion } from './clusters.ts'
import { type Columns, columnsOf } from './history.ts'
import { Layers } from './layers.ts'
import { type ListOperations, type ListTransaction, listTransactionOf, sayList } from './list-transactions.ts'

export function decideListAppend(operations: ListOperations): Decision {
  const columns = columnsOf(operations)
  const transactions: ListTransaction[] = []
  for (let index = 0; index < operations.length; index++) {
    const transaction = listTransactionOf(operations, index)
    const isOver = columns.end[index] !== Number.POSITIVE_INFINITY
    if (!('type' in transaction)) transactions.push(transaction)
    // A crashed transaction that contradicts itself is taken not to have happened.
    else if (transaction.type === 'violation' && !isOver)
      transactions.push({ appended: [], start: undefined, seen: [] })
    else return transaction
  }
  return new ListPlaces(columns, transactions).decide()
}

class ListPlaces {
  readonly #columns: Columns
  readonly #transactions: readonly ListTransaction[]
  /** The longest known list, and the transaction that showed it. */
  #list: readonly Scalar[] = []
  #witness = -1
  /** For each transaction, the length of the list at the moment when it took effect. */
  readonly #places = new Map<number, number>()

  constructor(columns: Columns, transactions: readonly ListTransaction[]) {
    this.#columns = columns
    this.#transactions = transactions
  }

  decide(): Decision {
    const different = this.#readList()
    if (different !== undefined) return different
    const forced = this.#order()
    if ('early' in forced) return this.#inverted(forced)
    const found = this.#placeOthers()
    if (found !== 'once' && found !== 'repeated') return found
    const order = this.#order()
    if (!('early' in order)) return { type: 'linearizable', order }
    return found === 'once' ? this.#inverted(order) : REPEATED
  }

  #isOver(index: number): boolean {
    return this.#columns.end[index] !== Number.POSITIVE_INFINITY
  }

  /**
   * Derives from its reads how long the list was when each completed transaction took effect. Returns a violation
   * unless every list that they show is a prefix of the longest one.
   */
  #readList(): Decision | undefined {
    const lists: { readonly index: number; readonly list: readonly Scalar[] }[] = []
    for (const [index, { start, seen, appended }] of this.#transactions.entries()) {
      if (start === undefined || !this.#isOver(index)) continue
      this.#places.set(index, start)
      const list = appended.length === 0 ? seen : [...seen.slice(0, start), ...appended]
      lists.push({ index, list })
      if (list.length <= this.#list.length && this.#witness >= 0) continue
      this.#list = list
      this.#witness = index
    }
    const other = lists.find(({ list }) => list.some((value, i) => value !== this.#list[i]))
    if (other === undefined) return undefined
    const proof = `${sayList(other.index)} and ${sayList(this.#witness)} found different values in the same place`
    return { type: 'violation', operations: [other.index, this.#witness], proof }
  }

  /**
   * Orders the transactions by the length of the list when they took effect. At each length, the read-only transactions
   * come first, and then those that append.
   */
  #order(): readonly number[] | Inversion {
    const layers = new Layers(this.#columns, 2 * this.#list.length + 2)
    for (const [index, place] of this.#places)
      layers.put(index, 2 * place + ((this.#transactions[index] as ListTransaction).appended.length === 0 ? 0 : 1))
    return layers.order()
  }

  /**
   * Assigns a position in the list to each transaction that appended without reading, by matching its values against
   * the longest list that was read. Returns 'once' if no value repeats, so that there was no choice, and otherwise
   * 'repeated'. If no assignment is found, it returns a violation, or declines if values repeat.
   */
  #placeOthers(): 'once' | 'repeated' | Decision {
    const appenders = this.#appenders()
    const isOnce =
      new Set(this.#list).size === this.#list.length && [...appenders.values()].every(({ length }) => length < 2)
    const due = this.#dueTimes()
    /** Maps each position in the list to the transaction whose appends begin there. */
    const taken = new Map<number, number>()
    for (let place = 0; place < this.#list.length; ) {
      const same = appenders.get(this.#list[place] as Scalar) ?? []
      const index = this.#take(same, place, due[place] as number)
      if (index === undefined) return isOnce ? this.#unexplained(place, same) : REPEATED
      this.#places.set(index, place)
      taken.set(place, index)
      place += (this.#transactions[index] as ListTransaction).appended.length
    }
    for (const [index, place] of this.#places)
      if (place < this.#list.length && !taken.has(place)) return isOnce ? this.#unexplained(place, [index]) : REPEATED
    for (const index of [...appenders.values()].flat()) {
      const place = this.#places.get(index)
      if (place !== undefined) return this.#unexplained(place, [index, taken.get(place) ?? index])
      if (this.#isOver(index)) this.#places.set(index, this.#list.length)
    }
    return isOnce ? 'once' : 'repeated'
  }

  /** Groups the appending transactions by the first value that they appended, each group in order of return. */
  #appenders(): Map<Scalar, number[]> {
    const { end } = this.#columns
    const appenders = new Map<Scalar, number[]>()
    for (const [index, { appended }] of this.#transactions.entries()) {
      const [first] = appended
      if (first === undefined) continue
      const same = appenders.get(first)
      if (same === undefined) appenders.set(first, [index])
      else same.push(index)
    }
    for (const same of appenders.values()) same.sort((a, b) => (end[a] as number) - (end[b] as number))
    return appenders
  }

  /**
   * Returns for each position in the list the time by which its value must have been appended: the earliest return of a
   * transaction that found the value already there.
   */
  #dueTimes(): Float64Array {
    const due = new Float64Array(this.#list.length + 1).fill(Number.POSITIVE_INFINITY)
    for (const [index, place] of this.#places)
      if (place > 0) due[place - 1] = Math.min(due[place - 1] as number, this.#columns.end[index] as number)
    for (let place = due.length - 2; place >= 0; place--)
      due[place] = Math.min(due[place] as number, due[place + 1] as number)
    return due
  }

  /**
   * Picks the transaction that appended at this position: one that is known to be there, or else the first unplaced one
   * that fits and was called in time.
   */
  #take(same: number[], place: number, due: number): number | undefined {
    const known = same.findIndex((index) => this.#places.get(index) === place && this.#fits(index, place))
    const other = (index: number) =>
      !this.#places.has(index) && (this.#columns.call[index] as number) <= due && this.#fits(index, place)
    const at = known >= 0 ? known : same.findIndex(other)
    return at < 0 ? undefined : same.splice(at, 1)[0]
  }

  #fits(index: number, place: number): boolean {
    const { appended, start, seen } = this.#transactions[index] as ListTransaction
    if (start !== undefined && (start !== place || seen.some((value, i) => value !== this.#list[i]))) return false
    return appended.every((value, i) => this.#list[place + i] === value)
  }

  #unexplained(place: number, others: readonly number[]): Decision {
    const proof = `${sayList(this.#witness)} found values behind the first ${place} that no transaction can have appended there`
    return { type: 'violation', operations: [...new Set([this.#witness, ...others])], proof }
  }

  #inverted({ early, late }: Inversion): Decision {
    const proof = `by what was in the list, ${sayList(late)} comes before ${sayList(early)}, which had returned before it was called`
    return {
      type: 'violation',
      operations: [...new Set([late, early, this.#witness])].filter((index) => index >= 0),
      proof,
    }
  }
}

const REPEATED: Decision = { type: 'declined', reason: 'a value is appended twice, and several transactions fit' }
