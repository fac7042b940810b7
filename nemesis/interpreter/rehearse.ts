/**
 * Executes plans against an imaginary cluster, in which every trigger fires and every role is filled at once. That finds mistakes
 * before a real cluster starts, in TypeScript plans too. It also tells the run which faults and triggers to prepare.
 */
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import type { Rehearsal } from '../../harness/contracts/rehearsal.ts'
import { HarnessError, UsageError } from '../../harness/core/errors.ts'
import type { FaultPlan, Trigger } from '../../harness/core/plan/step.ts'
import { usersPlacesIn } from '../../harness/core/plan/users-error.ts'
import { nodesLedBy, type Roles } from '../../harness/core/roles.ts'
import { type HostedCluster, LEADER_POLL_NS, SimHost } from '../tasks/sim-host.ts'
import { ImaginaryEvents } from './imaginary-events.ts'
import { electorate, MAJORITY_HINT } from './majority.ts'
import { Mistake } from './mistake.ts'
import { PlanRunner } from './runner.ts'
import { doubtText, type StepDoubt } from './step-log.ts'
import type { EventSource, Wanted } from './triggers.ts'

export type RehearsalSetting = {
  readonly nodes: readonly string[]
  readonly instances?: readonly string[]
  readonly roles?: Roles | undefined
  readonly hasLeader: boolean
  /** If true, clients find the leader themselves, so operations name no node. */
  readonly followsLeader?: boolean | undefined
  /** If false, the system cannot say whether a node is in sync. */
  readonly reportsSync?: boolean
  readonly seed: number
  /** Looks up a fault family. For an unknown name it may throw or return undefined. */
  family(type: string): FaultFamily | undefined
  /** The length of the run, if something fixes it. A step that cannot begin in that time is a mistake. */
  readonly timeNs?: number | undefined
  readonly toleranceNs?: number | undefined
  /** If true, no node leads while the faults leave no majority. Such a rehearsal ends at a step that waits for a leader in vain. */
  readonly needsMajority?: boolean
}

/**
 * Throws UsageError PLAN_MISTAKE for the first step that cannot work, and PluginError PLAN_THREW if a plan's own code throws. An
 * assertion that fails here proves nothing, and only ends the rehearsal of its steps.
 */
export function rehearse(plans: readonly FaultPlan[], setting: RehearsalSetting): Rehearsal {
  const cluster = new ImaginaryCluster(setting.nodes, setting.roles)
  if (setting.reportsSync !== false) cluster.status = () => []
  const families = new Set(plans.flatMap(({ uses = [] }) => uses))
  const events = new ImaginaryEvents()
  const host: SimHost = new SimHost(cluster, (family, { phase, nodes }) => {
    if (phase !== 'applied' && phase !== 'healed') return
    events.noteFault(phase, STOPPING.test(family) ? nodes : [], cluster.nowNs())
    if (setting.needsMajority) cluster.noteFault(nodes, electorate({ ...setting, host, faults: runner.faults }))
    const mayElect = DEPOSING.test(family) || family === 'cut'
    if (phase === 'applied' && mayElect && nodes.includes(cluster.leading)) events.noteElection(cluster.nowNs())
    if (phase === 'applied' && DEPOSING.test(family)) cluster.depose(nodes)
  })
  const triggers = new Map<string, Trigger>()
  const rehearsed: EventSource = {
    arm: (trigger) => void triggers.set(JSON.stringify(trigger), trigger),
    next(wanted) {
      const { on } = wanted.trigger
      if (on === 'new-leader' && setting.needsMajority && !cluster.hasNewLeader(wanted)) return undefined
      const node = on === 'operation' && setting.followsLeader === true ? '' : (wanted.nodes?.[0] ?? cluster.leading)
      return { node, timeNs: cluster.nowNs(), earliestNs: events.take(wanted, cluster.nowNs()) }
    },
  }
  const { timeNs = Number.POSITIVE_INFINITY } = setting
  const runner: PlanRunner = new PlanRunner(host, {
    ...setting,
    family(type, isNeeded) {
      const family = familyOrNone(setting, type, isNeeded)
      if (family !== undefined) families.add(type)
      return family
    },
    timeNs,
    rehearsed,
  })
  runner.start(plans, [])
  while (runner.log.doubts.length === 0 && cluster.advance());
  const [doubt] = runner.log.doubts
  const isLeaderless = setting.needsMajority === true && doubt?.hint === MAJORITY_HINT
  if (doubt !== undefined && !isLeaderless) throw mistakeOf(doubt)
  const { log, endedNs = 0, interpreter } = runner
  return {
    steps: log.steps,
    families: [...families],
    triggers: [...triggers.values()],
    lengthNs: endedNs,
    isEndless: interpreter.hasEndlessStep,
    ...(log.assertions.size > 0 && { cutShortAt: [...log.assertions.values()].map(usersPlacesIn) }),
    ...(isLeaderless && { leaderless: `${doubtText({ ...doubt, sentence: NO_MAJORITY })} ${MAJORITY_HINT}` }),
  }
}

