/**
 * A history holds all ops of a run in index order. It is stored as columns, so that millions of ops fit in memory.
 * HistoryBuilder builds it once, and it never changes afterwards.
 */

import type { Json } from '../json.ts'
import type { ClientOp, Op, OpError, OpType } from './op.ts'

/** The type column stores each op's type as an index into this list. */
export const OP_TYPES: readonly OpType[] = ['invoke', 'ok', 'fail', 'info']

/** The value in the process column for an op of the nemesis. */
export const NEMESIS = -1
/** The value in the pair column for an invocation that never completed, and for nemesis ops, which have no pair. */
export const NO_PAIR = -1
/** The value in the key or node column for an op that has no key or no node. */
export const NO_NAME = -1

/** Reports name a caller in two ways: `lane` labels its row in a chart ("sends to orders"), and sentences use `subject` ("a sender to orders"). */
export type Caller = { readonly lane: string; readonly subject: string }

/** All columns have one entry per op, at the op's index. */
export type HistoryColumns = {
  readonly time: Float64Array
  readonly process: Int32Array
  /** Each op's type, as an index into OP_TYPES. */
  readonly type: Uint8Array
  /** The columns `f`, `key` and `node` hold indices into the name tables `functions`, `keys` and `nodes`. */
  readonly f: Int32Array
  readonly key: Int32Array
  readonly node: Int32Array
  /** For an invocation, the index of its completion. For a completion, the index of its invocation. */
  readonly pair: Int32Array
  readonly value: readonly Json[]
  readonly error: ReadonlyMap<number, OpError>
  readonly functions: readonly string[]
  readonly keys: readonly string[]
  readonly nodes: readonly string[]
  /** If the history was imported from a file without usable times, this describes an operation by its process and its lines there. */
  readonly origin?: (index: number) => string
  /** Names the caller of an op in a test of the user's own code. Reports show that name instead of the op's process and node (callers.ts). */
  readonly caller?: (index: number) => Caller
  /**
   * This is set for a long history, which is judged in parts of about this many ops (parts.ts). Its values are read from the file on
   * demand, and its columns of integers may be narrower arrays than their types say.
   */
  readonly partLength?: number
}

/** An operation is an invocation and its completion, if it has one. Both are given as indices of ops. */
export type Operation = {
  readonly invocation: number
  readonly completion: number | undefined
  /** The type of the operation's completion, or 'info' if the history ends before it completes. */
  readonly outcome: 'ok' | 'fail' | 'info'
}

export class History {
  readonly length: number
  readonly columns: HistoryColumns

  constructor(columns: HistoryColumns) {
    this.columns = columns
    this.length = columns.time.length
  }

  /** Returns the op at `index`. Each call builds a new object from the columns. */
  op(index: number): Op {
    const { time, process, type, f, key, node, value, error, functions, keys, nodes } = this.columns
    const common = { index, time: time[index] as number, f: functions[f[index] as number] as string }
    if (process[index] === NEMESIS) {
      return { ...common, process: 'nemesis', type: 'info', value: valueAt(value, index) } as unknown as Op
    }
    const opError = error.get(index)
    // An object that begins with a spread is larger, and several times slower to build.
    const op: { -readonly [Field in keyof ClientOp]: ClientOp[Field] } = {
      index,
      time: common.time,
      f: common.f,
      process: process[index] as number,
      type: OP_TYPES[type[index] as number] as OpType,
      value: valueAt(value, index) as Json,
    }
    if (key[index] !== NO_NAME) op.key = keys[key[index] as number] as string
    if (node[index] !== NO_NAME) op.node = nodes[node[index] as number] as string
    if (opError !== undefined) op.error = opError
    return op
  }

  *indexes(): Generator<number> {
    for (let index = 0; index < this.length; index++) yield index
  }

  *ops(): Generator<Op> {
    for (const index of this.indexes()) yield this.op(index)
  }

  /** Yields the clients' operations in order of invocation. */
  *operations(): Generator<Operation> {
    const { process, type } = this.columns
    for (let index = 0; index < this.length; index++)
      if (process[index] !== NEMESIS && type[index] === 0) yield operationAt(this.columns, index)
  }
}

/**
 * Returns `values[index]`, for loops over a whole history. The values of a long history are a proxy, for which brackets turn each
 * index into a string. That costs seven times as much as this call, and still more from ten million ops on.
 */
export function valueAt(values: HistoryColumns['value'], index: number): Json | undefined {
  return index >= 0 ? values.at(index) : undefined
}

export function operationAt({ type, pair }: HistoryColumns, invocation: number): Operation {
  const completion = pair[invocation] as number
  if (completion === NO_PAIR) return { invocation, completion: undefined, outcome: 'info' }
  return { invocation, completion, outcome: OP_TYPES[type[completion] as number] as Operation['outcome'] }
}

/** Yields the ops of faults and phases, without building those of the clients. */
export function* nemesisOps(history: History): Generator<Op> {
  const { process } = history.columns
  for (let index = 0; index < history.length; index++) if (process[index] === NEMESIS) yield history.op(index)
}
