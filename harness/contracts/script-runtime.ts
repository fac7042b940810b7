/**
 * The interface through which scenario scripts drive a cluster, in containers or in the simulator. A call returns a
 * promise on containers, and its result directly in the simulator. Callers are written once for both, as generators
 * that yield only promises. On containers an async function resumes them, and in the simulator they run to the end
 * without yielding.
 */

import type { MemberLog } from '../core/raft/evidence.ts'
import type { MessagePattern, TraceRecord } from '../core/raft/message.ts'
import type { ClientRequest, Completion } from './client.ts'
import type { AsyncCluster, SimCluster } from './cluster.ts'
import type { ScriptCall, ScriptCommand } from './script.ts'

export type Awaitable<Result> = Result | Promise<Result>

export type Steps<Result> = Generator<Promise<unknown>, Result, unknown>

/**
 * Returns the result, and yields first if it is a promise. This is the `await` of code that also runs in the simulator.
 * @example
 * yield* settled(runtime.sleep(100))
 */
export function* settled<Result>(result: Awaitable<Result>): Steps<Result> {
  return result instanceof Promise ? ((yield result) as Result) : result
}

/**
 * Applies `then` to a value at once, or to a promise when it resolves.
 * @example
 * after(1, (n) => n + 1) // 2
 * after(Promise.resolve(1), (n) => n + 1) // a promise of 2
 */
export function after<First, Result>(
  first: Awaitable<First>,
  then: (first: First) => Awaitable<Result>,
): Awaitable<Result> {
  return first instanceof Promise ? first.then(then) : then(first)
}

export interface ScriptRuntime {
  readonly cluster: Pick<
    AsyncCluster | SimCluster,
    'nodes' | 'ports' | 'leader' | 'status' | 'messages' | 'findValues' | 'exitsAtStart'
  > &
    Pick<AsyncCluster, 'isLeaderInferred' | 'terms' | 'backOffMaxMs'>
  /** The number of events so far, if the cluster is simulated. */
  readonly events?: number
  /** Returns the time in ns since the run's start, as an integer that never decreases. */
  nowNs(): number
  sleep(ms: number): Awaitable<void>
  /** Waits until the nodes' status or messages may have changed, but at most until the time `endNs`. */
  change(endNs: number): Awaitable<void>
  /** Waits until `isOver` returns true. It is checked again only when an operation or a step ends. */
  runUntil(isOver: () => boolean): Awaitable<void>
  /** Sends an operation, and calls `done` once when it completes. The returned function waits for that completion. */
  invoke(call: Call, done: (completion: Completion) => void): () => Awaitable<void>
  /** Replaces the idle clients, whose connections may still reach a deposed primary. Simulated requests have no connections. */
  renewClients?(): void
  /** Sends the request to all these nodes at once, and returns for each node whether it answered with ok. */
  answers(nodes: readonly string[], request: ClientRequest, deadlineMs: number): Awaitable<readonly boolean[]>
  /**
   * Returns a function that waits at most `leftMs` for a message between nodes that matches each pattern, and returns
   * the first matches. Returns undefined if the messages cannot be observed.
   */
  search(patterns: readonly MessagePattern[]): MessageLook | undefined
  /** Executes the command `copy-logs`. It is absent if the nodes have no log files that ordeal can read. */
  readonly copyLogs?: CopyLogs | undefined
}

export type CopyLogs = (command: Extract<ScriptCommand, { do: 'copy-logs' }>) => Promise<readonly MemberLog[]>

export type Call = ScriptCall & {
  /** The workload process that makes the call. Its calls share one client. If this is absent, the call gets its own client. */
  readonly session?: { readonly worker: number; readonly process: number }
}

export type MessageLook = (leftMs: number) => Awaitable<readonly TraceRecord[] | undefined>
