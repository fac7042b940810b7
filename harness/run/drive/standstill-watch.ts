/**
 * A recovery counts only if the system achieves it alone, but ordeal's next fault, such as a kill, could cure a hang. So while something
 * stands still, this watch holds back every fault whose time ordeal chooses. It reports whatever stood still for the whole recovery time
 * and resumed only after a later fault, even if the user chose that fault's time. The closing phase and the checkers report what never resumes.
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
  /** Returns true if something stands still, and its time to recover is not over yet. */
  isDue(nowNs: number, calmNs: number): boolean
  /** Returns what has not recovered in its time, and stops waiting for it. It is called when the next fault begins. */
  giveUp?(nowNs: number, calmNs: number): readonly Standstill[]
}

type GivenUp = Standstill & { readonly atNs: number }

/** A waiting fault calls `holdsBack` more often than this, so the status line shows the wait for this long after each call. */
const SHOWN_NS = 250e6

export class StandstillWatch {
  #doubt: Doubt | undefined
  readonly #awaited: readonly Awaited[]
  readonly #calm = new Calm()
  readonly #givenUp: GivenUp[] = []
  /** Describes the last fault that was injected, which may have ended a standstill. */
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
