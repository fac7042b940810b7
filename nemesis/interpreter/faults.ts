/**
 * Tracks the active faults of plans. It injects, flaps and heals them, and verifies in the background that each took
 * effect, so that a verification delays only the heal of its own fault.
 */
import type { AppliedFault, FaultFamily, FaultStep } from '../../harness/contracts/nemesis.ts'
import { nodesHit } from '../../harness/contracts/nodes-hit.ts'
import { TAKEN_OVER } from '../../harness/core/faults/applied-detail.ts'
import type { HeldCall } from '../../harness/core/faults/file-points.ts'
import type { HeldLine } from '../../harness/core/faults/held-lines.ts'
import type { Json } from '../../harness/core/json.ts'
import type { Host, Task } from '../tasks/ask.ts'
import {
  appliedDetail,
  type FaultLabel,
  type Holder,
  isConfirmed,
  type Measured,
  measureAll,
  performAll,
  recordMeasured,
  recordOf,
  takesTime,
} from '../tasks/fault-steps.ts'
import type { Origin } from './scope.ts'
import type { StepLog } from './step-log.ts'
import { type Bell, TaskGroup } from './waiting.ts'

/** A fault that a step asks for, with its nodes and parameters resolved. */
export type Injection = {
  readonly origin: Origin
  readonly text: string
  readonly family: FaultFamily
  /** The fault type as the plan spells it, which `heal` looks up. It may differ from `family`: a `partition` can be injected as `cut`. */
  readonly writtenAs?: string
  readonly named?: readonly string[]
  readonly label: FaultLabel
  readonly applied: AppliedFault
  readonly plannedNs: number
  readonly waitedNs: number
  readonly flapNs: number | undefined
  /** The log line at which a thread waits while the fault is injected. */
  readonly held?: HeldLine | undefined
  /** The call on a file at which a server waits while the fault is injected. */
  readonly heldCall?: HeldCall | undefined
}

export type ActiveFault = Omit<Injection, 'applied'> & {
  applied: AppliedFault
  /** The nodes that the fault really affected, which may differ from those selected for it. */
  hit: readonly string[]
  readonly beganNs: number
  /** The fault cannot be healed before this time, because its injection includes waits that last until then. */
  earliestEndNs: number
  /** `acting` means that an action of this fault on the cluster is under way. */
  state: 'acting' | 'measuring' | 'steady' | 'healing' | 'healed'
  isConfirmed: boolean
  /** A step is waiting to heal the fault, so a flapping fault must not be injected again. */
  isHealDue?: true
  countFlaps?: ReturnType<StepLog['add']>
}

type Flaps = { count: number; confirmed: number; lastMeasured?: Json }

/** The maximum number of tries to verify that a fault took effect. A failed try is repeated if another action overlapped it. */
const MEASUREMENTS_MAX = 4

export class PlanFaults {
  /** This function returns the faults in force of a random schedule that runs beside the plans. */
  scheduled: () => readonly Holder[] = () => []
  /** Every fault of the plans that has been applied, also if it is healed. */
  readonly injected: ActiveFault[] = []
  readonly #host: Host
  readonly #log: StepLog
  readonly #bell: Bell
  readonly #measurements: TaskGroup
  readonly #active = new Set<ActiveFault>()
  #count = 0
  #traps = 0
  /** Counts the started and finished actions on the cluster, to detect a change while a fault is being verified. */
  readonly #actions = { begun: 0, ended: 0 }

  /** `bell` wakes the waiting tasks whenever a fault changes its state. */
  constructor(host: Host, log: StepLog, bell: Bell) {
    this.#host = host
    this.#log = log
    this.#bell = bell
    this.#measurements = new TaskGroup(host)
  }

