/** If reads may be stale, a write that the final reads miss may only be late. So they are repeated until it shows, or until its time is over. */
import { durableCommits } from '../../../checkers/isolation/durable-commits.ts'
import { durableWrites } from '../../../checkers/linearizability/durable-writes.ts'
import { type Checker, DEFAULT_BUDGET, type RunFacts } from '../../contracts/checker.ts'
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
  /** This checker tells whether a write is still awaited. A run that never has to wait has none, and keeps no ops. */
  readonly #checker: Checker | undefined
  readonly #ops: Op[] = []

  constructor(facts: RunFacts) {
    this.#facts = { ...facts, hasClosingPhase: true }
    if (facts.silenceMs !== undefined)
      this.#checker = [durableWrites, durableCommits].find((checker) => checker.applies(this.#facts) === true)
  }

  /** The caller passes every recorded op. */
  note(op: Op): void {
    if (this.#checker !== undefined) this.#ops.push(op)
  }

  /** `beganNs` is the time at which the last final reads began. */
  *wait(finalReads: () => Generator, beganNs: number): Stages {
    if (this.#checker === undefined) return
    const { silenceMs = 0 } = this.#facts
    const limitMs = silenceMs === Infinity ? PATIENCE_MS : silenceMs
    const untilNs = beganNs + limitMs * 1e6
    let roundNs = beganNs
    for (let pauseNs = 1e9; roundNs < untilNs; pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS)) {
      // Yield once first, because the conductor records the last answer only after it has asked for the next operation.
      const nowNs = yield sleep(1)
      // A round may itself wait for late replicas. Only a stated bound needs a read that begins after it.
      if ((silenceMs === Infinity && nowNs >= untilNs) || !this.#isWriteAwaited(this.#checker)) break
      this.awaited = `acknowledged writes that no read has shown (up to ${formatDurationMs(limitMs)})`
      roundNs = yield sleep(Math.max(0, Math.min(pauseNs, untilNs - nowNs)))
      yield finalReads()
    }
    this.awaited = undefined
  }

  #isWriteAwaited(checker: Checker): boolean {
    const builder = new HistoryBuilder()
    for (const op of this.#ops) builder.add(op)
    const { doubts = [] } = checker.check(builder.finish(), this.#facts, DEFAULT_BUDGET)
    return doubts.some(({ code }) => code === 'delivery-pending')
  }
}
