/** Ends the main phase before its time. Healing, the final reads and the full check follow as usual, and only that check gives the verdict. */
import type { Watch } from '../../contracts/checker.ts'
import { because } from '../../core/doubts/doubt.ts'
import { isPhaseOp, type Op } from '../../core/history/op.ts'
import { LENGTH_CHECKER, type RunRecord, type Sighting } from '../../core/results/record.ts'
import { type CheckResult, undecided } from '../../core/verdict.ts'

/** An end of the main phase that no violation has caused. With a `shortage`, the run is unknown at best. Without one, the user asked for it. */
export type Cut = { readonly shortage?: string; readonly advice?: string }

export type EarlyEndParts = {
  /** A checker that sees each op during the run, and ends the main phase at the first violation. */
  readonly watch?: Watch
  /** This function sees each op of the main phase, and ends that phase by returning a `Cut`. */
  readonly cutAt?: (op: Op) => Cut | undefined
}

export class EarlyEnd {
  readonly #parts: EarlyEndParts
  readonly #endMain: () => void
  #isMain = false
  /** The violation that ended the main phase, or undefined if there was none so far. */
  sighting: Sighting | undefined
  cut: (Cut & { readonly op: number; readonly timeNs: number }) | undefined

  constructor(parts: EarlyEndParts, endMain: () => void) {
    this.#parts = parts
    this.#endMain = endMain
  }

  /** The caller must pass every op to this method, in order. */
  note(op: Op): void {
    if (isPhaseOp(op)) this.#isMain = op.value.phase === 'main'
    else if (this.#isMain && this.sighting === undefined && this.cut === undefined) {
      this.sighting = this.#parts.watch?.note(op)
      const cut = this.sighting ? undefined : this.#parts.cutAt?.(op)
      this.cut = cut && { ...cut, op: op.index, timeNs: op.time }
      if (this.sighting ?? cut) this.#endMain()
    }
  }

  /** A shortage replaces the doubts that the run tested enough, since they would advise a longer run. */
  results(doubts: readonly CheckResult[]): readonly CheckResult[] {
    if (this.cut?.shortage === undefined) return doubts
    const ended = `the main phase ended after ${(this.cut.timeNs / 1e9).toFixed(1)} s to leave room for a verdict`
    return [
      undecided(LENGTH_CHECKER, because('out-of-room', `${ended}, because ${this.cut.shortage}`, this.cut.advice)),
    ]
  }

  fields(): Pick<RunRecord, 'stopped' | 'interruptedNs'> {
    if (this.sighting) return { stopped: this.sighting }
    return this.cut === undefined || this.cut.shortage ? {} : { interruptedNs: this.cut.timeNs }
  }
}
