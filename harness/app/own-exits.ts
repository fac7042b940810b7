/**
 * Ordeal restarts an instance that exits, as a restart policy would. That excuses an exit while the instance starts, and while a fault
 * may have taken away something that it needs. Any fault counts, since even the kill of another instance changes a consumer's group.
 */
import type { ExitDetails } from '../contracts/watch.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { isFaultOp, type Op } from '../core/history/op.ts'
import { AFTERMATH_NS } from '../core/results/exits.ts'

export class OwnExits {
  readonly #inForce = new Set<number>()
  /** The first unexplained exit of each instance. */
  readonly #doubts = new Map<string, Doubt>()
  #lastFaultMs = -Infinity

  get doubts(): readonly Doubt[] {
    return [...this.#doubts.values()]
  }

  note(op: Op): void {
    if (!isFaultOp(op)) return
    const { fault, phase } = op.value
    // A fault may act before it is recorded as applied.
    if (phase === 'planned' || phase === 'applied') this.#inForce.add(fault)
    if (phase === 'skipped' || phase === 'healed') this.#inForce.delete(fault)
    if (phase === 'healed') this.#lastFaultMs = performance.now()
  }

  /** The caller passes the exits of instances that had begun to work. */
  noteExit(node: string, { how, lines = [] }: ExitDetails = {}): void {
    const isExplained = this.#inForce.size > 0 || performance.now() - this.#lastFaultMs < AFTERMATH_NS / 1e6
    if (isExplained || this.#doubts.has(node)) return
    const sentence = `${node} exited${how === undefined ? '' : ` with ${how}`}, and no fault explains that`
    const doubt = because('unexpected-exit', sentence, "Look for the cause in that instance's log")
    this.#doubts.set(node, { ...doubt, ...(lines.length > 0 && { log: { node, lines } }) })
  }
}
