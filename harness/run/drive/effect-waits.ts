/**
 * Makes the next fault wait for the inputs of the workload `eventually` that have had no effect yet. An input is "overtaken" once a read shows the
 * effect of a later input, but not its own. The "aftermath" of a fault is the time until `JUST_HEALED_NS` after its heal.
 */
import { type WatchedInput, WorkWatch } from '../../../nemesis/interpreter/work-watch.ts'
import { RECOVERY_MS } from '../../core/defaults.ts'
import { effectRulesOf } from '../../core/eventually.ts'
import type { ClientOp } from '../../core/history/op.ts'
import type { Scenario } from '../../core/scenario.ts'
import type { Awaited, Standstill } from './standstill-watch.ts'

/** An input that is sent this soon after a heal may still meet the fault's damage, such as a dead connection in a pool. */
export const JUST_HEALED_NS = 1e9

/** The least time that an application gets to retry an input, even if `quiet` is shorter. `--recovery-time` replaces it. */
export const RETRY_MS = 10_000

export class EffectWaits implements Awaited {
  readonly #work: WorkWatch
  readonly #mayLose: boolean
  /** How long an overtaken input may wait. It is at least as long as the final reads would wait before they call it lost. */
  readonly #strandedNs: number
  /** How long the application may go without any effect after a heal. */
  readonly #stuckNs: number
  /** The last time at which an input that was sent before the end of the aftermath showed its effect. */
  #movedNs = 0
  #outstanding = 0
  /** The time at which the first input that was sent after the last heal showed its effect. */
  #workingNs = 0
  #hasGivenUp = false
  /** The outstanding inputs that later ones have overtaken, each with the time at which a read first showed that. */
  readonly #overtaken = new Map<WatchedInput, number>()
  /** The longest delay of an overtaken input so far. Some applications always work out of order, so faults wait only for longer delays. */
  #usualDelayNs = 0

  constructor({ settings, recoveryMs }: Scenario) {
    const { consumers, each, quietMs, watchMs = 0, withinMs = 0 } = effectRulesOf(settings)
    this.#work = new WorkWatch(consumers)
    this.#mayLose = each === 'at-most-once'
    this.#strandedNs = Math.max(quietMs, watchMs, withinMs, recoveryMs ?? RETRY_MS) * 1e6
    this.#stuckNs = Math.max(this.#strandedNs, (recoveryMs ?? RECOVERY_MS) * 1e6)
  }

  note(op: ClientOp, calmNs: number | undefined): void {
    const work = this.#work
    const { shown, newestShownNs } = work
    work.note(op)
    if (op.type !== 'ok' || op.f !== 'read') return
    this.#noteOrder(op.time, calmNs ?? Infinity)
    if (calmNs === undefined) return
    if (newestShownNs < calmNs && work.newestShownNs >= calmNs) this.#workingNs = op.time
    const { length } = work.unshown(calmNs + JUST_HEALED_NS)
    if (work.shown > shown && length < this.#outstanding) this.#movedNs = op.time
    this.#outstanding = length
  }

  isDue(nowNs: number, calmNs: number): boolean {
    const isOwed = this.#work.newestShownNs < calmNs || (!this.#mayLose && this.#outstanding > 0)
    // Before the first fault, nothing shows that the application has ever worked.
    if (calmNs === 0 || this.#hasGivenUp) return false
    if (isOwed) return !this.#isOverdue(nowNs, calmNs)
    return (
      this.#overtakenFor(this.#usualDelayNs, nowNs, calmNs).length > 0 &&
      this.#overtakenFor(this.#strandedNs, nowNs, calmNs).length === 0
    )
  }

  /** Once an input has used up its time, the run cannot pass: the input is either lost or stranded. So later faults no longer wait. */
  giveUp(nowNs: number, calmNs: number): readonly Standstill[] {
    const work = this.#work
    const isStuck = work.newestShownNs < calmNs
    const ofFault = this.#isOverdue(nowNs, calmNs) ? work.unshown(calmNs + JUST_HEALED_NS) : []
    const inputs = ofFault.length > 0 || isStuck ? ofFault : this.#overtakenFor(this.#strandedNs, nowNs, calmNs)
    if (inputs.length === 0 || (this.#mayLose && !isStuck)) return []
    this.#hasGivenUp = true
    const lengthNs = nowNs - Math.max(this.#movedNs, calmNs, ...inputs.slice(-1).map(({ sentNs }) => sentNs))
    if (isStuck)
      return [
        { code: 'standstill', what: 'no input had its effect', lengthNs, hasEnded: () => work.newestShownNs >= calmNs },
      ]
    const what = `later inputs had their effects, but ${inputs.length === 1 ? '1 accepted input' : `${inputs.length} accepted inputs`} had none`
    return [{ code: 'stranded-work', what, lengthNs, hasEnded: () => inputs.some(({ isShown }) => isShown) }]
  }

  #noteOrder(nowNs: number, calmNs: number): void {
    for (const [input, sinceNs] of this.#overtaken) {
      if (!input.isShown) continue
      this.#overtaken.delete(input)
      if (input.sentNs > calmNs + JUST_HEALED_NS) this.#usualDelayNs = Math.max(this.#usualDelayNs, nowNs - sinceNs)
    }
    if (this.#mayLose) return
    for (const input of this.#work.unshown(this.#work.newestShownNs))
      if (!this.#overtaken.has(input)) this.#overtaken.set(input, nowNs)
  }

  /** Returns the inputs that were sent after the aftermath, and have been overtaken for longer than this. */
  #overtakenFor(lengthNs: number, nowNs: number, calmNs: number): readonly WatchedInput[] {
    return [...this.#overtaken].flatMap(([input, sinceNs]) =>
      input.sentNs > calmNs + JUST_HEALED_NS && nowNs - sinceNs > lengthNs ? input : [],
    )
  }

  #isOverdue(nowNs: number, calmNs: number): boolean {
    if (this.#work.newestShownNs < calmNs) return nowNs - Math.max(calmNs, this.#movedNs) >= this.#stuckNs
    return nowNs - Math.max(calmNs, this.#workingNs, this.#movedNs) >= this.#strandedNs
  }
}
