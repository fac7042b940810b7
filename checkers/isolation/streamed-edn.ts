/**
 * Builds transactions from a large history.edn piece by piece, so that neither its text nor its events are ever held in
 * memory. It takes only the regular file: one op of `:f :txn` on each line, in the order of times and indexes. It
 * refuses nothing, but leaves any other file to the general reader, which gives the same transactions for a regular one.
 */
import type { History, Operation, Transaction } from 'isolation-ts'
import { ABSENT, OpLine } from './op-line.ts'
import { withoutAnswers } from './statements.ts'

const [NEWLINE, RETURN, SPACE, SEMICOLON, OPEN_VECTOR, CLOSE_VECTOR] = [0x0a, 0x0d, 0x20, 0x3b, 0x5b, 0x5d]
const PIECE_BYTES = 2 ** 20

/** Copies the next bytes of the file into the buffer, and returns their number. It returns 0 at the end of the file. */
export type ReadBytes = (buffer: Uint8Array) => number

/** Returns the transactions, or undefined if the file is not regular. */
export function streamedTransactions(readBytes: ReadBytes): History | undefined {
  const builder = new Builder()
  const buffer = new Uint8Array(PIECE_BYTES)
  for (let kept = 0; kept < buffer.length; ) {
    const count = readBytes(buffer.subarray(kept))
    if (count === 0) buffer[kept++] = NEWLINE
    const piece = buffer.subarray(0, kept + count)
    let start = 0
    for (let end = piece.indexOf(NEWLINE); end !== -1; start = end + 1, end = piece.indexOf(NEWLINE, start))
      if (!builder.addLine(piece, start, end)) return undefined
    if (count === 0) return builder.history()
    buffer.copyWithin(0, start, piece.length)
    kept = piece.length - start
  }
  return undefined
}

type Running = {
  readonly name: string
  readonly ops: [string, unknown, unknown][]
  readonly place: number
  readonly start: number
}

class Builder {
  readonly #op = new OpLine()
  /** The transactions in the order of their invocations. One that failed or is still running leaves a gap. */
  readonly #invoked: (Transaction | undefined)[] = []
  readonly #failed: Transaction[] = []
  /** A process keeps its entry between its transactions, because a Map that often deletes has to rebuild its table. */
  readonly #running = new Map<number, Running | undefined>()
  /** Where the reader is in the vector that holds all ops, if the file has one. */
  #vector: 'none' | 'open' | 'closed' = 'none'
  #line = 0
  #events = 0
  #index = ABSENT
  #time = ABSENT

  /** Returns false if the line is not regular. */
  addLine(bytes: Uint8Array, from: number, to: number): boolean {
    let start = from
    let end = bytes[to - 1] === RETURN && to > from ? to - 1 : to
    while (end > start && bytes[end - 1] === SPACE) end--
    this.#line++
    if (start === end) return true
    if (this.#vector === 'closed') return false
    if (this.#line === 1 && bytes[start] === OPEN_VECTOR) {
      this.#vector = 'open'
      start++
    }
    if (this.#vector === 'open' && bytes[end - 1] === CLOSE_VECTOR && !bytes.subarray(start, end).includes(SEMICOLON)) {
      this.#vector = 'closed'
      end--
    }
    const found = this.#op.read(bytes, start, end)
    return found === 'none' || (found === 'op' && this.#isInOrder() && this.#add())
  }

  history(): History | undefined {
    if (this.#vector === 'open' || this.#events === 0) return undefined
    for (const [session, running] of this.#running)
      if (running !== undefined) this.#invoked[running.place] = unanswered(running, session, 'unknown')
    return this.#invoked.filter((each) => each !== undefined).concat(this.#failed)
  }

  #isInOrder(): boolean {
    const { index, time } = this.#op
    if (this.#events > 0 && ((time === ABSENT) !== (this.#time === ABSENT) || time < this.#time)) return false
    if (index !== ABSENT && index <= this.#index) return false
    this.#time = time
    this.#index = Math.max(index, this.#index)
    return true
  }

  #add(): boolean {
    const { type, process: session, count, functions, keys, values } = this.#op
    const position = this.#events++
    const running = this.#running.get(session)
    if (type === 'invoke') {
      if (running !== undefined || count === ABSENT) return false
      const ops: Running['ops'] = new Array(count)
      for (let at = 0; at < count; at++) ops[at] = [functions[at] as string, keys[at], values[at]]
      const place = this.#invoked.push(undefined) - 1
      this.#running.set(session, { name: `T${this.#line}`, ops, place, start: position })
      return true
    }
    if (running === undefined) return false
    this.#running.set(session, undefined)
    const { name, ops, place, start } = running
    if (type === 'fail') this.#failed.push(unanswered(running, session, 'aborted'))
    else if (type === 'info') this.#invoked[place] = unanswered(running, session, 'unknown')
    else this.#invoked[place] = { name, ops: ops as Operation[], session, start, end: position }
    return type !== 'ok' || this.#fillReads(ops)
  }

  /** Puts the answers into the invoked statements. Returns false if the line has other statements. */
  #fillReads(ops: Running['ops']): boolean {
    const { count, functions, keys, values } = this.#op
    for (let at = 0; at < ops.length; at++) {
      const op = ops[at] as Running['ops'][number]
      if (op[0] === 'r') op[2] = values[at]
      if (op[0] !== functions[at] || op[1] !== keys[at] || op[2] !== values[at]) return false
    }
    return count === ops.length
  }
}

function unanswered({ name, ops, start }: Running, session: number, status: 'aborted' | 'unknown'): Transaction {
  return { name, ops: withoutAnswers(ops as Operation[]), session, start, status }
}
