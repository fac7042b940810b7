/**
 * What scripts need from the runtime, in one form for containers and the simulator. A call on containers returns a promise,
 * in the simulator its result. Everything above is written once, as generators that pause only for promises: on containers
 * an async function resumes them, in the simulator they run to their end without a pause.
 */

import type { MessagePattern, TraceRecord } from '../core/raft/message.ts'
import type { ClientRequest, Completion } from './client.ts'
import type { AsyncCluster, SimCluster } from './cluster.ts'
import type { ScriptCommand } from './script.ts'

export type Awaitable<Result> = Result | Promise<Result>

export type Steps<Result> = Generator<Promise<unknown>, Result, unknown>

export function* settled<Result>(result: Awaitable<Result>): Steps<Result> {
  return result instanceof Promise ? ((yield result) as Result) : result
}

export function after<First, Result>(
  first: Awaitable<First>,
  then: (first: First) => Awaitable<Result>,
): Awaitable<Result> {
  return first instanceof Promise ? first.then(then) : then(first)
}

export interface ScriptRuntime {
  readonly cluster: Pick<AsyncCluster | SimCluster, 'nodes' | 'ports' | 'status' | 'messages'>
  /** Now, in ns since the run's start: an integer that never decreases. */
  nowNs(): number
  sleep(ms: number): Awaitable<void>
  /** Waits until the nodes' status or messages may have changed, or until this time. */
  change(endNs: number): Awaitable<void>
  /** Sends an operation and calls `done` once. The returned function waits for that. */
  invoke(call: Call, done: (completion: Completion) => void): () => Awaitable<void>
  /** Sends the request to all of these nodes at once: which of them answer with ok, in their order. */
  answers(nodes: readonly string[], request: ClientRequest, deadlineMs: number): Awaitable<readonly boolean[]>
  /** Looks for the first record of each pattern, for at most `leftMs`. Undefined where no message can be seen. */
  search(patterns: readonly MessagePattern[]): MessageLook | undefined
}

export type Call = Omit<Extract<ScriptCommand, { do: 'begin' }>, 'do'>

export type MessageLook = (leftMs: number) => Awaitable<readonly TraceRecord[] | undefined>
