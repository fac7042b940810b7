/**
 * Tracks the client requests that simulated nodes are working on, and builds the completions for requests that get no
 * answer. Partitions between nodes never cut a client's connection.
 */
import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { CompletionType } from '../../core/history/op.ts'
import type { Process } from './process.ts'

/** One client request. `isCompleted` is set once `done` was called, and any later result is ignored. */
export type SimCall = {
  readonly id: number
  readonly process: Process
  readonly request: ClientRequest
  readonly done: (completion: Completion) => void
  /** True for an operator's request, which is made at the node itself and has no network latency. */
  readonly isDirect: boolean
  isCompleted: boolean
}

/**
 * The requests that nodes have received and not yet answered. They are few and short-lived, and a small Map reallocates
 * its table at most removals, so they are kept in a list.
 */
export class OpenCalls {
  #calls: SimCall[] = []

  add(call: SimCall): void {
    this.#calls.push(call)
  }

  /** Removes and returns a request, or returns undefined if this node does not have it. */
  take(process: Process, id: number): SimCall | undefined {
    const calls = this.#calls
    const at = calls.findIndex((each) => each.id === id)
    const call = at === -1 ? undefined : calls[at]
    if (call?.process !== process) return undefined
    for (let i = at + 1; i < calls.length; i++) calls[i - 1] = calls[i] as SimCall
    calls.pop()
    return call
  }

  /**
   * Removes and returns the client requests that this node has not answered yet, in the order in which it received
   * them.
   */
  takeAll(process: Process): readonly SimCall[] {
    const calls = this.#calls.filter((call) => call.process === process)
    this.#calls = this.#calls.filter((call) => call.process !== process)
    return calls
  }
}

/** Returns a `fail` for a request that arrived while the node was not running, and so definitely did not happen. */
export function refused(call: SimCall): Completion {
  return unanswered(call, 'fail', 'refused', `${call.process.name} is not running`)
}

/**
 * Returns an `info` for a request whose node died while working on it. The request may have taken effect, or may
 * do so later.
 */
export function connectionLost(call: SimCall): Completion {
  return unanswered(call, 'info', 'connection-lost', `${call.process.name} died before it answered`)
}

/** Returns an `info` for a request that timed out, whose outcome is unknown. */
export function deadlineOver(call: SimCall): Completion {
  return unanswered(call, 'info', 'deadline', `no answer from ${call.process.name} within the deadline`)
}

function unanswered(call: SimCall, type: CompletionType, code: string, message: string): Completion {
  return { type, value: call.request.value, error: { code, message } }
}
