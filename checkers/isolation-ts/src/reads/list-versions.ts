/**
 * Derives the version order of one list. Every read must be a prefix of the longest read, which therefore gives the
 * order of the writers (Kingsbury and Alvaro, "Elle", VLDB 2020).
 */
import type { Scalar } from '../history.ts'
import { NO_WRITE, type Writes } from '../indexed/writes.ts'
import { type Problem, type Read, type ReadPlace, readOf } from './read.ts'

type Accept = (write: number, value: Scalar) => Problem | undefined

export class ListVersions {
  /** The transactions whose appends some read shows, in the order of the list. */
  readonly writers: number[] = []
  #longest: readonly Scalar[] = []
  #longestAt: ReadPlace | undefined
  /**
   * For each element of the longest list read, the number of distinct transactions that appended it or an earlier
   * element. The number is negated if the element is not its transaction's last append to the list, because a read must
   * not end there.
   */
  readonly #counts: number[] = []
  /**
   * The append that added the last element of the longest list read so far, if its transaction has more appends to this
   * list. Otherwise it is NO_WRITE.
   */
  #unfinished = NO_WRITE
  readonly #writes: Writes
  readonly #accept: Accept

  /**
   * `accept` validates each newly seen element of the list and the write that appended it. It returns a problem, such
   * as a duplicate or an aborted writer, or undefined.
   */
  constructor(writes: Writes, accept: Accept) {
    this.#writes = writes
    this.#accept = accept
  }

  /**
   * Records a read of the list. Returns the transactions whose appends it saw, or the anomaly that it shows. `own`
   * holds what the reader has appended so far.
   */
  read(place: ReadPlace, list: readonly Scalar[], own: readonly Scalar[]): Read | Problem {
    const length = list.length - own.length
    if (own.some((value, at) => list[length + at] !== value)) return { name: 'internal' }
    const problem = this.#compare(list) ?? this.#extend(place, list)
    if (problem !== undefined) return problem
    if (length === 0) return readOf(place, this.writers, 0)
    const count = this.#counts[length - 1] as number
    const other = this.writers[Math.abs(count) - 1] as number
    if (other === place.txn) return { name: 'internal' }
    return count < 0 ? { name: 'G1b', other } : readOf(place, this.writers, count)
  }

  #compare(list: readonly Scalar[]): Problem | undefined {
    const longest = this.#longest
    for (let at = Math.min(list.length, longest.length) - 1; at >= 0; at--) {
      if (list[at] === longest[at]) continue
      const { txn, op } = this.#longestAt as ReadPlace
      return { name: 'incompatible-order', other: txn, otherOp: op }
    }
    return undefined
  }

  #extend(place: ReadPlace, list: readonly Scalar[]): Problem | undefined {
    if (list.length <= this.#longest.length) return undefined
    const writes = this.#writes
    for (let at = this.#longest.length; at < list.length; at++) {
      const value = list[at] as Scalar
      const write = writes.find(place.key.id, value)
      if (write === NO_WRITE) return { name: 'garbage-read', value }
      const problem = this.#accept(write, value)
      if (problem !== undefined) return problem
      const isFirst = this.#unfinished === NO_WRITE
      if (writes.previous[write] !== this.#unfinished)
        return { name: 'G1b', other: writes.txn(isFirst ? write : this.#unfinished) }
      if (isFirst) this.writers.push(writes.txn(write))
      this.#unfinished = writes.isLast(write) ? NO_WRITE : write
      this.#counts.push(writes.isLast(write) ? this.writers.length : -this.writers.length)
    }
    this.#longest = list
    this.#longestAt = place
    return undefined
  }
}
