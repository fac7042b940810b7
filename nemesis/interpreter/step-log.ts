/** Collects what the steps of the plans did, and the reasons to doubt that the run tested what the plans ask for. */

import { because } from '../../harness/core/doubts/doubt.ts'
import { type FaultPlan, type PlanStep, type StepOutcome, TOLERANCE_NS } from '../../harness/core/plan/step.ts'
import { placeText } from '../../harness/core/plan/text.ts'
import { isUsersFile } from '../../harness/core/plan/users-error.ts'
import { PLAN_CHECKER } from '../../harness/core/results/record.ts'
import type { StepRecord, WaitRecord } from '../../harness/core/results/step-record.ts'
import { type CheckResult, concluded, type FailedAssertion } from '../../harness/core/verdict.ts'
import type { Origin } from './scope.ts'

export type StepDoubt = {
  readonly origin: Origin
  readonly sentence: string
  readonly hint?: string | undefined
  readonly isMistake?: boolean
}

/** The verdict quotes at most this many missed or late steps. One late step often makes all later ones late. */
const DOUBTS_SHOWN = 3
/** How late an event-triggered fault may begin and still count. On containers it may queue behind a kill, which takes hundreds of ms. */
const AIM_TOLERANCE_NS = 500_000_000

const WAITS = ['wait', 'choose', 'await-ready', 'await-sync']
const WAITS_MAX = 1_000

export function seconds(timeNs: number): string {
  return `${Number((timeNs / 1e9).toFixed(3))} s`
}

export function doubtText({ origin: { plan, place }, sentence }: StepDoubt): string {
  return `${place === undefined ? `plan '${plan}'` : placeText(place)}: ${sentence}`
}

export const NO_FAULT_HINT = 'Add a fault or an assertion. To test without faults, give `--nemesis none`'

/** Returns the names of the plans that tested nothing, because they assert nothing and have no fault among these steps. */
export function idlePlans(plans: readonly FaultPlan[], steps: readonly StepRecord[]): readonly string[] {
  const hasFault = (name: string): boolean => steps.some(({ plan, did }) => plan === name && did === 'inject')
  // Code continues past a fault that the user skips, and may assert there.
  const judged = plans.filter(({ body, skipped = [] }) => typeof body !== 'function' || skipped.length === 0)
  return judged.flatMap(({ name, needsFault }) => (needsFault === true && !hasFault(name) ? name : []))
}

export class StepLog {
  plans: readonly FaultPlan[] = []
  /** True if one of the plans was generated to aim faults at rare events, as with `--nemesis aimed`. */
  isAimed = false
  /** The assertions that have failed, in order, each with the error that it threw. */
  readonly assertions: Map<FailedAssertion, unknown> = new Map()
  readonly waits: WaitRecord[] = []
  /** For each kind of event, such as an election, the number of faults that targeted it, began soon enough and took effect. */
  readonly #hits = new Map<string, number>()
  readonly #steps = new Map<number, StepRecord>()
  #order = 0
  readonly #doubts: StepDoubt[] = []
  readonly #toleranceNs: number | undefined

  /** `toleranceNs` is how late a step may begin. If given, it overrides the limits that plans and steps set themselves. */
  constructor(toleranceNs?: number) {
    this.#toleranceNs = toleranceNs
  }

  get steps(): readonly StepRecord[] {
    return [...this.#steps].sort(([a], [b]) => a - b).map(([, step]) => step)
  }

  get doubts(): readonly StepDoubt[] {
    return this.#doubts
  }

  /** Reserves a position in the log when an action begins, so that the action is listed before the triggers that it fires. */
  nextOrder(): number {
    return this.#order++
  }

  /** Records a step. The returned function adds how often a flapping fault was applied, which is known only at its end. */
  add(
    origin: Origin,
    step: Omit<StepRecord, 'plan' | 'place'>,
    order: number = this.nextOrder(),
  ): (flaps: NonNullable<StepRecord['flaps']>) => void {
    const { plan, place } = origin
    const record: StepRecord = { plan, ...(place && { place }), ...step }
    this.#steps.set(order, record)
    if (step.did !== 'trigger')
      this.checkTime(origin, `'${step.text}'`, step.beganNs - (step.waitedNs ?? 0), step.plannedNs)
    return (flaps) => {
      this.#steps.set(order, { ...record, flaps })
    }
  }

  /** Notes when a step of the user's code ended, if it is one that leaves no other record. Assertions often compare these times. */
  noteWait({ action, place, when, isBackground }: PlanStep, outcome: StepOutcome | undefined): void {
    if (!WAITS.includes(action.do) || when !== undefined || isBackground || this.waits.length >= WAITS_MAX) return
    if (outcome && place && isUsersFile(place)) this.waits.push({ place, nodes: outcome.nodes, timeNs: outcome.timeNs })
  }

  /** Returns whether the action `what` began on time. If it was too late, this also records a reason for an unknown verdict. */
  checkTime(origin: Origin, what: string, beganNs: number, plannedNs: number): boolean {
    const toleranceNs = this.#toleranceNs ?? origin.toleranceNs ?? TOLERANCE_NS
    if (beganNs - plannedNs <= toleranceNs) return true
    const late = `${what} was due at ${seconds(plannedNs)} and began ${seconds(beganNs - plannedNs)} late`
    this.doubt(
      origin,
      `${late}, which is more than the tolerance of ${seconds(toleranceNs)}`,
      'Give the steps more time, or raise `--tolerance`.',
    )
    return false
  }

  doubt(origin: Origin, sentence: string, hint?: string, isMistake: boolean = false): void {
    if (isMistake || origin.isAimed !== true) this.#doubts.push({ origin, sentence, hint, isMistake })
  }

  /** Counts a fault as a hit on its target event if it began soon enough after that event. */
  struck({ moment, aimedNs }: Origin, beganNs: number): void {
    if (moment === undefined || aimedNs === undefined || beganNs - aimedNs > AIM_TOLERANCE_NS) return
    this.#hits.set(moment, (this.#hits.get(moment) ?? 0) + 1)
  }

  /** The result is valid if every step ran on time, and otherwise unknown. For `--nemesis aimed`, one fault that hit its event is enough. */
  result(): CheckResult {
    const moments = this.isAimed && { moments: Object.fromEntries(this.#hits) }
    const common = { checker: PLAN_CHECKER, anomalies: [], stats: { steps: this.#steps.size, ...moments } }
    const [first] = this.#doubts
    if (first === undefined && this.isAimed && this.#hits.size === 0) {
      const sentence = `no aimed fault was in force after beginning within ${seconds(AIM_TOLERANCE_NS)} of its time`
      const advice = 'Give a longer `--time`, or use a less busy machine'
      return { ...common, ...concluded([], because('fault-missing', sentence, advice)) }
    }
    const [idle] = first === undefined && this.assertions.size === 0 ? idlePlans(this.plans, this.steps) : []
    if (idle !== undefined) {
      const sentence = `the plan '${idle}' injected no fault, and asserted nothing`
      return { ...common, ...concluded([], because('fault-missing', sentence, NO_FAULT_HINT)) }
    }
    if (first === undefined) return { ...common, verdict: 'valid' }
    const more = this.#doubts.length - DOUBTS_SHOWN
    const shown = [...this.#doubts.slice(0, DOUBTS_SHOWN).map(doubtText), ...(more > 0 ? [`and ${more} more`] : [])]
    const advice = first.hint?.replace(/\.$/, '')
    return { ...common, ...concluded([], because('plan-not-followed', shown.join('; '), advice)) }
  }
}
