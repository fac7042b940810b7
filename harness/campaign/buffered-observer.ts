/**
 * Buffers the events of a starting cluster until the real observer exists, and then passes them on. The real observer
 * needs the start time of the run, which is known only once the cluster is up. Startup ends within a minute of
 * simulated time, which bounds the buffer.
 */
import type { Ending } from '../../checkers/raft/monitor/monitor.ts'
import type { ClusterObserver } from '../../checkers/raft/monitor/watch.ts'

export class BufferedObserver implements ClusterObserver {
  #observer: ClusterObserver | undefined
  #kept: ((observer: ClusterObserver) => void)[] = []

  /** Passes the buffered events to `observer`. Later events go to it directly. */
  tell(observer: ClusterObserver): void {
    this.#observer = observer
    for (const told of this.#kept) told(observer)
    this.#kept = []
  }

  step(node: string, state: unknown, timeUs: number): void {
    if (this.#observer === undefined) this.#keep('step', node, state, timeUs)
    else this.#observer.step(node, state, timeUs)
  }

  sent(from: string, to: string, message: unknown, timeUs: number): void {
    if (this.#observer === undefined) this.#keep('sent', from, to, message, timeUs)
    else this.#observer.sent(from, to, message, timeUs)
  }

  started(node: string, timeUs: number): void {
    if (this.#observer === undefined) this.#keep('started', node, timeUs)
    else this.#observer.started(node, timeUs)
  }

  ended(node: string, timeUs: number, how: Ending): void {
    if (this.#observer === undefined) this.#keep('ended', node, timeUs, how)
    else this.#observer.ended(node, timeUs, how)
  }

  /**
   * This is a separate method because a function that captures its arguments in a closure allocates on every call, even
   * if it skips the closure.
   */
  #keep<Hook extends keyof ClusterObserver>(hook: Hook, ...told: Parameters<ClusterObserver[Hook]>): void {
    this.#kept.push((observer) => (observer[hook] as (...told: unknown[]) => void)(...told))
  }
}
