/**
 * The simulator's admin port acts as an operator who asks the current leader for a leadership transfer or a membership
 * change. A membership change takes several steps and may be lost with its leader, so the operator keeps asking until
 * the system reports that nothing is left to do.
 */
import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { Measurement, PortCheck, PortStep } from '../../contracts/ports.ts'
import { requireNodes } from './port-names.ts'

/**
 * The functions with which leadership transfers and membership changes are sent to the simulated leader, and retried
 * after a delay.
 */
export type Operator = {
  /**
   * Sends a request to the leader and returns its immediate answer. Returns undefined if there is no leader or it does
   * not answer at once.
   */
  readonly askLeader: (request: ClientRequest) => Completion | undefined
  readonly after: (delayUs: number, act: () => void) => void
}

const TIMEOUT_US = 200_000

export class AdminPort {
  readonly #nodes: readonly string[]
  readonly #operator: Operator
  /** For each fault, true if the leader accepted its request. */
  readonly #taken = new Map<number, boolean>()
  /** The membership faults that found nobody to remove. */
  readonly #idle = new Set<number>()
  /** The latest member list that was asked for, whether or not the cluster has it yet. */
  #asked: readonly string[]
  /**
   * The member list that the latest membership change asked for. It is cleared once the cluster has that membership.
   */
  #wanted: { readonly nodes: readonly string[] } | undefined

  constructor(nodes: readonly string[], operator: Operator) {
    this.#nodes = nodes
    this.#asked = nodes
    this.#operator = operator
  }

  perform(step: Extract<PortStep, { port: 'admin' }>): void {
    if (step.do === 'end') {
      this.#taken.delete(step.fault)
      this.#idle.delete(step.fault)
      return
    }
    if (this.#taken.has(step.fault)) return
    if (step.do === 'transfer') {
      requireNodes(this.#nodes, [step.to])
      this.#taken.set(step.fault, this.#operator.askLeader({ f: 'transfer', value: step.to })?.type === 'ok')
      return
    }
    requireNodes(this.#nodes, step.nodes)
    this.#wanted = { nodes: step.nodes }
    this.#taken.set(step.fault, this.#askForMembers(this.#wanted))
    // The fault is a no-op if it removes no member, or if the leader already has these members, in which case `#wanted` was cleared.
    if (this.#wanted === undefined || this.#asked.every((node) => step.nodes.includes(node))) this.#idle.add(step.fault)
    this.#asked = step.nodes
  }

  measure({ fault }: Extract<PortCheck, { port: 'admin' }>): Measurement {
    const taken = this.#taken.get(fault)
    const detail = taken === undefined ? 'not asked' : taken ? 'taken' : 'refused'
    return { holds: taken === true, detail, ...(this.#idle.has(fault) && { changedNothing: true }) }
  }

  /** Requests a membership change, and repeats the request until it is complete or a newer one replaces it. */
  #askForMembers(wanted: { readonly nodes: readonly string[] }): boolean {
    if (this.#wanted !== wanted) return false
    const answer = this.#operator.askLeader({ f: 'members', value: wanted.nodes })
    if (answer?.type === 'ok' && answer.value === 'unchanged') this.#wanted = undefined
    else this.#operator.after(TIMEOUT_US, () => this.#askForMembers(wanted))
    return answer?.type === 'ok'
  }
}
