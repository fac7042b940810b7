/**
 * Buffers the events of a starting cluster until the real observer exists, and then passes them on. The real observer
 * needs the start time of the run, which is known only once the cluster is up. Startup ends within a minute of
 * simulated time, which bounds the buffer.
 */

import type { ClusterObserver } from '../../../checkers/raft/monitor/watch.ts'
import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { ProcessEnd } from '../../core/process-end.ts'
import type { LeaderWatch } from './leader-watch.ts'

export class BufferedObserver implements ClusterObserver {
  #observer: ClusterObserver | undefined
  #buffered: ((observer: ClusterObserver) => void)[] = []

  readonly #leaders: LeaderWatch | undefined

  /**
   * `leaders` tracks the leader, and is told at once of each node's state changes and exits. Calling it directly is
   * faster than adding it as a second observer, and most simulated runs need no other observer.
   */
  constructor(leaders?: LeaderWatch) {
    this.#leaders = leaders
  }

  /** Passes the buffered events to `observer`. Later events go to it directly. */
  attach(observer: ClusterObserver): void {
    this.#observer = observer
    for (const deliver of this.#buffered) deliver(observer)
    this.#buffered = []
  }

  step(node: string, state: unknown, timeUs: number): void {
    if (this.#observer === undefined) this.#buffer('step', node, state, timeUs)
    else this.#observer.step(node, state, timeUs)
    this.#leaders?.step(node, state, timeUs)
  }

  sent(from: string, to: string, message: unknown, timeUs: number): void {
    if (this.#observer === undefined) this.#buffer('sent', from, to, message, timeUs)
    else this.#observer.sent(from, to, message, timeUs)
  }

  started(node: string, timeUs: number): void {
    if (this.#observer === undefined) this.#buffer('started', node, timeUs)
    else this.#observer.started(node, timeUs)
  }

  ended(node: string, timeUs: number, how: ProcessEnd): void {
    if (this.#observer === undefined) this.#buffer('ended', node, timeUs, how)
    else this.#observer.ended(node, timeUs, how)
    this.#leaders?.ended(node)
  }

  delivered(from: string, to: string, message: unknown, timeUs: number, sentUs: number): void {
    if (this.#observer === undefined) this.#buffer('delivered', from, to, message, timeUs, sentUs)
    else this.#observer.delivered?.(from, to, message, timeUs, sentUs)
  }

  synced(node: string, records: readonly unknown[]): void {
    if (this.#observer === undefined) this.#buffer('synced', node, records)
    else this.#observer.synced?.(node, records)
  }

  // Requests, answers and clock changes need no buffer, because clients and faults begin only after the cluster has started.
  requested(node: string, request: number, body: ClientRequest, timeUs: number): void {
    this.#observer?.requested?.(node, request, body, timeUs)
  }

  answered(node: string, request: number, timeUs: number, completion: Completion): void {
    this.#observer?.answered?.(node, request, timeUs, completion)
  }

  clockSet(node: string, ratePpm: number, jumpUs: number): void {
    this.#observer?.clockSet?.(node, ratePpm, jumpUs)
  }

  /**
   * Stores one event for the real observer. This is a separate method because a function that captures its arguments in
   * a closure allocates on every call, even if it skips the closure.
   */
  #buffer<Hook extends keyof ClusterObserver>(hook: Hook, ...args: Parameters<Required<ClusterObserver>[Hook]>): void {
    this.#buffered.push((observer) => (observer[hook] as ((...args: unknown[]) => void) | undefined)?.(...args))
  }
}
