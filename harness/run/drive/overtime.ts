/**
 * Lets a run go on until each requested fault has come. Spare faults follow the drawn ones, each of them alone, and a spare is
 * injected only if its request is still open. A run that repeats a stored one also lasts until each stored fault has come.
 *
 *     drawn      ..[kill:leader]..[partition]..[kill:all]..[kill]..|
 *     executed   ..[kill:leader          ]........[partition       | ]....[kill:all]
 *                                                                  ^ --time
 */
import { nextTick } from '../../../nemesis/schedule/adaptive-generator.ts'
import { RECOVERY_WAIT_NS } from '../../../nemesis/schedule/failovers.ts'
import { overtimeMs, RECOVERY_MS } from '../../core/defaults.ts'
import type { PlannedFault } from '../../core/faults/fault.ts'
import { isFaultOp, type Op } from '../../core/history/op.ts'
import type { Schedule } from '../../core/results/record.ts'
import { fulfils, isPlannedFor, requestText } from '../../core/results/requested-faults.ts'
import type { NemesisRequest, Scenario } from '../../core/scenario.ts'

/** A first spare may still meet a server that is starting, or an election. */
const SPARES_PER_REQUEST = 2
const QUIET_MS = 1_000

/** Draws the faults of another scenario on the same cluster. */
export type DrawFor = (scenario: Scenario) => Schedule

export class Overtime {
  /** The drawn faults, followed by the spares. */
  readonly schedule: PlannedFault[]
  hasUsedSpare = false
  readonly #scenario: Scenario
  readonly #plannedEndNs: () => number
  readonly #spares = new Map<number, NemesisRequest>()
  /** The ids of the drawn faults that came in the stored run, and have not come in this one yet. */
  readonly #owed: Set<number>
  /** The run gives up if no fault has begun or ended for this long. */
  readonly #timeoutNs: number
  #open: readonly NemesisRequest[]
  #lastActionNs = -Infinity
  #lastFulfilledNs = 0
  #finishedNs = Infinity
  /** The time for which faults have waited for recoveries. */
  #postponedNs = 0

  constructor(
    scenario: Scenario,
    drawn: Schedule,
    drawFor: DrawFor,
    plannedEndNs: () => number,
    repeatedFaults: readonly number[] = [],
  ) {
    const { nemeses, quietTime, recoveryMs = 0 } = scenario
    this.schedule = [...drawn]
    this.#scenario = scenario
    this.#plannedEndNs = plannedEndNs
    this.#owed = new Set(drawn.map(({ id }) => id)).intersection(new Set(repeatedFaults))
    // A family that the cluster cannot have was never drawn.
    this.#open = nemeses.filter(({ family }) => drawn.some(({ fault }) => fault.type === family))
    const models = this.#open.flatMap((request) => {
      const model =
        drawn.find((planned) => isPlannedFor(planned, request)) ?? drawFor({ ...scenario, nemeses: [request] })[0]
      return model === undefined ? [] : { request, model }
    })
    const quietNs = (quietTime?.minMs ?? QUIET_MS) * 1e6
    const waits = quietTime === undefined && { awaitsRecoveryNs: RECOVERY_WAIT_NS }
    let healedNs = drawn.reduce((last, { atNs, durationNs }) => Math.max(last, atNs + durationNs), 0)
    let id = drawn.reduce((last, planned) => Math.max(last, planned.id), 0)
    for (const { request, model } of Array.from({ length: SPARES_PER_REQUEST }, () => models).flat()) {
      this.#spares.set(++id, request)
      this.schedule.push({ ...model, ...waits, id, atNs: healedNs + quietNs })
      healedNs += quietNs + model.durationNs
    }
    const longestNs = this.schedule.reduce((most, { durationNs }) => Math.max(most, durationNs), quietNs)
    this.#timeoutNs = longestNs + Math.max(recoveryMs, RECOVERY_MS) * 1e6
  }

  note(op: Op): void {
    if (!isFaultOp(op)) return
    this.#lastActionNs = op.time
    this.hasUsedSpare ||= this.#spares.has(op.value.fault)
    if (this.#owed.delete(op.value.fault)) this.#lastFulfilledNs = op.time
    if (op.value.phase !== 'verified') return
    const open = this.#open.filter((request) => !fulfils({ type: op.f, target: op.value.target }, request))
    if (open.length < this.#open.length) [this.#open, this.#lastFulfilledNs] = [open, op.time]
  }

  /** Returns true if this fault of the schedule should still be injected. */
  wants({ id }: PlannedFault, timeNs: number): boolean {
    const request = this.#spares.get(id)
    if (request !== undefined) return this.#open.includes(request)
    return timeNs < this.#plannedEndNs() || this.#owed.has(id)
  }

  /** Notes that the next fault still waits for a recovery. That wait has its own limit, so it does not use up the overtime. */
  postpone(timeNs: number): void {
    this.#postponedNs += timeNs - Math.max(0, this.#lastActionNs)
    this.#lastActionNs = timeNs
  }

  /** Notes that no fault is left to inject or to heal. */
  finish(timeNs: number): void {
    this.#finishedNs = Math.min(this.#finishedNs, timeNs)
  }

  /**
   * The time at which the main phase ends, as far as is known now. A fault that comes late still gets its full length. Overtime ends on
   * the grid of the faults, so that the written plan repeats a simulated run exactly.
   */
  get endNs(): number {
    const plannedNs = this.#plannedEndNs()
    if (this.#open.length === 0 && this.#owed.size === 0 && this.#lastFulfilledNs < plannedNs) return plannedNs
    const overNs = Math.min(this.#finishedNs, this.#lastActionNs + this.#timeoutNs)
    const allowedNs = overtimeMs(this.#scenario.timeMs) * 1e6 + Math.ceil(this.#postponedNs / 1e9) * 1e9
    return overNs <= plannedNs ? plannedNs : Math.min(nextTick(overNs), plannedNs + allowedNs)
  }

  /** The requested faults that have not come yet, such as `kill:all`. */
  get missing(): readonly string[] {
    return [...new Set(this.#open.map(requestText))]
  }

  /** Says what the run waits for, if it is in overtime. */
  awaitedAt(timeNs: number): string | undefined {
    if (timeNs < this.#plannedEndNs() || timeNs >= this.endNs) return undefined
    const [first, ...others] = this.missing
    if (first === undefined) return this.#owed.size > 0 ? 'the last faults of the stored run' : 'the last fault to end'
    return `the fault ${first}${others.length === 0 ? '' : ` and ${others.length} more`}`
  }
}
