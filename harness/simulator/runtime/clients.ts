/**
 * Simulates client requests on their way to a node, while they wait there, and on their way back. world.ts makes the
 * node process a request.
 */
import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { Random } from '../../core/random.ts'
import { connectionLost, deadlineOver, OpenCalls, refused, type SimCall } from './calls.ts'
import { EVENT_KINDS } from './events.ts'
import { drawLatencyUs, type Latency } from './latency.ts'
import type { SimObserver } from './observer.ts'
import type { Process } from './process.ts'
import type { EventQueue } from './timeline.ts'

export class SimClients {
  readonly #timeline: EventQueue
  readonly #observer: SimObserver
  readonly #latency: Latency
  readonly #random: Random
  readonly #open = new OpenCalls()
  #next = 0

  constructor(timeline: EventQueue, observer: SimObserver, latency: Latency, random: Random) {
    this.#timeline = timeline
    this.#observer = observer
    this.#latency = latency
    this.#random = random
  }

  /** Sends a client's request to a node and starts its deadline. */
  invoke(process: Process, request: ClientRequest, deadlineMs: number, done: (completion: Completion) => void): void {
    const call: SimCall = { id: this.#next++, process, request, done, isDirect: false, isCompleted: false }
    this.#timeline.after(Math.max(0, Math.floor(deadlineMs * 1000)), { type: 'deadline', call })
    this.#timeline.after(this.#latencyUs(), { type: 'request', call })
  }

  /** Creates an operator's request, which has no network latency. The caller must pass it to `accept` at once. */
  direct(process: Process, request: ClientRequest, done: (completion: Completion) => void): SimCall {
    return { id: this.#next++, process, request, done, isDirect: true, isCompleted: false }
  }

  /** Hands a request to its node and returns true. If the node is dead, the request is refused instead. */
  accept(call: SimCall): boolean {
    const { process, id, request } = call
    if (!process.isRunning) {
      this.#complete(call, refused(call))
      return false
    }
    this.#timeline.happened(EVENT_KINDS.request, process, id)
    this.#observer.requested?.(process.name, id, request, this.#timeline.nowUs)
    this.#open.add(call)
    return true
  }

  /** Sends a node's reply to the client. Returns false if the node has no such open request. */
  answer(process: Process, request: number, completion: Completion): boolean {
    const call = this.#open.take(process, request)
    if (call === undefined) return false
    this.#observer.answered?.(process.name, request, this.#timeline.nowUs, completion)
    this.#complete(call, completion)
    return true
  }

  /** Completes all open requests of a node whose process has ended, as lost connections. */
  disconnectAll(process: Process): void {
    for (const call of this.#open.takeAll(process)) this.disconnect(call)
  }

  disconnect(call: SimCall): void {
    this.#complete(call, connectionLost(call))
  }

  /**
   * Passes the outcome of a request to the client's callback. If `completion` is omitted, the outcome is an `info` for
   * a timeout.
   */
  deliverResult(call: SimCall, completion: Completion = deadlineOver(call)): void {
    call.isCompleted = true
    this.#timeline.happened(EVENT_KINDS.completion, call.process, call.id)
    this.#hash(completion)
    this.#observer.completed?.(call.process.name, call.id, completion, this.#timeline.nowUs)
    call.done(completion)
  }

  #hash({ type, value, error }: Completion): void {
    const { hash } = this.#timeline
    hash.text(type)
    hash.value(value)
    if (error === undefined) return
    hash.text(error.code)
    hash.text(error.message)
  }

  /** Sends the result on its way to the client. */
  #complete(call: SimCall, completion: Completion): void {
    if (call.isDirect) {
      this.deliverResult(call, completion)
      return
    }
    this.#timeline.after(this.#latencyUs(), { type: 'completion', call, completion })
  }

  #latencyUs(): number {
    return drawLatencyUs(this.#random, this.#latency)
  }
}
