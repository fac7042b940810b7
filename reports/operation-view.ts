/**
 * Joins an invocation and its completion into one operation for display, with a one-line description. This file knows
 * only the history's format, and not what a workload's values mean.
 */
import { type History, NEMESIS, NO_NAME, NO_PAIR } from '../harness/core/history/history.ts'
import type { ClientOp } from '../harness/core/history/op.ts'
import { value } from './format.ts'
import { clipped, visibleLine } from './visible.ts'

/** Function names and error codes are cut to this length. They are normally much shorter. */
const NAME_LENGTH = 32

export type OperationView = {
  /** The history index of the invocation, which identifies the operation. */
  readonly index: number
  readonly process: number
  /** The user's name for the caller, which replaces the process and the node. */
  readonly caller?: string
  readonly f: string
  readonly key?: string
  readonly node?: string
  readonly startNs: number
  /** The time of completion. It is absent if the history ends before the operation completes. */
  readonly endNs?: number
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The invocation as text, such as 'write 7'. */
  readonly asked: string
  /** The completion as text, such as '[12, 7]', 'ok', 'fail (timeout)', 'unknown (timeout)' or 'never completed'. */
  readonly result: string
  /** The code and message of the error, if the operation did not end ok. */
  readonly error?: string
}

/**
 * Returns the index of the invocation that the op at `index` belongs to. The result is undefined for an op of the
 * nemesis, and for an index outside the history.
 */
export function invocationOf(history: History, index: number): number | undefined {
  const { process, type, pair } = history.columns
  if (!Number.isInteger(index) || index < 0 || index >= history.length || process[index] === NEMESIS) return undefined
  if (type[index] === 0) return index
  const invocation = pair[index] as number
  return invocation === NO_PAIR ? undefined : invocation
}

/**
 * Returns the distinct operations that the ops at `indices` belong to, in order of invocation. If there are more than
 * `most`, three quarters of the result come from the start and one quarter from the end, because an anomaly shows in
 * how its witness begins and ends.
 */
export function operationsOf(history: History, indices: readonly number[], most = Number.POSITIVE_INFINITY) {
  const invocations = new Set<number>()
  for (const index of indices) {
    const invocation = invocationOf(history, index)
    if (invocation !== undefined) invocations.add(invocation)
  }
  const sorted = [...invocations].sort((a, b) => a - b)
  const last = Math.floor(most / 4)
  const shown = sorted.length <= most ? sorted : [...sorted.slice(0, most - last), ...sorted.slice(-last)]
  const firstCount = sorted.length <= most ? sorted.length : most - last
  return { total: sorted.length, firstCount, operations: shown.map((index) => operationView(history, index)) }
}

/** Describes the operation that was invoked at `index`. Each value is cut to `length` characters. */
export function operationView(history: History, index: number, length = 48): OperationView {
  const invocation = history.op(index) as ClientOp
  const pair = history.columns.pair[index] as number
  const completion = pair === NO_PAIR ? undefined : (history.op(pair) as ClientOp)
  const caller = history.columns.caller?.(index).lane
  const node = caller === undefined ? (invocation.node ?? completion?.node) : undefined
  const f = clipped(visibleLine(invocation.f), NAME_LENGTH)
  return {
    index,
    process: invocation.process,
    ...(caller === undefined ? {} : { caller: clipped(visibleLine(caller), 2 * NAME_LENGTH) }),
    f: invocation.f,
    ...(invocation.key === undefined ? {} : { key: invocation.key }),
    ...(node === undefined ? {} : { node }),
    startNs: invocation.time,
    ...(completion === undefined ? {} : { endNs: completion.time }),
    outcome: completion === undefined || completion.type === 'invoke' ? 'info' : completion.type,
    asked: invocation.value === null ? f : `${f} ${value(invocation.value, length)}`,
    result: resultOf(invocation, completion, length),
    ...(completion?.error === undefined ? {} : { error: `${completion.error.code}: ${completion.error.message}` }),
  }
}

function resultOf(invocation: ClientOp, completion: ClientOp | undefined, length: number): string {
  if (completion === undefined) return 'never completed'
  const { code, message } = completion.error ?? {}
  // The errors in another tool's history have no code of their own.
  const error = code === 'foreign' ? message : code
  const why = error ? ` (${clipped(visibleLine(error), NAME_LENGTH)})` : ''
  if (completion.type === 'fail') return `fail${why}`
  if (completion.type === 'info') return `unknown${why}`
  const shown = value(completion.value, length)
  return invocation.value !== null && shown === value(invocation.value, length) ? 'ok' : shown
}

/** Says who made the call, such as 'process 3 at n1' or 'sends to orders'. */
export function callerText({ caller, process, node }: OperationView): string {
  return caller ?? `process ${process}${node === undefined ? '' : ` at ${node}`}`
}

/** Formats an operation on one line, such as 'write 7 → [12, 7]'. */
export function operationLabel(operation: OperationView): string {
  return `${operation.asked} → ${operation.result}`
}

/**
 * Returns the number of decimals for times in seconds: 3, or 6 if an operation took less than a millisecond, as happens
 * in the simulator.
 */
export function decimalsFor(operations: readonly OperationView[]): number {
  return operations.some(({ startNs, endNs }) => endNs !== undefined && endNs - startNs < 1e6) ? 6 : 3
}

/**
 * Tests whether the op at `index` is a client's invocation. It reads only the history's columns, so callers can scan
 * millions of ops without building an object for each.
 */
export function isInvocation(history: History, index: number): boolean {
  return history.columns.process[index] !== NEMESIS && history.columns.type[index] === 0
}

/** Returns the number that stands for `key` in the history's key column, or undefined if no op has this key. */
export function keyNumber(history: History, key: string | undefined): number | undefined {
  if (key === undefined) return undefined
  const number = history.columns.keys.indexOf(key)
  return number === NO_NAME ? undefined : number
}
