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

/**
 * Of the values that no completed dequeue returned, the first `gone` have left the queue. That needed `used` crashed
 * dequeues of unknown answer.
 */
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
   * The values that crashed dequeues of unknown answer are assumed to have removed, in order. If those dequeues ran
   * out, the last entry is the value for which none was left.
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
   * Returns true if it matters at which moment of an "empty" answer the queue is assumed empty. That needs such an
   * answer, and a value that either a crashed dequeue known to name it or one of unknown answer may have removed.
   */
  isChoice(empties: readonly number[]): boolean {
    if (this.#unknown.length === 0 || empties.length === 0) return false
    return this.open.some((value) => this.#values.dequeueFrom[value] !== Number.POSITIVE_INFINITY)
  }

  /**
   * Computes what it takes for the queue to be empty at `moment`, given the same counts for an earlier empty moment:
   * how many values crashed dequeues have removed in total (`gone`), and how many of those dequeues have an unknown
   * answer (`used`). Returns undefined if too few of them were called in time.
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
   * Returns the values that were assigned to dequeues of unknown answer before the last of `values` was, and so used up
   * those dequeues. `values` themselves are left out. Call it only after `assign`.
   */
  before(values: readonly number[]): readonly number[] {
    const last = this.#taken.findLastIndex((value) => values.includes(value))
    return this.#taken.slice(0, Math.max(last, 0)).filter((value) => !values.includes(value))
  }
}
