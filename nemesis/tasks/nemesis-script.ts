/** The nemesis executes a random schedule one action at a time, heals everything at the end, and waits for the recovery. */

import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { nodesHit } from '../../harness/contracts/nodes-hit.ts'
import { takesOut } from '../../harness/contracts/takes-out.ts'
import { InternalError } from '../../harness/core/errors.ts'
import { dependsOnLeader, type Fault, type PlannedFault } from '../../harness/core/faults/fault.ts'
import { plainFault } from '../../harness/core/plain-words.ts'
import type { Liveness } from '../../harness/core/results/liveness.ts'
import type { Task } from './ask.ts'
import {
  appliedDetail,
  type FaultLabel,
  type Holder,
  measureAll,
  performAll,
  recordMeasured,
  recordOf,
} from './fault-steps.ts'
import { type Recovered, recoverySteps } from './recovery-script.ts'

/**
 * An action of the nemesis. `recover` waits a limited time for the system to become available, and restarts stuck nodes
 * (recovery-script.ts). `catch-up` waits for the replicas (catch-up.ts). `turn` is the next step towards another leader (leader-turns.ts).
 */
export type NemesisAction =
  | { readonly do: 'apply'; readonly fault: number }
  | { readonly do: 'heal'; readonly fault: number }
  | { readonly do: 'heal-all' }
  | { readonly do: 'recover' }
  | { readonly do: 'catch-up' }
  | { readonly do: 'turn' }

/** Returns the nodes that the target of fault `id` refers to right now, or undefined if none of them may be hit. */
export type ResolveTarget = (
  fault: Fault,
  leader: string | undefined,
  id: number,
  inForce: readonly InForce[],
) => readonly string[] | undefined

export type InForce = { readonly planned: PlannedFault; readonly family: FaultFamily; readonly hit: readonly string[] }

/** The plans that run beside the random schedule. Faults of both share one numbering, and are all healed at the end. */
export interface PlansBeside {
  numberOf(planned: PlannedFault): number
  /** Returns the target, such as `leader`, to record in the history for a replayed fault whose nodes are fixed. */
  targetOf(planned: PlannedFault, leader: string | undefined): string
  inForce(): readonly InForce[]
  holders(): readonly Holder[]
  /** Stops the plans. Returns the tasks that heal their remaining faults, by the numbers of those faults. */
  stop(): Task<ReadonlyMap<number, Task>>
}

export type NemesisOptions = {
  readonly plans?: PlansBeside | undefined
  /** Set in fuzzing campaigns. Nemesis ops then record just the target nodes, so that stored histories still replay byte for byte. */
  readonly isCase?: true
  /** The user's limit on each wait after the last fault. */
  readonly recoveryMs?: number | undefined
  /** Returns the task of the action `catch-up`. */
  readonly awaitReplicas?: () => Task
  /** Returns the task of the action `turn`. */
  readonly turn?: () => Task | undefined
}

type Active = InForce & Holder & { readonly label: FaultLabel; readonly touched: readonly string[]; isHealing?: true }

export class Nemesis {
  /** Every fault of the schedule that has been applied, also if it is healed. */
  readonly injected: Holder[] = []
  readonly #schedule: ReadonlyMap<number, PlannedFault>
  readonly #families: ReadonlyMap<string, FaultFamily>
  readonly #nodes: readonly string[]
  readonly #resolve: ResolveTarget
  readonly #options: NemesisOptions
  readonly #inForce = new Map<number, Active>()
  #recovered: Recovered = {}

  constructor(
    schedule: readonly PlannedFault[],
    families: readonly FaultFamily[],
    nodes: readonly string[],
    resolve: ResolveTarget,
    options: NemesisOptions = {},
  ) {
    this.#schedule = new Map(schedule.map((planned) => [planned.id, planned]))
    this.#families = new Map(families.map((family) => [family.type, family]))
    this.#nodes = nodes
    this.#resolve = resolve
    this.#options = options
  }

  /** Describes the faults currently in force, such as 'kill n1,n2'. */
  inForce(): readonly string[] {
    return this.#allInForce().map(({ planned, hit }) => `${plainFault(planned.fault.type)} ${hit.join(',')}`)
  }

  /**
   * The reason why the system did not recover after all faults were healed. It is undefined if the system recovered.
   */
  get notRecovered(): string | undefined {
    return this.#recovered.failure
  }