function mistakeOf(doubt: StepDoubt): UsageError {
  const { hint, origin } = doubt
  return new UsageError('PLAN_MISTAKE', doubtText(doubt), {
    ...(hint && { hint }),
    facts: { plan: origin.plan, ...origin.place },
  })
}

const NO_MAJORITY = 'the timeline ends at this step, which waits for a leader while no node can reach a majority.'
/** An imaginary leader that has lost its majority steps down after this long, as a real one does after about an election timeout. */
const STEP_DOWN_NS = 1_000_000_000

/** In a dry run these faults depose the leader, so that the printed timeline resembles a real one. */
const DEPOSING = /^(kill|pause|power|partition|wipe|restore)$/
const STOPPING = /^(kill|power|graceful-stop|restart|wipe|restore)$/

function familyOrNone({ family }: RehearsalSetting, type: string, isNeeded = false): FaultFamily | undefined {
  try {
    return family(type)
  } catch (error) {
    if (!(error instanceof HarnessError && error.code === 'UNKNOWN_NEMESIS')) throw error
    if (isNeeded) throw new Mistake(error.message, error.hint)
    return undefined
  }
}

class ImaginaryCluster implements HostedCluster {
  readonly nodes: readonly string[]
  readonly ports: HostedCluster['ports'] = {
    names: [],
    perform: () => {},
    measure: () => ({ holds: true, detail: null }),
  }
  leading: string
  status?: () => []
  readonly #voters: readonly string[]
  readonly #wakes: { readonly timeNs: number; readonly wake: () => void }[] = []
  /** For each sequence of steps, the time at which it acts on the last election that it saw. */
  readonly #actsAtNs = new Map<Wanted['used'], number>()
  #electable: readonly string[]
  #stepsDownNs = 0
  #nowNs = 0
  #askedNs = Number.NEGATIVE_INFINITY

  constructor(nodes: readonly string[], roles: Roles | undefined) {
    this.nodes = nodes
    this.#voters = nodesLedBy(nodes, roles, nodes[0] ?? '')
    this.#electable = this.#voters
    this.leading = nodes[0] ?? ''
  }

  readonly nowNs = (): number => this.#nowNs
  readonly ready = (): boolean => true

  readonly wakeAt = (timeNs: number, wake: () => void): void => {
    const later = this.#wakes.findIndex((other) => other.timeNs > timeNs)
    this.#wakes.splice(later < 0 ? this.#wakes.length : later, 0, { timeNs, wake })
  }

  readonly leader = (): string | undefined => {
    if (this.#electable.length === 0) return this.#nowNs < this.#stepsDownNs ? this.leading : undefined
    // A plan step that keeps asking who leads is waiting for a new leader, so the dry run elects one.
    if (this.#nowNs === this.#askedNs + LEADER_POLL_NS) this.depose([this.leading])
    this.#askedNs = this.#nowNs
    this.#elect()
    return this.leading
  }

  /** Notes which nodes can still be elected after a fault on these nodes has begun or ended. */
  noteFault(hit: readonly string[], { electable }: { readonly electable: readonly string[] }): void {
    if (hit.includes(this.leading)) this.#stepsDownNs = this.#nowNs
    else if (this.#electable.length > 0) this.#stepsDownNs = this.#nowNs + STEP_DOWN_NS
    this.#electable = electable
  }

  /** A repeating step sees the next election only after its delay, because its own fault may take the majority away. */
  hasNewLeader({ used, afterNs = 0 }: Wanted): boolean {
    if (this.#nowNs < (this.#actsAtNs.get(used) ?? 0) || !this.#elect()) return false
    this.#actsAtNs.set(used, this.#nowNs + afterNs)
    return true
  }

  /** Replaces a leader that cannot reach a majority. Returns false if no node can. */
  #elect(): boolean {
    if (!this.#electable.includes(this.leading)) this.leading = this.#electable[0] ?? this.leading
    return this.#electable.length > 0
  }

  depose(nodes: readonly string[]): void {
    const voters = this.#voters
    if (nodes.includes(this.leading)) this.leading = voters[(voters.indexOf(this.leading) + 1) % voters.length] ?? ''
  }

  advance(): boolean {
    const next = this.#wakes.shift()
    this.#nowNs = Math.max(this.#nowNs, next?.timeNs ?? 0)
    next?.wake()
    return next !== undefined
  }
}
