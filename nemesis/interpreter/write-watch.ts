/** Follows the writes of a run, to tell whether some nodes can commit. */

import { isClientOp, type Op } from '../../harness/core/history/op.ts'
import { fieldsIn, type Json } from '../../harness/core/json.ts'
import { outageKindOf } from '../../harness/core/outages/requests.ts'
import { isPlainRead, type Steering } from '../../harness/core/outages/steering.ts'

export class WriteWatch {
  /** The start of each process's open write. */
  readonly #open = new Map<number, number>()
  /** For each node, when its latest successful write was sent. The key is undefined for clients that find the leader themselves. */
  readonly #latest = new Map<string | undefined, number>()
  readonly #steering: Steering

  constructor(steering: Steering = { functions: {} }) {
    this.#steering = steering
  }

  note(op: Op): void {
    if (!isClientOp(op)) return
    if (op.type === 'invoke') {
      // Taking a message needs a commit too.
      if (outageKindOf(op, this.#steering) && !isPlainRead(op, this.#steering)) this.#open.set(op.process, op.time)
      return
    }
    const sentNs = this.#open.get(op.process)
    this.#open.delete(op.process)
    if (sentNs !== undefined && op.type === 'ok' && !isRefusal(op.value))
      this.#latest.set(op.node, Math.max(sentNs, this.#latest.get(op.node) ?? 0))
  }

  /** Returns true if a write has succeeded that was sent to one of these nodes after this time. */
  hasSucceeded(sinceNs: number, nodes: readonly string[]): boolean {
    return [...nodes, undefined].some((node) => (this.#latest.get(node) ?? -1) > sinceNs)
  }
}

/** Detects a compare-and-set that did not match. A system may answer it without a log entry, so it does not prove a commit. */
function isRefusal(value: Json): boolean {
  return value === false || fieldsIn(value)['applied'] === false
}
