/**
 * A recovery counts only if the system achieves it alone, and ordeal's next fault could cure it. So this watch holds back the faults whose
 * times ordeal chooses, while something stands still. Whoever chose the time, it reports what stood still for the whole recovery time, and
 * resumed after a later fault. What never resumes is left to the closing phase and the checkers.
 *
 *     faults   [pause]                             [kill]
 *     writes   ..xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx.....
 *                    |<----- recovery time ------>|
 */
import { because, type Doubt, type DoubtCode } from '../../core/doubts/doubt.ts'
import { Calm } from '../../core/history/calm.ts'
import { type ClientOp, type FaultOp, isClientOp, isPhaseOp, type Op } from '../../core/history/op.ts'
import { faultText, timeText } from '../../core/outages/standstill.ts'

export type Standstill = {
  readonly code: DoubtCode
  /** A clause that says what stood still, such as 'n2 took no write'. */
  readonly what: string
  readonly lengthNs: number
  readonly lastError?: string | undefined
  hasEnded(): boolean
}

/** One kind of thing that can stand still. `calmNs` is the time since which no fault has been in force. */
export type Awaited = {
  note?(op: ClientOp, calmNs: number | undefined): void
  /** Returns true if something stands still, and may yet go on in its time. */
  isDue(nowNs: number, calmNs: number): boolean
  /** Returns what has stood still for all its time, and no longer waits for that. */
  giveUp?(nowNs: number, calmNs: number): readonly Standstill[]
}

type GivenUp = Standstill & { readonly atNs: number }

/** A fault that waits asks again within this time. */
const SHOWN_NS = 250e6

export class StandstillWatch {
  #doubt: Doubt | undefined
  readonly #awaited: readonly Awaited[]
  readonly #calm = new Calm()
  readonly #givenUp: GivenUp[] = []
  /** The last fault that was injected. */
  #cure: string | undefined
  #isMain = false
  #heldNs = -Infinity

  constructor(awaited: readonly Awaited[]) {
    this.#awaited = awaited
  }

  /** Returns true while the next fault must wait. */
  readonly holdsBack: (nowNs: number) => boolean = (nowNs) => {
    const { sinceNs } = this.#calm
    if (sinceNs === undefined || this.#doubt !== undefined) return false
    const isHeld = this.#awaited.some((each) => each.isDue(nowNs, sinceNs))
    if (isHeld) this.#heldNs = nowNs
    return isHeld
  }

  /** Says what the next fault waits for, for the status line. */
  awaitedAt(timeNs: number): string | undefined {
    return this.#isMain && timeNs - this.#heldNs < SHOWN_NS ? 'a recovery before the next fault' : undefined
  }

  /** The caller passes every recorded op. */
  note(op: Op): void {
    if (this.#doubt !== undefined) return
    if (isPhaseOp(op)) this.#isMain = op.value.phase === 'main'
    else if (isClientOp(op)) this.#noteRequest(op)
    else this.#noteFault(op)
  }

  #noteFault(op: FaultOp): void {
    const { f, time, value } = op
    const calmNs = this.#calm.note(op)
    if (calmNs !== undefined && this.#isMain)
      for (const standstill of this.#awaited.flatMap((each) => each.giveUp?.(time, time - calmNs) ?? []))
        this.#givenUp.push({ ...standstill, atNs: time })
    // A fault may have its effect before its injection is recorded.
    if (value.phase === 'planned' || value.phase === 'applied') this.#cure = faultText(f, value.nodes, time)
    if (value.phase === 'skipped') this.#cure = undefined
  }

  #noteRequest(op: ClientOp): void {
    for (const each of this.#awaited) each.note?.(op, this.#calm.sinceNs)
    if (op.type === 'ok') this.#doubt = this.doubt
  }

  /** The first standstill that ended after a later fault. Further ones mostly have the same cause. */
  get doubt(): Doubt | undefined {
    const ended = this.#givenUp.find((each) => each.hasEnded())
    if (this.#doubt !== undefined || ended === undefined) return this.#doubt
    const { code, what, lengthNs, atNs, lastError } = ended
    const span = `for ${Math.floor(lengthNs / 1e9)} s until ${timeText(atNs)}`
    const cure = this.#cure === undefined ? '' : `, and that ended only after ordeal had injected ${this.#cure}`
    const sentence = `${what} ${span}, with no fault in force${cure}`
    const period = { fromNs: atNs - lengthNs, toNs: atNs - 1 }
    return { ...because(code, sentence), period, ...(lastError && { lastError }) }
  }
}
