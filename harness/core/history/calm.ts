import { isFaultOp, type Op } from './op.ts'

/** Tracks the calm periods, in which no fault is in force. A fault counts from its op `planned`, because it may act before `applied` is recorded. */
export class Calm {
  /** The start of the present calm period. It is undefined while a fault is in force. */
  sinceNs: number | undefined = 0
  readonly #faults = new Set<number>()

  /** Returns the length of the calm period if this op ends one. */
  note(op: Op): number | undefined {
    if (!isFaultOp(op)) return undefined
    const { fault, phase } = op.value
    const { sinceNs } = this
    if (phase === 'healed' || phase === 'skipped') {
      this.#faults.delete(fault)
      if (this.#faults.size === 0) this.sinceNs = op.time
    }
    if (phase !== 'planned') return undefined
    this.#faults.add(fault)
    this.sinceNs = undefined
    return sinceNs === undefined ? undefined : op.time - sinceNs
  }
}
