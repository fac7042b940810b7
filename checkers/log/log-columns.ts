/**
 * Holds the sends and polls of one log as columns of numbers. With an object for each, a million records take a gigabyte,
 * and the garbage collector takes longer than all the rules. A send, poll or record is named by its row, and an
 * operation by the index of its invocation.
 */
import { Column } from '../../harness/core/history/columns.ts'
import type { LogHistory } from './log-history.ts'

/** This stands for a missing offset, row or operation. */
export const NO = -1

/** The states of a send. It is RECOVERED if its outcome is unknown, but its transaction is known to have committed. */
export const [OK, FAIL, INFO, RECOVERED] = [0, 1, 2, 3]
export const STATE_OF = { ok: OK, fail: FAIL, info: INFO } as const

/** A history may have thousands of short logs, so their columns begin small. */
const ROOM = 16
export const floats = () => new Column(Float64Array, ROOM)
export const integers = () => new Column(Int32Array, ROOM)
export const bytes = () => new Column(Uint8Array, ROOM)
export const unset = (length: number) => new Int32Array(length).fill(NO)

/** All rows are in order of invocation. `by` is always an operation. */
export class LogColumns {
  /** `offset` is the one that the server gave. The sends of one `producer` must keep their order. */
  readonly sends = { value: floats(), offset: floats(), by: integers(), producer: integers(), state: bytes() }
  /**
   * A poll claims to return every record from the offset `from` up to, but not including, `next`. `after` is the
   * operation that left the client at `from`, and `end` is the row after the poll's last record.
   */
  readonly polls = {
    by: integers(),
    completion: floats(),
    from: floats(),
    next: floats(),
    after: integers(),
    end: integers(),
  }
  readonly records = { offset: floats(), value: floats() }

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

  /** Adds a poll that returned the records which were added since the previous one. */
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

export function columnsOf({ sends, polls }: LogHistory): LogColumns {
  const log = new LogColumns()
  for (const { value, offset = NO, invocation, process, outcome } of sends)
    log.addSend(value, offset, invocation, process, STATE_OF[outcome])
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
