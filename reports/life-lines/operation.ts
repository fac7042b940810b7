/** Reads operations from a history in the form that life lines need: process, node, times and outcome. */
import { type History, NO_NAME, NO_PAIR, OP_TYPES } from '../../harness/core/history/history.ts'
import type { Json } from '../../harness/core/json.ts'
import { duration } from '../format.ts'
import { isInvocation } from '../operation-view.ts'
import { clipped, visibleLine } from '../visible.ts'

const NAME_LENGTH = 24

export type LifeOperation = {
  readonly invocation: number
  readonly f: string
  readonly key?: string
  readonly process: number
  readonly asked: Json
  readonly startNs: number
  /** The time of completion. It is absent if the operation never completed. */
  readonly endNs?: number
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly value: Json
  readonly code?: string
  readonly node?: string
}

/** Yields the operations of the given functions, in order of invocation. */
export function* operationsNamed(history: History, functions: readonly string[]): Generator<LifeOperation> {
  const { f, functions: names } = history.columns
  const wanted = new Set(functions.map((name) => names.indexOf(name)))
  for (const index of history.indexes())
    if (isInvocation(history, index) && wanted.has(f[index] as number)) yield operationAt(history, index)
}

function operationAt({ columns }: History, invocation: number): LifeOperation {
  const pair = columns.pair[invocation] as number
  const completion = pair === NO_PAIR ? undefined : pair
  const key = columns.key[invocation] as number
  const node = columns.node[invocation] as number
  const process = columns.process[invocation] as number
  const code = completion === undefined ? undefined : columns.error.get(completion)?.code
  return {
    invocation,
    f: columns.functions[columns.f[invocation] as number] as string,
    ...(key === NO_NAME ? {} : { key: columns.keys[key] as string }),
    process,
    asked: columns.value[invocation] as Json,
    startNs: columns.time[invocation] as number,
    ...(completion === undefined ? {} : { endNs: columns.time[completion] as number }),
    outcome:
      completion === undefined ? 'info' : (OP_TYPES[columns.type[completion] as number] as LifeOperation['outcome']),
    value: completion === undefined ? null : (columns.value[completion] as Json),
    ...(code === undefined ? {} : { code }),
    ...(node === NO_NAME ? {} : { node: columns.nodes[node] as string }),
  }
}

/** Names the client of an operation, such as 'process 3 at n1'. */
export function whoOf({ process, node }: LifeOperation): string {
  return `process ${process}${node === undefined ? '' : ` at ${named(node)}`}`
}

/** Describes the outcome of a send, as the end of a sentence. `done` is the word for success, such as 'confirmed'. */
export function outcomeText({ outcome, code, startNs, endNs = startNs }: LifeOperation, done: string): string {
  if (outcome === 'ok') return `${done} after ${duration(endNs - startNs)}`
  if (code === 'UNCONFIRMED') return 'no confirm asked for'
  const why = code === undefined ? '' : ` (${named(code)})`
  return outcome === 'fail' ? `definitely failed${why}` : `outcome unknown${why}`
}

/** Makes a name that comes from the run safe to print on one line, and shortens it. */
export function named(name: string): string {
  return clipped(visibleLine(name), NAME_LENGTH)
}

export function listIn(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? (value as readonly Json[]) : []
}
