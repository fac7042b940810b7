/**
 * Tracks which nodes of a simulated Raft cluster lead and since when, and notifies callers that wait for the next
 * election. Each step costs O(1).
 */
import type { SimRaft } from '../../contracts/sim-system.ts'

type Leading = { readonly term: number; readonly sinceUs: number }

export class LeaderWatch {
  readonly #raft: Pick<SimRaft, 'view'>
  /** The nodes that currently consider themselves leader. */
  readonly #leading = new Map<string, Leading>()
  #highestTerm = 0
  #waiting: (() => void)[] = []
  #isOn: boolean

  /**
   * With `isOn` set to false, leaders are not tracked until `begin` is called. That saves inspecting a node's state
   * after every simulated event while nobody needs the leader.
   */
  constructor(raft: Pick<SimRaft, 'view'>, isOn: boolean) {
    this.#raft = raft
    this.#isOn = isOn
  }

  /**
   * Starts tracking, given the states of the running nodes. A node that already leads counts as leader since `timeUs`.
   */
  begin(states: ReadonlyMap<string, unknown>, timeUs: number): void {
    if (this.#isOn) return
    this.#isOn = true
    for (const [node, state] of states) this.step(node, state, timeUs)
  }

  /**
   * Records whether the node is leader, after it has handled a simulated event. If it leads a higher term than any seen
   * so far, the callers that wait for an election are notified.
   */
  step(node: string, state: unknown, timeUs: number): void {
    if (!this.#isOn) return
    const { role, term } = this.#raft.view(state)
    const known = this.#leading.get(node)
    if (role !== 'leader') {
      if (known !== undefined) this.#leading.delete(node)
    } else if (known?.term !== term) {
      this.#leading.set(node, { term, sinceUs: timeUs })
      if (term > this.#highestTerm) this.#elected(term)
    }
  }

  /** A node whose process has ended is no longer a leader. */
  ended(node: string): void {
    this.#leading.delete(node)
  }

  /** Calls `elected` once, when a leader is next elected in a higher term than any seen so far. */
  onElection(elected: () => void): void {
    this.#waiting.push(elected)
  }

  /** Returns the leader with the highest term among these nodes. */
  leaderOf(nodes: readonly string[]): { readonly node: string; readonly sinceUs: number } | undefined {
    let found: (Leading & { readonly node: string }) | undefined
    for (const [node, leading] of this.#leading)
      if (nodes.includes(node) && (found === undefined || leading.term > found.term)) found = { node, ...leading }
    return found
  }

  #elected(term: number): void {
    this.#highestTerm = term
    const waiting = this.#waiting
    this.#waiting = []
    for (const elected of waiting) elected()
  }
}
