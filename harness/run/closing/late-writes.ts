/** Where reads may be stale, a write that the final reads lack may only be late. So they are repeated for as long as that is open. */
import { durableWrites } from '../../../checkers/linearizability/durable-writes.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../contracts/checker.ts'
import type { Generator } from '../../contracts/generator.ts'
import { formatDurationMs } from '../../core/duration.ts'
import { HistoryBuilder } from '../../core/history/history-builder.ts'
import type { Op } from '../../core/history/op.ts'
import { PATIENCE_MS } from '../../core/silence.ts'
import { sleep } from '../../generator/sleep.ts'
import type { Stages } from './stages.ts'

/** The pauses double up to this length, because each round reads every key. */
const LONGEST_PAUSE_NS = 16e9

export class LateWrites {
  /** Says what the run waits for, for the status line. */
  awaited: string | undefined
  readonly #facts: RunFacts
  /** The ops are kept only in a run that may have to wait. */
  readonly #ops: Op[] | undefined

  constructor(facts: RunFacts) {
    this.#facts = facts
    if (facts.silenceMs !== undefined && durableWrites.applies(facts) === true) this.#ops = []
  }

  /** The caller passes every recorded op. */
  note(op: Op): void {
    this.#ops?.push(op)
  }

  /** `beganNs` is the time at which the last final reads began. */
  *wait(finalReads: () => Generator, beganNs: number): Stages {
    if (this.#ops === undefined) return
    const { silenceMs = 0 } = this.#facts
    const limitMs = silenceMs === Infinity ? PATIENCE_MS : silenceMs
    const untilNs = beganNs + limitMs * 1e6
    for (
      let [pauseNs, roundNs] = [1e9, beganNs];
      roundNs < untilNs;
      pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS)
    ) {
      // The last answer is recorded only after the conductor has asked for the next operation.
      const nowNs = yield sleep(1)
      if (!this.#isWriteAwaited(this.#ops)) break
      this.awaited = `acknowledged writes that no read has shown (up to ${formatDurationMs(limitMs)})`
      roundNs = yield sleep(Math.max(0, Math.min(pauseNs, untilNs - nowNs)))
      yield finalReads()
    }
    this.awaited = undefined
  }

  #isWriteAwaited(ops: readonly Op[]): boolean {
    const builder = new HistoryBuilder()
    for (const op of ops) builder.add(op)
    const { doubts = [] } = durableWrites.check(builder.finish(), this.#facts, DEFAULT_BUDGET)
    return doubts.some(({ code }) => code === 'delivery-pending')
  }
}