  /**
   * The record of the system's recovery. It is undefined before recovery, and if the system cannot report stuck nodes.
   */
  get liveness(): Liveness | undefined {
    return this.#recovered.liveness
  }

  /** Returns the nodes that this fault of the schedule has hit, or undefined if it is not in force. */
  nodesHit(id: number): readonly string[] | undefined {
    return this.#inForce.get(id)?.touched
  }

  /** Returns true if a fault in force, of the schedule or of a plan, has disabled this node or cut it off. */
  isOut(node: string): boolean {
    return this.#allInForce().some(({ family, hit }) => hit.includes(node) && takesOut(family))
  }

  holders(): readonly Holder[] {
    return [...this.#inForce.values()].filter(({ isHealing }) => isHealing !== true)
  }

  *run(action: NemesisAction): Task {
    const { recoveryMs, awaitReplicas, turn } = this.#options
    if (action.do === 'apply') yield* this.#apply(action.fault)
    else if (action.do === 'heal') yield* this.#heal(action.fault)
    else if (action.do === 'heal-all') yield* this.#healAll()
    else if (action.do === 'recover') this.#recovered = yield* recoverySteps(recoveryMs)
    else if (action.do === 'turn') yield* turn?.() ?? []
    else if (this.notRecovered === undefined && awaitReplicas !== undefined) yield* awaitReplicas()
  }

  #allInForce(): readonly InForce[] {
    return [...this.#inForce.values(), ...(this.#options.plans?.inForce() ?? [])]
  }

  *#apply(id: number): Task {
    const planned = this.#schedule.get(id)
    const family = planned === undefined ? undefined : this.#families.get(planned.fault.type)
    if (planned === undefined || family === undefined)
      throw new InternalError('UNPLANNED_FAULT', `fault ${id} is not planned`)
    const { plans, isCase } = this.#options
    const { fault, nodes: fixed } = planned
    const byRole = dependsOnLeader(fault)
    const target =
      fixed !== undefined && plans !== undefined
        ? plans.targetOf(planned, byRole ? (yield { ask: 'leader' }).leader : undefined)
        : (fault.role ?? fault.target)
    const label = { family: fault.type, fault: plans?.numberOf(planned) ?? id, target }
    yield recordOf(label, 'planned', [], fault.parameters)
    if (planned.afterElectionNs !== undefined) yield { ask: 'election', delayNs: planned.afterElectionNs }
    const leader = byRole ? (yield { ask: 'leader' }).leader : undefined
    const hit = fixed ?? this.#resolve(fault, leader, id, this.#allInForce())
    if (hit === undefined || hit.length === 0) {
      const noLeader = byRole && leader === undefined
      yield recordOf(
        label,
        'skipped',
        [],
        noLeader ? 'no leader was known' : 'the target means no node that may be hit',
      )
      return
    }
    const applied = { id: label.fault, fault, hit, nodes: this.#nodes }
    const steps = family.apply(applied)
    const touched = isCase === true ? hit : nodesHit(steps, hit, this.#nodes, family)
    // Register the fault as active before injecting it, so that healing undoes it even if the injection fails halfway.
    this.#inForce.set(id, { planned, family, hit, applied, label, touched })
    this.injected.push({ family, applied })
    const { nowNs = 0 } = yield { ask: 'now' }
    const measured = yield* performAll(steps, () => plans?.holders() ?? [])
    const { nowNs: doneNs = 0 } = yield { ask: 'now' }
    yield recordOf(
      label,
      'applied',
      touched,
      isCase === true ? null : appliedDetail(steps, [nowNs, doneNs], hit, touched),
    )
    yield recordMeasured(label, touched, [...measured, ...(yield* measureAll(family, applied))])
  }

  *#heal(id: number): Task {
    const active = this.#inForce.get(id)
    if (active === undefined) return
    const { family, applied, label, touched } = active
    active.isHealing = true
    yield* performAll(family.heal(applied), () => this.#options.plans?.holders() ?? [])
    this.#inForce.delete(id)
    yield recordOf(label, 'healed', touched)
  }

  /** Heals the faults in the order in which they were applied, whether the schedule or a plan applied them. */
  *#healAll(): Task {
    const { plans } = this.#options
    const ofPlans = plans === undefined ? [] : [...(yield* plans.stop())]
    const own = [...this.#inForce].map(([id, { label }]) => [label.fault, this.#heal(id)] as const)
    for (const [, heal] of plans === undefined ? own : [...own, ...ofPlans].sort(([a], [b]) => a - b)) yield* heal
  }
}
