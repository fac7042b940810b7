/**
 * Builds a history op by op and rejects malformed input. A mistake in a recorder or in a third-party file must never
 * reach a checker, where it would look like an anomaly of the system. Each op takes O(1) time and about 40 bytes in
 * addition to its value.
 */

import { UsageError } from '../errors.ts'
import type { Json } from '../json.ts'
import { IntegerMap, NameTable, TypedColumn } from './columns.ts'
import { History, NEMESIS, NO_NAME, NO_PAIR } from './history.ts'
import type { ClientOp, Op, OpError, OpType } from './op.ts'

const TYPE_CODE: Readonly<Record<OpType, number>> = { invoke: 0, ok: 1, fail: 2, info: 3 }

/** The markers for a process without an open invocation: IDLE if it may invoke again, and ENDED after its `info`. */
const IDLE = -1
const ENDED = -2

export class HistoryBuilder {
  readonly #time = new TypedColumn(Float64Array)
  readonly #process = new TypedColumn(Int32Array)
  readonly #type = new TypedColumn(Uint8Array)
  readonly #f = new TypedColumn(Int32Array)
  readonly #key = new TypedColumn(Int32Array)
  readonly #node = new TypedColumn(Int32Array)
  readonly #pair = new TypedColumn(Int32Array)
  readonly #value: Json[] = []
  readonly #error = new Map<number, OpError>()
  readonly #functions = new NameTable()
  readonly #keys = new NameTable()
  readonly #nodes = new NameTable()
  /**
   * For each key, and for ops without a key, the last value that was a pair of numbers, such as [revision, value].
   * Equal values share this array to save memory, because most reads of a versioned register return the same pair
   * again.
   */
  readonly #pairs: (readonly Json[] | undefined)[] = []
  /** For each process, the index of its open invocation, or IDLE or ENDED. */
  readonly #open = new IntegerMap(IDLE)
  #lastTime = 0
  #length = 0
  #keepsValues = true
  /** The last error with each code. Equal errors share it, because an outage repeats one error thousands of times. */
  readonly #lastErrors = new Map<string, OpError>()

  /** Returns a builder for a long history of about this many ops at most. The caller must supply the column of values. */
  static withoutValues(ops: number): HistoryBuilder {
    const builder = new HistoryBuilder()
    builder.#keepsValues = false
    for (const column of [builder.#time, builder.#type, builder.#pair]) column.reserve(ops)
    for (const column of [builder.#process, builder.#f, builder.#key, builder.#node]) column.reserve(ops, true)
    return builder
  }

  get length(): number {
    return this.#length
  }

  /**
   * Adds the next op. Throws UsageError HISTORY_MALFORMED if the index is not the next one, time goes back, a
   * completion has no matching invocation, a process invokes while it has an open invocation, or a process acts after
   * its info. The message names the line if the op comes from a file, and otherwise the op.
   */
  add(op: Op, line?: number): void {
    const index = this.#length
    const where = line ?? op
    // Read each field only once, because V8's property access is slow when objects come in as many shapes as ops do.
    const { time, process, type, f, value, key, node, error } = op as Op & Pick<ClientOp, 'key' | 'node' | 'error'>
    if (op.index !== index) throw refused(where, `its index is ${op.index}, the next index is ${index}`)
    if (time < this.#lastTime) throw refused(where, `time goes back from ${this.#lastTime} ns to ${time} ns`)
    this.#lastTime = time
    const pair = process === 'nemesis' ? NO_PAIR : this.#pairOf(process, type, f, index, where)
    if (pair !== NO_PAIR && key !== undefined) this.#refuseOtherKey(pair, key, where)
    this.#time.push(time)
    this.#process.push(process === 'nemesis' ? NEMESIS : process)
    this.#type.push(TYPE_CODE[type])
    this.#f.push(this.#functions.idOf(f))
    const keyId = key === undefined ? NO_NAME : this.#keys.idOf(key)
    this.#key.push(keyId)
    this.#node.push(node === undefined ? NO_NAME : this.#nodes.idOf(node))
    this.#pair.push(pair)
    this.#length++
    if (this.#keepsValues) this.#value.push(Array.isArray(value) ? this.#shared(value, keyId) : value)
    if (pair !== NO_PAIR) this.#pair.set(pair, index)
    if (error !== undefined) this.#error.set(index, this.#keepsValues ? error : this.#sharedError(error))
  }

  /** Returns the history of all added ops. The builder hands over its columns and cannot be used afterwards. */
  finish(): History {
    return new History({
      time: this.#time.finish(),
      process: this.#process.finish(),
      type: this.#type.finish(),
      f: this.#f.finish(),
      key: this.#key.finish(),
      node: this.#node.finish(),
      pair: this.#pair.finish(),
      value: this.#value,
      error: this.#error,
      functions: this.#functions.names,
      keys: this.#keys.names,
      nodes: this.#nodes.names,
    })
  }

  /**
   * If the value is a pair of numbers, such as [revision, value], that equals the key's previous pair, returns that
   * earlier array to save memory. Otherwise returns the value itself.
   */
  #shared(value: readonly Json[], key: number): readonly Json[] {
    if (value.length !== 2 || typeof value[0] !== 'number' || typeof value[1] !== 'number') return value
    const known = this.#pairs[key - NO_NAME]
    if (known !== undefined && Object.is(known[0], value[0]) && Object.is(known[1], value[1])) return known
    this.#pairs[key - NO_NAME] = value
    return value
  }

  #sharedError(error: OpError): OpError {
    if (this.#lastErrors.get(error.code)?.message !== error.message) this.#lastErrors.set(error.code, error)
    return this.#lastErrors.get(error.code) as OpError
  }

  /** A completion may omit the key, but must not name a different key than its invocation. */
  #refuseOtherKey(invocation: number, key: string, where: number | Op): void {
    const id = this.#key.get(invocation)
    const invoked = id === NO_NAME ? undefined : this.#keys.names[id]
    if (invoked === key) return
    throw refused(
      where,
      `completes key '${key}' but invoked ${invoked === undefined ? 'none' : `'${invoked}'`} (op ${invocation})`,
    )
  }

  #pairOf(process: number, type: OpType, f: string, index: number, where: number | Op): number {
    const open = this.#open.get(process)
    if (open === ENDED) throw refused(where, `process ${process} acts again after its info`)
    if (type === 'invoke') {
      if (open !== IDLE) throw refused(where, `process ${process} has an open invocation already (op ${open})`)
      this.#open.set(process, index)
      return NO_PAIR
    }
    if (open === IDLE) throw refused(where, `completion without an invocation by process ${process}`)
    const invoked = this.#functions.names[this.#f.get(open)]
    if (invoked !== f) throw refused(where, `process ${process} completes '${f}' but invoked '${invoked}' (op ${open})`)
    this.#open.set(process, type === 'info' ? ENDED : IDLE)
    return open
  }
}

/**
 * Returns the malformed-history error for a line number or an op. The location is formatted only here, because
 * formatting it for each op of a large file would cost more than the checks.
 */
function refused(where: number | Op, why: string): UsageError {
  return malformedHistory(typeof where === 'number' ? `line ${where}` : `op ${where.index}`, why)
}

const REFUSED_WHOLE = 'A history is refused whole: a checker would take this for an anomaly of the system.'

/** Returns the error for a malformed history. `where` names a line or an op. */
export function malformedHistory(where: string, why: string, hint = REFUSED_WHOLE): UsageError {
  return new UsageError('HISTORY_MALFORMED', `${where}: ${why}`, { hint, facts: { where, why } })
}
