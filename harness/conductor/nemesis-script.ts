/**
 * Implements each action of the nemesis as a script: a generator function that yields one request at a time to its
 * driver and is resumed with the answer. The same script runs asynchronously on containers and synchronously in the
 * simulator.
 */
import type { FaultFamily, FaultStep } from '../contracts/nemesis.ts'
import type { Measurement, PortCheck, PortStep } from '../contracts/ports.ts'
import { InternalError } from '../core/errors.ts'
import { type Fault, isRole, type PlannedFault } from '../core/faults/fault.ts'
import type { FaultPhaseValue } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'
import type { Liveness, StuckNode } from '../core/results/liveness.ts'
import type { NemesisAction } from './protocol.ts'
import { type Recovered, recoverySteps } from './recovery-script.ts'

/**
 * A request that the nemesis yields to the code that runs it, such as "find the leader" or "perform this fault action".
 * In the `Answer`, the result of 'leader' is in `leader`, that of 'measure' in `measurement`, that of 'ready' in
 * `failure`, and that of 'available' in `standing`.
 */
export type Ask =
  | { readonly ask: 'leader' }
  | { readonly ask: 'perform'; readonly step: PortStep }
  | { readonly ask: 'measure'; readonly check: PortCheck }
  | { readonly ask: 'record'; readonly family: string; readonly value: FaultPhaseValue }
  /** Waits until every node answers, for at most `withinMs`. The default is the driver's time limit. */
  | { readonly ask: 'ready'; readonly withinMs?: number }
  /** Waits until no node blocks the system's availability, for at most the system's own time limit. */
  | { readonly ask: 'available' }
  | { readonly ask: 'wait'; readonly ms: number }
  /** Waits until `delayNs` after the next election, for at most the driver's time limit. */
  | { readonly ask: 'election'; readonly delayNs: number }

export type Answer = {
  readonly leader?: string
  readonly measurement?: Measurement
  /** The reason why the system is not ready. It is absent if the system is ready. */
  readonly failure?: string
  /** The result of waiting for availability. It is absent if the system cannot report which nodes are stuck. */
  readonly standing?: Standing
}

/**
 * The nodes that were stuck when the wait ended. If there are none, the system is available. Times count from the run's
 * start.
 */
export type Standing = {
  readonly withinMs: number
  readonly askedNs: number
  readonly nowNs: number
  readonly stuck: readonly StuckNode[]
}

export type NemesisScript = Generator<Ask, void, Answer>

/** Returns the nodes that the target of fault `id` refers to right now, or undefined if none of them may be hit. */
export type ResolveTarget = (
  fault: Fault,
  leader: string | undefined,
  id: number,
  inForce: readonly InForce[],
) => readonly string[] | undefined

export type InForce = { readonly planned: PlannedFault; readonly family: FaultFamily; readonly hit: readonly string[] }

export class Nemesis {
  readonly #schedule: ReadonlyMap<number, PlannedFault>
  readonly #families: ReadonlyMap<string, FaultFamily>
  readonly #nodes: readonly string[]
  readonly #resolve: ResolveTarget
  readonly #inForce = new Map<number, InForce>()
  #recovered: Recovered = {}

  constructor(
    schedule: readonly PlannedFault[],
    families: readonly FaultFamily[],
    nodes: readonly string[],
    resolve: ResolveTarget,
  ) {
    this.#schedule = new Map(schedule.map((planned) => [planned.id, planned]))
    this.#families = new Map(families.map((family) => [family.type, family]))
    this.#nodes = nodes
    this.#resolve = resolve
  }

  /** Describes the faults currently in force, such as 'kill n1,n2', in the order in which they were applied. */
  inForce(): readonly string[] {
    return [...this.#inForce.values()].map(({ planned, hit }) => `${planned.fault.type} ${hit.join(',')}`)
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

  *run(action: NemesisAction): NemesisScript {
    if (action.do === 'apply') yield* this.#apply(action.fault)
    else if (action.do === 'heal') yield* this.#heal(action.fault)
    else if (action.do === 'heal-all') yield* this.#healAll()
    else this.#recovered = yield* recoverySteps()
  }

  *#apply(id: number): NemesisScript {
    const planned = this.#schedule.get(id)
    const family = planned === undefined ? undefined : this.#families.get(planned.fault.type)
    if (planned === undefined || family === undefined)
      throw new InternalError('UNPLANNED_FAULT', `fault ${id} is not planned`)
    yield record(planned, 'planned', [], planned.fault.parameters)
    if (planned.afterElectionNs !== undefined) yield { ask: 'election', delayNs: planned.afterElectionNs }
    const byRole = isRole(planned.fault.target)
    const leader = byRole ? (yield { ask: 'leader' }).leader : undefined
    const hit = this.#resolve(planned.fault, leader, id, [...this.#inForce.values()])
    if (hit === undefined) {
      const noLeader = byRole && leader === undefined
      yield record(
        planned,
        'skipped',
        [],
        noLeader ? 'no leader was known' : 'the target means no node that may be hit',
      )
      return
    }
    const applied = { id, fault: planned.fault, hit, nodes: this.#nodes }
    // Register the fault as active before injecting it, so that healing undoes it even if the injection fails halfway.
    this.#inForce.set(id, { planned, family, hit })
    const measured: (Measurement | undefined)[] = []
    for (const step of family.apply(applied)) measured.push(...(yield* doStep(step)))
    yield record(planned, 'applied', hit, null)
    for (const check of family.verify(applied)) measured.push((yield { ask: 'measure', check }).measurement)
    const holds = measured.length > 0 && measured.every((measurement) => measurement?.holds === true)
    const details = measured.map((measurement) => measurement?.detail ?? 'not measured')
    yield record(planned, holds ? 'verified' : 'impugned', hit, details)
  }

  *#heal(id: number): NemesisScript {
    const inForce = this.#inForce.get(id)
    if (inForce === undefined) return
    const { planned, family, hit } = inForce
    for (const step of family.heal({ id, fault: planned.fault, hit, nodes: this.#nodes }))
      yield { ask: 'perform', step }
    this.#inForce.delete(id)
    yield record(planned, 'healed', hit, null)
  }

  *#healAll(): NemesisScript {
    for (const id of [...this.#inForce.keys()]) yield* this.#heal(id)
  }
}

/**
 * Performs one step of injecting a fault: an action on the cluster, a wait or a measurement. Returns the step's
 * measurement, if it has one. A wait for the nodes to answer that times out is noted, but does not make the fault
 * unconfirmed.
 */
function* doStep(step: FaultStep): Generator<Ask, readonly (Measurement | undefined)[], Answer> {
  if ('port' in step) yield { ask: 'perform', step }
  else if (step.do === 'wait') yield { ask: 'wait', ms: step.ms }
  else if (step.do === 'measure') return [(yield { ask: 'measure', check: step.check }).measurement]
  else {
    const { failure } = yield { ask: 'ready', withinMs: step.withinMs }
    // Keep only the first line of the failure. The rest is the log of the unresponsive node, which the run stores
    // anyway.
    const [why] = failure?.split('\n', 1) ?? []
    return [{ holds: true, detail: why === undefined ? 'all answer' : `not all answer: ${why}` }]
  }
  return []
}

function record(planned: PlannedFault, phase: FaultPhaseValue['phase'], nodes: readonly string[], detail: Json): Ask {
  const { type, target, role = target } = planned.fault
  return { ask: 'record', family: type, value: { fault: planned.id, phase, target: role, nodes, detail } }
}
