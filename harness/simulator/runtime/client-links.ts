/**
 * Simulates faults on the links from clients to nodes, which drop or hold requests. It draws no random numbers and
 * costs nothing while no such fault is active.
 */
import type { ClientMishap } from '../../core/faults/client-links.ts'
import type { SimCall } from './calls.ts'
import type { Process } from './process.ts'

type RequestEvent = { readonly type: 'request'; readonly call: SimCall }
type Held = { readonly fault: number; readonly mishap: ClientMishap }

export class ClientLinks {
  /** The active client link faults of each node. Unaffected nodes are absent. */
  readonly #held = new Map<Process, readonly Held[]>()
  #waiting: RequestEvent[] = []
  readonly #arrive: (event: RequestEvent) => void
  readonly #lose: (event: RequestEvent) => void

  /** `arrive` is called when a held request reaches its node, and `lose` when a request is dropped. */
  constructor(arrive: (event: RequestEvent) => void, lose: (event: RequestEvent) => void) {
    this.#arrive = arrive
    this.#lose = lose
  }

  isUnder(process: Process, mishap: ClientMishap): boolean {
    return this.#held.get(process)?.some((each) => each.mishap === mishap) === true
  }

  /** Starts cutting or stalling the node's client link for this fault. It is idempotent. */
  harm(process: Process, fault: number, mishap: ClientMishap): void {
    const others = (this.#held.get(process) ?? []).filter((each) => each.fault !== fault || each.mishap !== mishap)
    this.#held.set(process, [...others, { fault, mishap }])
  }

  /** Ends this fault on all nodes. The requests that it held continue in their original order. */
  restore(fault: number): void {
    for (const [process, all] of [...this.#held]) {
      const left = all.filter((each) => each.fault !== fault)
      if (left.length === 0) this.#held.delete(process)
      else this.#held.set(process, left)
    }
    for (const event of this.#waiting.splice(0)) if (this.passes(event)) this.#arrive(event)
  }

  /**
   * Returns true if the request arrives now. Otherwise it is dropped by a cut or held by a stall, and a cut takes
   * precedence.
   */
  passes(event: RequestEvent): boolean {
    if (this.#held.size === 0) return true
    const { process } = event.call
    if (this.isUnder(process, 'cut')) {
      this.#lose(event)
      return false
    }
    if (!this.isUnder(process, 'stall')) return true
    this.#waiting.push(event)
    return false
  }
}
