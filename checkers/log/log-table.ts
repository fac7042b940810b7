/**
 * Combines what all operations report about one log: which value is at which offset, and which operation reported it.
 * Like the version orders of Jepsen's kafka workload (jepsen.tests.kafka), it is fed by acknowledgements and by polls.
 * The cost is O(n log n) for n sends and records polled.
 */
import { lowerBound } from '../../harness/core/lower-bound.ts'
import { UNREADABLE } from '../../harness/core/unreadable.ts'
import { type LogColumns, NO, NumberList, unset } from './log-columns.ts'
import type { LogValues } from './log-values.ts'

/** A claim that the value with this id is at an offset. `by` is the first operation that reported it. */
export type OffsetClaim = { readonly offset: number; readonly id: number; readonly by: number }

export class LogTable {
  readonly log: LogColumns
  readonly values: LogValues
  /** The offsets at which a value was reported, in ascending order. An index into this list is a rank. */
  readonly offsets: Float64Array
  /** Pairs of claims that put different values at the same offset, the earlier claim first. */
  readonly conflicts: (readonly [OffsetClaim, OffsetClaim])[] = []
  /** Pairs of claims that put the same value at different offsets, the earlier claim first. */
  readonly copies: (readonly [OffsetClaim, OffsetClaim])[] = []
  /** The distinct reports that a value is at an offset. Those from sends come before those from polls. */
  readonly #claims = { offset: new NumberList(), id: new NumberList(), by: new NumberList() }
  /** For each value, and for each known offset, the row of its first observation in `#claims`. */
  readonly #firstOf: Int32Array
  readonly #firstAt: Int32Array
  readonly #copied = new Set<string>()

  constructor(values: LogValues) {
    const { log, ofSend, ofRecord } = values
    const { sends, polls, records } = log
    this.log = log
    this.values = values
    this.#firstOf = unset(values.shownBy.length)
    // The offset of a record that was not committed says nothing: a new leader may have given it to another record.
    for (let send = 0; send < ofSend.length; send++)
      if (sends.offset.get(send) !== NO && log.isCommitted(send))
        this.#add(sends.offset.get(send), ofSend[send] as number, sends.by.get(send))
    for (let poll = 0, record = 0; poll < polls.by.length; poll++)
      for (; record < polls.end.get(poll); record++)
        this.#add(records.offset.get(record), ofRecord[record] as number, polls.by.get(poll))
    const claimed = this.#claims.offset
    this.offsets = distinct(claimed.view().toSorted())
    this.#firstAt = unset(this.offsets.length)
    for (let claim = 0, rank = 0; claim < claimed.length; claim++) {
      const offset = claimed.get(claim)
      rank = firstAtLeastNear(this.offsets, offset, rank)
      if (this.#firstAt[rank] === NO) this.#firstAt[rank] = claim
      else this.conflicts.push([this.at(rank), this.#claim(claim)])
    }
  }

  /** Returns the first observation of a value at one offset. `rank` is that offset's index in the sorted list of observed offsets. */
  at(rank: number): OffsetClaim {
    return this.#claim(this.#firstAt[rank] as number)
  }

  /** Returns the offset that the server gave to a committed send, or else the first that a poll showed its value at. */
  placeOf(send: number): number {
    const given = this.log.sends.offset.get(send)
    if (given !== NO && this.log.isCommitted(send)) return given
    const claim = this.#firstOf[this.values.ofSend[send] as number] as number
    return claim === NO ? NO : this.#claims.offset.get(claim)
  }

  #claim(row: number): OffsetClaim {
    const { offset, id, by } = this.#claims
    return { offset: offset.get(row), id: id.get(row), by: by.get(row) }
  }

  #add(offset: number, id: number, by: number): void {
    const claims = this.#claims
    const first = this.#firstOf[id] as number
    if (first === NO) this.#firstOf[id] = claims.id.length
    else if (claims.offset.get(first) === offset || this.#copied.has(`${offset} ${id}`)) return
    else {
      this.#copied.add(`${offset} ${id}`)
      // Two corrupt records need not be copies of one.
      if (this.values.value(id) !== UNREADABLE) this.copies.push([this.#claim(first), { offset, id, by }])
    }
    claims.offset.push(offset)
    claims.id.push(id)
    claims.by.push(by)
  }
}

/** Returns each number once, and overwrites the given list. */
function distinct(ascending: Int32Array | Float64Array): Float64Array {
  let length = Math.min(1, ascending.length)
  for (let i = 1; i < ascending.length; i++)
    if (ascending[i] !== ascending[length - 1]) ascending[length++] = ascending[i] as number
  return new Float64Array(ascending.subarray(0, length))
}

/** Finds the index of the first number that is at least `least`. It is fastest if that index is at or just after `near`. */
export function firstAtLeastNear(ascending: Float64Array, least: number, near: number): number {
  const end = Math.min(near + NEAR, ascending.length)
  if (near === 0 || (ascending[near - 1] as number) < least)
    for (let at = near; at < end; at++) if ((ascending[at] as number) >= least) return at
  return lowerBound(ascending, least)
}

const NEAR = 16
