/**
 * The contract of clients. A client sends one operation to one node and reports the outcome accurately. It never
 * retries, and never throws because of what the system did. It connects to no other node than its own, unless its system
 * says `followsLeader`. The system's outcomes.ts maps errors to outcomes, and an operation that is not proven to have
 * failed is `info`.
 */

import type { CompletionType, OpError } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'

export type ClientRequest = {
  readonly f: string
  readonly value: Json
  readonly key?: string
  /** Only the clients of a system with `sendsWindows` get this. */
  readonly window?: MessageWindow
}

/**
 * Messages that the client must send in this order, in place of the request's value, without waiting for one another. The completion of
 * the request stands for all that it has not acknowledged by then, so it is `fail` only if each of those has definitely failed.
 */
export type MessageWindow = {
  readonly values: readonly number[]
  /** Reports, as soon as it is known, that the messages from the place `first` on have succeeded with these results. */
  acknowledge(first: number, results: readonly Json[]): void
}

/**
 * The outcome of an operation. If it is ok, `value` is the result as the workload defines it. Otherwise it is the
 * request's value.
 */
export type Completion = {
  readonly type: CompletionType
  readonly value: Json
  readonly error?: OpError
}

/** A client of a real system. Each process of the history has its own client, which is pinned to one node unless it follows the leader. */
export interface AsyncClient {
  /**
   * Sends the request and resolves with its outcome within `deadlineMs`. Shortly after the deadline the runner stops
   * waiting and records the outcome as unknown. It must never reject.
   */
  invoke(request: ClientRequest, deadlineMs: number): Promise<Completion>
  /** Closes the connection. The outcomes of pending operations stay unknown. It must never reject. */
  close(): Promise<void>
}

/** The error code of an operation whose client runs as a separate process and has exited. */
export const CLIENT_DIED = 'CLIENT_DIED'
/** The error code of an operation that was never sent, because its client was closed while its process was starting. */
export const CLIENT_STARTING = 'CLIENT_STARTING'
