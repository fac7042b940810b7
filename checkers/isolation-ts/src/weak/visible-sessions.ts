/**
 * Enforces the rule of read atomic that a read must see the writes of the earlier committed transactions of its
 * session.
 */
import type { Meter } from '../budget.ts'
import { COMMITTED } from '../indexed/columns.ts'
import type { Observation } from '../reads/observe.ts'
import { NO_READ } from '../reads/reads.ts'
import type { Demands } from './demands.ts'

export class VisibleSessions {
  readonly #observation: Observation
  readonly #demands: Demands
  readonly #meter: Meter
  /**
   * The writes seen so far, as one linked list for each key, latest first. Sessions are processed one after another, so
   * the writes numbered from `#firstOfSession` on belong to the current session.
   */
  readonly #latestWrite: Int32Array
  readonly #earlierWrite: Int32Array
  readonly #writerOf: Int32Array
  #count = 0
  #firstOfSession = -1

  constructor(observation: Observation, demands: Demands, meter: Meter) {
    const { keyCount, writes } = observation.indexed
    this.#observation = observation
    this.#demands = demands
    this.#meter = meter
    this.#latestWrite = new Int32Array(keyCount).fill(-1)
    this.#earlierWrite = new Int32Array(writes.count)
    this.#writerOf = new Int32Array(writes.count)
  }

  showAll(): void {
    const { indexed, participants } = this.#observation
    for (const [session, txns] of Map.groupBy(participants, (txn) => indexed.history[txn]?.session)) {
      this.#firstOfSession = this.#count
      if (session !== undefined) txns.forEach(this.#execute, this)
    }
  }

  #execute(txn: number): void {
    const { indexed, reads } = this.#observation
    const { keys, starts, statuses } = indexed.columns
    const { written } = indexed.writes
    for (let read = starts[txn] as number; read < (starts[txn + 1] as number); read++) {
      if (reads.from[read] === NO_READ) continue
      const key = keys[read] as number
      for (
        let write = this.#latestWrite[key] as number;
        write >= this.#firstOfSession;
        write = this.#earlierWrite[write] as number
      ) {
        this.#demands.mustSee(read, this.#writerOf[write] as number)
        // For a register or list, stop after the session's latest writer. Its earlier writers already precede that one,
        // so they need no edges.
        if (!indexed.writes.commute(key)) break
        this.#meter.spend(1)
      }
    }
    if (statuses[txn] !== COMMITTED) return
    for (let item = written.starts[txn] as number; item < (written.starts[txn + 1] as number); item++) {
      const key = written.items[item] as number
      this.#writerOf[this.#count] = txn
      this.#earlierWrite[this.#count] = this.#latestWrite[key] as number
      this.#latestWrite[key] = this.#count++
    }
  }
}
