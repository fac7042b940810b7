/**
 * Orders operations that the answers (offsets, fences, values read) have already sorted into layers. Each operation
 * spans the layers from `lo` to `hi`, and must come before every operation whose `lo` is above its `hi`. Most are in
 * one layer, and some are bounded on one side or not at all. Within one layer any order will do. The cost is O(n log
 * n).
 *
 * **An order exists iff no two operations are in opposite orders in layers and in time.** Proof: let an operation's
 * moment be the latest among its own call and the calls of all that must precede it by layers. If no pair is bad, this
 * moment is within its interval, so the order of moments respects real time. If hi(x) < lo(y), the moment of x is no
 * later than that of y, since whatever precedes x also precedes y. Equal moments are put in order of `hi`. (Both orders
 * are interval orders, and so free of 2+2: P. Fishburn, "Intransitive indifference with unequal indifference
 * intervals", J. Math. Psychology 1970. A cycle of two such orders always shortens to two.)
 */
import { Lists } from '../lists.ts'
import { sortedBy } from '../nearly-sorted.ts'
import type { Inversion } from './clusters.ts'
import type { Columns } from './history.ts'
import { Order } from './order.ts'

const LEFT_OUT = -1

export class Layers {
  readonly #columns: Columns
  readonly #count: number
  readonly #lo: Int32Array
  readonly #hi: Int32Array
  #size = 0

  /**
   * Creates `count` layers, numbered from 0. A layer is a group of operations that must all precede those of higher
   * layers.
   */
  constructor(columns: Columns, count: number) {
    this.#columns = columns
    this.#count = count
    this.#lo = new Int32Array(columns.call.length).fill(LEFT_OUT)
    this.#hi = new Int32Array(columns.call.length)
  }

  /**
   * Requires an operation to follow all operations confined to layers below `lo`, and to precede all those confined to
   * layers above `hi`. Layers are numbered groups of operations, such as one for each fencing token. An operation that
   * is never assigned is left out of the order.
   */
  put(operation: number, lo: number, hi = lo): void {
    this.#lo[operation] = lo
    this.#hi[operation] = hi
    this.#size++
  }

  /**
   * Requires an operation to follow all operations of the groups (layers) numbered below `lo`, and sets no upper bound.
   * By default it may come anywhere in the order.
   */
  putFrom(operation: number, lo = 0): void {
    this.put(operation, lo, this.#count)
  }

  /**
   * Returns an order that respects real time and puts lower-numbered groups of operations (layers) before higher ones.
   * If there is none, it returns a pair in which the operation of the higher layer returned before the other was
   * called. Within a layer it prefers the order of call.
   */
  order(): readonly number[] | Inversion {
    const { call, end, byCall } = this.#columns
    const latest = this.#latestBelow()
    const moments = new Float64Array(call.length)
    /**
     * `single` lists for each layer (numbered group of operations) those that must be in exactly that layer. `wide`
     * lists those that may be in any of several. Both are in order of call.
     */
    const single = new Lists(this.#count + 1, call.length)
    const wide: number[] = []
    for (let i = 0; i < byCall.length; i++) {
      const operation = byCall[i] as number
      const lo = this.#lo[operation] as number
      if (lo === LEFT_OUT) continue
      const late = latest[lo] as number
      const since = late < 0 ? Number.NEGATIVE_INFINITY : (call[late] as number)
      if ((end[operation] as number) < since) return { early: operation, late }
      moments[operation] = Math.max(call[operation] as number, since)
      if (this.#hi[operation] === lo) single.add(lo, operation)
      else wide.push(operation)
    }
    return this.#merged(single, wide, moments)
  }

  /**
   * Builds the final order by merging two lists by `moments`, the earliest time at which each operation can take
   * effect. `single` holds the operations that belong to exactly one layer (numbered group), which are sorted already
   * when read layer by layer. `wide` holds those that may be in any of several layers.
   */
  #merged(single: Lists, wide: readonly number[], moments: Float64Array): readonly number[] {
    const { call } = this.#columns
    const byHi = (a: number, b: number) =>
      (this.#hi[a] as number) - (this.#hi[b] as number) || (call[a] as number) - (call[b] as number)
    const own = new Float64Array(wide.length)
    for (let i = 0; i < own.length; i++) own[i] = moments[wide[i] as number] as number
    const byMoment = sortedBy(own, (a, b) => byHi(wide[a] as number, wide[b] as number))
    const order = new Order(this.#size)
    let next = 0
    const pushWideBefore = (operation: number) => {
      for (; next < byMoment.length; next++) {
        const other = wide[byMoment[next] as number] as number
        const difference = (moments[other] as number) - (moments[operation] as number)
        if (difference > 0 || (difference === 0 && byHi(other, operation) >= 0)) return
        order.push(other)
      }
    }
    for (let layer = 0; layer <= this.#count; layer++) {
      for (let operation = single.first(layer); operation >= 0; operation = single.after(operation)) {
        pushWideBefore(operation)
        order.push(operation)
      }
    }
    for (; next < byMoment.length; next++) order.push(wide[byMoment[next] as number] as number)
    return order.list()
  }

  /**
   * Returns for each layer (numbered group of operations) the last-called operation of all lower layers, or -1 if there
   * is none. Nothing in the layer can take effect before that call.
   */
  #latestBelow(): Int32Array {
    const { call } = this.#columns
    const latest = new Int32Array(this.#count + 1).fill(-1)
    const offer = (layer: number, operation: number) => {
      const best = latest[layer] as number
      if (best < 0 || (call[operation] as number) > (call[best] as number)) latest[layer] = operation
    }
    for (let operation = 0; operation < call.length; operation++)
      if (this.#lo[operation] !== LEFT_OUT && (this.#hi[operation] as number) < this.#count)
        offer((this.#hi[operation] as number) + 1, operation)
    for (let layer = 1; layer <= this.#count; layer++)
      if ((latest[layer - 1] as number) >= 0) offer(layer, latest[layer - 1] as number)
    return latest
  }
}
