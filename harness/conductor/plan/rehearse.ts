/**
 * Executes plans against an imaginary cluster, in which every trigger fires and every role is filled at once. That finds mistakes
 * before a real cluster starts, in TypeScript plans too. It also tells the run which faults and triggers to prepare.
 */
import type { FaultFamily } from '../../contracts/nemesis.ts'
import type { Rehearsal } from '../../contracts/rehearsal.ts'
import { HarnessError, UsageError } from '../../core/errors.ts'
import type { FaultPlan, Trigger } from '../../core/plan/step.ts'
import { usersPlacesIn } from '../../core/plan/users-error.ts'
import { nodesLedBy, type Roles } from '../../core/roles.ts'
import { type HostedCluster, LEADER_POLL_NS, SimHost } from '../sim-host.ts'
import { ImaginaryEvents } from './imaginary-events.ts'
import { Mistake } from './mistake.ts'
import { PlanRunner } from './runner.ts'
import { doubtText } from './step-log.ts'
import type { EventSource } from './triggers.ts'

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
  const host = new SimHost(cluster, (family, { phase, nodes }) => {
    if (phase !== 'applied' && phase !== 'healed') return
    events.noteFault(phase, STOPPING.test(family) ? nodes : [], cluster.nowNs())
    const mayElect = DEPOSING.test(family) || family === 'cut'
    if (phase === 'applied' && mayElect && nodes.includes(cluster.leading)) events.noteElection(cluster.nowNs())
    if (phase === 'applied' && DEPOSING.test(family)) cluster.depose(nodes)
  })
  const triggers = new Map<string, Trigger>()
  const rehearsed: EventSource = {
    arm: (trigger) => void triggers.set(JSON.stringify(trigger), trigger),
    next: (wanted) => ({
      node:
        wanted.trigger.on === 'operation' && setting.followsLeader === true
          ? ''
          : (wanted.nodes?.[0] ?? cluster.leading),
      timeNs: cluster.nowNs(),
      earliestNs: events.take(wanted, cluster.nowNs()),
    }),
  }
  const { timeNs = Number.POSITIVE_INFINITY } = setting
  const runner = new PlanRunner(host, {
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
  if (doubt !== undefined) {
    const { hint, origin } = doubt
    throw new UsageError('PLAN_MISTAKE', doubtText(doubt), {
      ...(hint && { hint }),
      facts: { plan: origin.plan, ...origin.place },
    })
  }
  const { log, endedNs = 0, interpreter } = runner
  return {
    steps: log.steps,
    families: [...families],
    triggers: [...triggers.values()],
    lengthNs: endedNs,
    isEndless: interpreter.hasEndlessStep,
    ...(log.assertions.size > 0 && { cutShortAt: [...log.assertions.values()].map(usersPlacesIn) }),
  }
}

/** In a dry run these faults depose the leader, so that the printed timeline resembles a real one. */
const DEPOSING = /^(kill|pause|power|partition|wipe|restore)$/
const STOPPING = /^(kill|power|graceful-stop|wipe|restore)$/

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
  #nowNs = 0
  #askedNs = Number.NEGATIVE_INFINITY

  constructor(nodes: readonly string[], roles: Roles | undefined) {
    this.nodes = nodes
    this.#voters = nodesLedBy(nodes, roles, nodes[0] ?? '')
    this.leading = nodes[0] ?? ''
  }

  readonly nowNs = (): number => this.#nowNs
  readonly ready = (): boolean => true

  readonly wakeAt = (timeNs: number, wake: () => void): void => {
    const later = this.#wakes.findIndex((other) => other.timeNs > timeNs)
    this.#wakes.splice(later < 0 ? this.#wakes.length : later, 0, { timeNs, wake })
  }

  readonly leader = (): string => {
    // A plan step that keeps asking who leads is waiting for a new leader, so the dry run elects one.
    if (this.#nowNs === this.#askedNs + LEADER_POLL_NS) this.depose([this.leading])
    this.#askedNs = this.#nowNs
    return this.leading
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
