/**
 * Assigns crashed dequeues to the values that no dequeue definitely took. A dequeue of unknown answer may have taken
 * any one of them at any time after its call, or nothing. A crashed dequeue of known answer took its own value or
 * nothing. A value must be out by the time that a value enqueued after it came out, or that the queue was empty.
 * **With the values in order of the returns of their enqueues, these deadlines only grow. So each value in turn gets
 * the first-called unused dequeue of unknown answer**, unless its own dequeue was called in time. (By an exchange
 * argument: a dequeue that can take a later value in time can take an earlier one, if it was called by that one's
 * deadline.)
 */
import type { Columns } from './history.ts'
import { dequeueBy, type QueueValues } from './queue-values.ts'

/** `gone` values are out of the queue, and `used` dequeues of unknown answer were needed to remove them. */
type Reached = { readonly gone: number; readonly used: number }

export class QueueTakers {
  readonly #values: QueueValues
  readonly #columns: Columns
  /** The dequeues of unknown answer, in order of call. */
  readonly #unknown: readonly number[]
  /** For each value, its deadline: the time by which a value that was enqueued after it had been dequeued. */
  readonly #due: Float64Array
  /** The values that no dequeue definitely took, in order of the returns of their enqueues. */
  readonly open: readonly number[]
  /**
   * The values that were assigned to dequeues of unknown answer. For the last of them there may have been no dequeue
   * left.
   */
  readonly #taken: number[] = []

  constructor(values: QueueValues, columns: Columns, unknown: readonly number[], due: Float64Array) {
    this.#values = values
    this.#columns = columns
    this.#unknown = unknown
    this.#due = due
    const open: number[] = []
    for (let i = 0; i < values.byEnqueueTo.length; i++) {
      const value = values.byEnqueueTo[i] as number
      if (values.dequeueTo[value] === Number.POSITIVE_INFINITY) open.push(value)
    }
    this.open = open
  }

  /** The call times of the dequeues of unknown answer. */
  get calls(): readonly number[] {
    return this.#unknown.map((dequeue) => this.#columns.call[dequeue] as number)
  }

  /**
   * Returns true if the choice of the queue's empty moments matters. That is so if a value may be taken either by its
   * own crashed dequeue or by one of unknown answer.
   */
  isChoice(empties: readonly number[]): boolean {
    if (this.#unknown.length === 0 || empties.length === 0) return false
    return this.open.some((value) => this.#values.dequeueFrom[value] !== Number.POSITIVE_INFINITY)
  }

  /**
   * Given the counts at one moment when the queue was empty, returns how many values must be gone and how many dequeues
   * of unknown answer must be used to empty it again at `moment`. Returns undefined if there are too few such dequeues.
   */
  reach({ gone, used }: Reached, moment: number): Reached | undefined {
    let place = gone
    let taken = used
    for (; place < this.open.length; place++) {
      const value = this.open[place] as number
      if (!((this.#values.enqueueTo[value] as number) < moment)) break
      const due = Math.min(this.#due[value] as number, moment)
      if (due === Number.POSITIVE_INFINITY) break
      if ((this.#values.dequeueFrom[value] as number) <= due) continue
      const by = this.#unknown[taken++]
      if (by === undefined || (this.#columns.call[by] as number) > due) return undefined
    }
    return { gone: place, used: taken }
  }

  /**
   * Assigns dequeues to the untaken values so that the queue can be empty at the given ascending moments. Returns
   * undefined on success. Otherwise it returns the values that cannot all be out in time, the one with the latest
   * deadline last.
   */
  assign(moments: readonly number[]): readonly number[] | undefined {
    const { enqueueTo, dequeueFrom, dequeue } = this.#values
    let next = 0
    for (const value of this.open) {
      while (next < moments.length && (moments[next] as number) <= (enqueueTo[value] as number)) next++
      const due = Math.min(this.#due[value] as number, moments[next] ?? Number.POSITIVE_INFINITY)
      if ((dequeue[value] as number) >= 0 && (dequeueFrom[value] as number) <= due) continue
      const by = this.#unknown[this.#taken.length]
      this.#taken.push(value)
      if (by === undefined || (this.#columns.call[by] as number) > due)
        return due === Number.POSITIVE_INFINITY ? undefined : this.#taken
      dequeueBy(this.#values, value, by, this.#columns)
    }
    return undefined
  }

  /**
   * Returns the other values that dequeues of unknown answer had to take before the given ones. Call it only after
   * `assign`.
   */
  before(values: readonly number[]): readonly number[] {
    const last = this.#taken.findLastIndex((value) => values.includes(value))
    return this.#taken.slice(0, Math.max(last, 0)).filter((value) => !values.includes(value))
  }
}
