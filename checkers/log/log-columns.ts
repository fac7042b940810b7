/**
 * Holds the sends and polls of one log as columns of numbers. With an object for each, a million records take a gigabyte,
 * and the garbage collector takes longer than all the rules. A send, poll or record is named by its row, and an
 * operation by the index of its invocation.
 */
import { clientOf, type Windows } from '../../harness/core/windows.ts'
import type { LogHistory } from './log-history.ts'

/** This stands for a missing offset, row or operation. */
export const NO = -1

/** The states of a send. It is RECOVERED if its outcome is unknown, but its transaction is known to have committed. */
export const [OK, FAIL, INFO, RECOVERED] = [0, 1, 2, 3]
export const STATE_OF = { ok: OK, fail: FAIL, info: INFO } as const

/**
 * A list of numbers that takes four bytes for each, until one of them needs eight. Size matters twice, because V8 collects
 * its whole heap, with the history in it, for every 64 MB of typed arrays.
 */
export class NumberList {
  length = 0
  /** A history may have thousands of short logs, so a column begins small. */
  #numbers: Int32Array<ArrayBuffer> | Float64Array<ArrayBuffer> = new Int32Array(16)
  #isWide = false

  get(row: number): number {
    return this.#numbers[row] as number
  }

  set(row: number, number: number): void {
    if ((number | 0) !== number && !this.#isWide) {
      this.#numbers = new Float64Array(this.#numbers)
      this.#isWide = true
    }
    this.#numbers[row] = number
  }

  push(number: number): void {
    if (this.length === this.#numbers.length) this.#grow()
    this.set(this.length++, number)
  }

  /** Returns the column's numbers without copying them. The result is valid until the column changes. */
  view(): Int32Array | Float64Array {
    return this.#numbers.subarray(0, this.length)
  }

  /** `transfer` frees the old buffer at once. */
  #grow(): void {
    const { buffer } = this.#numbers
    const grown = buffer.transfer(8 * Math.ceil((1.5 * buffer.byteLength) / 8))
    this.#numbers = this.#isWide ? new Float64Array(grown) : new Int32Array(grown)
  }
}

export const unset = (length: number) => new Int32Array(length).fill(NO)

/** The sends and polls of one log, in order of invocation. Each column `by` holds the operation that they belong to. */
export class LogColumns {
  /** `offset` is the one that the server gave. The sends of one `producer` must keep their order. */
  readonly sends = {
    value: new NumberList(),
    offset: new NumberList(),
    by: new NumberList(),
    producer: new NumberList(),
    state: new NumberList(),
  }
  /**
   * A poll claims to return every record from the offset `from` up to, but not including, `next`. `after` is the
   * operation that left the client at `from`, and `end` is the row after the poll's last record.
   */
  readonly polls = {
    by: new NumberList(),
    completion: new NumberList(),
    from: new NumberList(),
    next: new NumberList(),
    after: new NumberList(),
    end: new NumberList(),
  }
  readonly records = { offset: new NumberList(), value: new NumberList() }

  addSend(value: number, offset: number, by: number, producer: number, state: number): void {
    const { sends } = this
    sends.value.push(value)
    sends.offset.push(offset)
    sends.by.push(by)
    sends.producer.push(producer)
    sends.state.push(state)
  }

  addRecord(offset: number, value: number): void {
    this.records.offset.push(offset)
    this.records.value.push(value)
  }

  /** Adds a poll. Its records are all those added since the previous call of `addPoll`. */
  addPoll(by: number, completion: number, from: number, next: number, after: number): void {
    const { polls } = this
    polls.by.push(by)
    polls.completion.push(completion)
    polls.from.push(from)
    polls.next.push(next)
    polls.after.push(after)
    polls.end.push(this.records.offset.length)
  }

  firstRecord(poll: number): number {
    return poll === 0 ? 0 : this.polls.end.get(poll - 1)
  }

  isCommitted(send: number): boolean {
    const state = this.sends.state.get(send)
    return state === OK || state === RECOVERED
  }
}

export function columnsOf({ sends, polls }: LogHistory, windows: Windows | undefined): LogColumns {
  const log = new LogColumns()
  for (const { value, offset = NO, invocation, process, outcome } of sends)
    log.addSend(value, offset, invocation, clientOf(process, windows), STATE_OF[outcome])
  for (const { invocation, completion, from, next, records } of polls) {
    for (let i = 0; i < records.length; i += 2) log.addRecord(records[i] as number, records[i + 1] as number)
    log.addPoll(invocation, completion, from, next, invocation)
  }
  return log
}

/** Returns the rows below `length` that pass the test. */
export function rowsWhere(length: number, passes: (row: number) => boolean): number[] {
  const rows: number[] = []
  for (let row = 0; row < length; row++) if (passes(row)) rows.push(row)
  return rows
}