  /** The faults in force, in the order in which they began. */
  get active(): readonly ActiveFault[] {
    return [...this.#active]
  }

  get holders(): readonly ActiveFault[] {
    return this.active.filter((fault) => !isEnding(fault))
  }

  nextFault(): number {
    return this.#count++
  }

  nextTrap(): number {
    return this.#traps++
  }

  *measured(): Task {
    yield* this.#measurements.join()
  }

  /** Waits until process faults and holds on these nodes are verified, since a kill would make the verification of a pause fail. */
  *awaitProcesses(family: Pick<FaultFamily, 'needs'>, nodes: readonly string[]): Task {
    const isInTheWay = (other: ActiveFault): boolean =>
      // Only a fault that is in force can be taken over.
      ('takesOver' in family ? isBusy(other) : other.state === 'measuring') &&
      other.family.needs.some((port) => port === 'process' || port === 'lines') &&
      other.hit.some((node) => nodes.includes(node))
    if (family.needs.includes('process')) yield* this.#bell.until(() => !this.active.some(isInTheWay))
  }

  /**
   * Injects the fault and waits until it is active. With `background`, an injection that takes time only begins here, and continues in
   * that group. For exact replay, first yield `{ ask: 'turn' }` to get a unique timestamp.
   */
  *inject(injection: Injection, background?: TaskGroup): Task<ActiveFault> {
    const { family, label, applied } = injection
    const steps = family.apply(applied)
    const hit = nodesHit(steps, applied.hit, applied.nodes, family)
    const beganNs = this.#host.nowNs()
    const fault: ActiveFault = {
      ...injection,
      hit,
      beganNs,
      earliestEndNs: beganNs,
      state: 'acting',
      isConfirmed: false,
    }
    const order = this.#log.nextOrder()
    this.#active.add(fault)
    this.injected.push(fault)
    yield recordOf(label, 'planned', [], applied.fault.parameters)
    if ('takesOver' in family) yield* this.#takeOver(hit)
    const applying = this.#apply(fault, steps, order)
    // An upgrade is slow although `takesTime` does not say so, because its only step replaces a container.
    if (background !== undefined && (takesTime(steps) || family.needs.includes('version'))) background.spawn(applying)
    else yield* applying
    return fault
  }

  *#apply(fault: ActiveFault, steps: readonly FaultStep[], order: number): Task {
    const { origin, text, family, label, applied, plannedNs, waitedNs, flapNs, held, heldCall, hit, beganNs } = fault
    const measured = yield* this.#perform(fault, steps)
    const doneNs = this.#host.nowNs()
    const detail = appliedDetail(steps, [beganNs, doneNs], applied.hit, hit)
    if (detail?.beganNs !== undefined || family.needs.includes('requests')) fault.earliestEndNs = doneNs
    const caught = { ...(held && { held }), ...(heldCall && { heldCall }) }
    const more = { ...(flapNs !== undefined && { flapNs }), ...caught }
    yield recordOf(label, 'applied', hit, Object.keys(more).length === 0 ? detail : { ...detail, ...more })
    const waited = waitedNs > 0 && { waitedNs }
    fault.countFlaps = this.#log.add(
      origin,
      {
        did: 'inject',
        text,
        nodes: hit,
        ...(fault.named && { named: fault.named }),
        fault: label.fault,
        ...caught,
        plannedNs,
        ...waited,
        beganNs,
        doneNs,
      },
      order,
    )
    fault.state = 'measuring'
    this.#measurements.spawn(this.#confirm(fault, measured))
  }

  /**
   * Heals and injects the fault in turn until `endNs`, or until `isOver` holds or another step heals it. The times count from the
   * fault's start, so one slow step does not shift the rest.
   */
  *flap(fault: ActiveFault, flapNs: number, endNs: number, isOver: () => boolean): Task {
    const { family, origin, text } = fault
    const hasEnded = (): boolean => isOver() || fault.isHealDue === true || this.#host.nowNs() >= endNs
    const flaps: Flaps = { count: 1, confirmed: 0 }
    const measuring = new TaskGroup(this.#host)
    let isOnTime = true
    yield* this.#bell.until(() => !isBusy(fault))
    flaps.confirmed += Number(fault.isConfirmed)
    for (let turn = 1; fault.beganNs + turn * flapNs < endNs; turn++) {
      const dueNs = fault.beganNs + turn * flapNs
      if (yield* this.#bell.until(hasEnded, dueNs)) break
      yield { ask: 'turn' }
      if (hasEnded()) break
      if (isOnTime) isOnTime = this.#log.checkTime(origin, `a flap of '${text}'`, this.#host.nowNs(), dueNs)
      const isOn = turn % 2 === 0
      fault.state = 'acting'
      yield* this.#perform(fault, isOn ? family.apply(fault.applied) : family.heal(fault.applied))
      this.#set(fault, 'steady')
      flaps.count += Number(isOn)
      if (isOn && measuring.isIdle) measuring.spawn(this.#countFlap(fault, flaps))
    }
    const planned = Math.ceil((endNs - fault.beganNs) / (2 * flapNs))
    if (isOnTime && 2 * flaps.count <= planned && !isOver() && fault.isHealDue !== true)
      this.#log.doubt(origin, `'${text}' flapped only ${flaps.count} of ${planned} times`, 'Give `flap` a longer time.')
    this.#measurements.spawn(this.#endFlaps(fault, measuring, flaps))
  }

  /** Heals the fault unless another step has. `step` is absent for the heal at the end of the run. */
  *heal(fault: ActiveFault, step?: { readonly origin: Origin; readonly plannedNs: number; isOver(): boolean }): Task {
    fault.isHealDue = true
    do {
      yield* this.#bell.until(() => !isBusy(fault))
      if (step !== undefined && !isEnding(fault)) yield { ask: 'turn' }
    } while (isBusy(fault))
    if (step?.isOver() === true) return
    if (isEnding(fault)) {
      yield* this.#bell.until(() => fault.state === 'healed')
      return
    }
    const [beganNs, order] = [this.#host.nowNs(), this.#log.nextOrder()]
    this.#set(fault, 'healing')
    yield* this.#perform(fault, fault.family.heal(fault.applied))
    const { label, hit: nodes, earliestEndNs } = fault
    this.#active.delete(fault)
    yield recordOf(label, 'healed', nodes)
    if (step !== undefined) {
      const times = { plannedNs: Math.max(step.plannedNs, earliestEndNs), beganNs, doneNs: this.#host.nowNs() }
      this.#log.add(
        step.origin,
        { did: 'heal', text: `heal ${label.family}`, nodes, fault: label.fault, ...times },
        order,
      )
    }
    this.#set(fault, 'healed')
  }

  /** Registers a fault that a scenario's script has already injected and verified by itself, so that a plan step can heal it. */
  adopt(injection: Injection): void {
    const {
      origin,
      text,
      label,
      applied: { hit },
      plannedNs: beganNs,
    } = injection
    this.#active.add({ ...injection, hit, beganNs, earliestEndNs: beganNs, state: 'steady', isConfirmed: true })
    this.#log.add(origin, {
      did: 'inject',
      text,
      nodes: hit,
      fault: label.fault,
      plannedNs: beganNs,
      beganNs,
      doneNs: this.#host.nowNs(),
    })
  }

  /** Records that a script's command has ended the fault on these nodes. */
  *release(fault: ActiveFault, nodes: readonly string[]): Task {
    const { origin, label } = fault
    const nowNs = this.#host.nowNs()
    this.#narrow(fault, nodes)
    yield recordOf(label, 'healed', nodes)
    this.#log.add(origin, {
      did: 'heal',
      text: `heal ${label.family}`,
      nodes,
      fault: label.fault,
      plannedNs: nowNs,
      beganNs: nowNs,
      doneNs: nowNs,
    })
    if (fault.hit.length === 0) this.#forget(fault)
  }

  /** Ends the faults that only keep these nodes down, without starting the nodes. */
  *#takeOver(nodes: readonly string[]): Task {
    for (const other of this.active.filter(({ state }) => state === 'steady')) {
      const common = other.hit.filter((node) => nodes.includes(node))
      const heals = other.family.heal(other.applied)
      if (common.length === 0 || heals.length === 0 || heals.some((step) => step.do !== 'start')) continue
      this.#narrow(other, common)
      // The readers of a history take a fault as over once it has a heal.
      if (other.hit.length > 0) continue
      yield recordOf(other.label, 'healed', common, TAKEN_OVER)
      this.#forget(other)
    }
  }

  /** The fault stays in force on its other nodes. */
  #narrow(fault: ActiveFault, nodes: readonly string[]): void {
    fault.hit = fault.hit.filter((node) => !nodes.includes(node))
    fault.applied = { ...fault.applied, hit: fault.hit }
    if (fault.hit.length === 0) fault.isHealDue = true
  }

  #forget(fault: ActiveFault): void {
    this.#active.delete(fault)
    this.#set(fault, 'healed')
  }

  #set(fault: ActiveFault, state: ActiveFault['state']): void {
    fault.state = state
    this.#bell.ring()
  }

  #perform(fault: ActiveFault, steps: readonly FaultStep[]): Task<Measured> {
    return this.act(performAll(steps, () => [...this.holders.filter((other) => other !== fault), ...this.scheduled()]))
  }

  /** Every action on the cluster must go through here, so that the verification of a fault can detect a concurrent change. */
  *act<Result>(action: Task<Result>): Task<Result> {
    this.#actions.begun += 1
    const result = yield* action
    this.#actions.ended += 1
    return result
  }

  /** Checks that the fault is in force. `isDisturbed` is true if another action on the cluster overlapped the check. */
  *#measure({ family, applied }: ActiveFault): Task<{ readonly measured: Measured; readonly isDisturbed: boolean }> {
    const { ended } = this.#actions
    const measured = yield* measureAll(family, applied)
    return { measured, isDisturbed: this.#actions.begun > ended }
  }

  *#confirm(fault: ActiveFault, during: Measured): Task {
    let last = yield* this.#measure(fault)
    for (let count = 1; count < MEASUREMENTS_MAX && last.isDisturbed && !isConfirmed(last.measured); count++)
      last = yield* this.#measure(fault)
    const measured = [...during, ...last.measured]
    yield recordMeasured(fault.label, fault.hit, measured)
    fault.isConfirmed = isConfirmed(measured)
    if (fault.isConfirmed && !measured.some((each) => each?.changedNothing))
      this.#log.struck(fault.origin, fault.beganNs)
    if (!fault.isConfirmed)
      this.#log.doubt(
        fault.origin,
        `no measurement confirmed '${fault.text}' on ${fault.hit.join(', ')}${outputOf(fault.family, measured)}`,
        'The table of faults shows what was measured.',
      )
    this.#set(fault, 'steady')
  }

  *#countFlap(fault: ActiveFault, flaps: Flaps): Task {
    const { measured } = yield* this.#measure(fault)
    if (!isConfirmed(measured)) return
    flaps.confirmed += 1
    flaps.lastMeasured = measured.map((measurement) => measurement?.detail ?? null)
  }

  *#endFlaps(fault: ActiveFault, measuring: TaskGroup, flaps: Flaps): Task {
    yield* measuring.join()
    fault.countFlaps?.(flaps)
  }
}

/** Returns what the commands of a fault printed on their nodes, which usually says why they failed. */
function outputOf({ needs }: FaultFamily, measured: Measured): string {
  const byNode = measured.find((each) => each?.holds === false)?.detail
  if (!needs.includes('inside') || typeof byNode !== 'object' || byNode === null) return ''
  return ` (${[...new Set(Object.values(byNode))].join('; ')})`
}

function isBusy({ state }: ActiveFault): boolean {
  return state === 'acting' || state === 'measuring'
}

export function isEnding({ state }: ActiveFault): boolean {
  return state === 'healing' || state === 'healed'
}
