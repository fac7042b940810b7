/**
 * Records when nodes were "away": dead, starting, stalled or cut off from each other. Only near such a period may a service log a lost connection, or
 * exit and rely on its restart policy.
 */
import { knownFamily } from '../../../nemesis/index.ts'
import type { PortName, PortStep } from '../../contracts/ports.ts'
import type { FaultPhaseValue } from '../../core/history/op.ts'
import { AFTERMATH_NS } from '../../core/results/exits.ts'
import { type ActionTimes, type Life, SURVIVED_NS } from './causes.ts'

/**
 * `nodes` has one node, or both ends of a link. It is empty if all that is known is that connections may have broken. With `isStall`, the
 * node itself may have lost its sessions with all others, as after a pause.
 */
export type AwayPeriod = {
  readonly nodes: readonly string[]
  readonly fromNs: number
  toNs: number
  readonly isStall?: boolean
  readonly isDead?: true
  readonly failsFiles?: boolean
}

/** The nodes that one service depends on, and what shows that they serve again after a fault. */
export type Needs = {
  readonly node: string
  readonly needed: readonly string[]
  /** The nodes that clients call, whose readiness is therefore tested by a real request. Any other node may seem ready long before it serves. */
  readonly called: readonly string[]
  /** If true, the service may use its broker only in the background. That it answers requests then does not show that the broker is back. */
  readonly hasConsumers: boolean
}

const STALLING: readonly PortName[] = ['process', 'lines', 'cpu', 'clock', 'wall-clock']
/** A step of these ports ends when it returns, as a kill does. How long a server then stays dead is recorded from its exit and its next start. */
const BRIEF: readonly PortName[] = ['resets', 'inside', 'admin', 'shutdown']
const LASTING: readonly string[] = ['pause', 'hold', 'squeeze', 'set', 'jump', 'drop', 'slow', 'fill']

export class Absences {
  readonly all: AwayPeriod[] = []
  readonly #nodes: readonly string[]
  readonly #inForce = new Map<string, readonly AwayPeriod[]>()
  readonly #dueNs = new Map<number, number>()

  constructor(nodes: readonly string[]) {
    this.#nodes = nodes
  }

  note(step: PortStep, { beganNs, doneNs }: ActionTimes): void {
    const isKill = step.do === 'kill' || step.do === 'power'
    const isStall = STALLING.includes(step.port) && !isKill
    const absenceOf = (nodes: readonly string[], toNs: number): AwayPeriod => ({
      nodes,
      fromNs: beganNs,
      toNs,
      isStall,
      failsFiles: toNs === Infinity && step.port === 'disk' && /^(fail|fill)/.test(step.do),
    })
    const places = this.#placesOf(step)
    const isBrief = isKill || BRIEF.includes(step.port)
    this.all.push(...[[], ...(isBrief ? places : [])].map((nodes) => absenceOf(nodes, doneNs)))
    if (isBrief) return
    // A step with a fault id is healed as a whole. Any other, such as a pause, is healed node by node.
    const parts = 'fault' in step ? [[step.fault, places] as const] : places.map((nodes) => [nodes, [nodes]] as const)
    for (const [part, hit] of parts) {
      const id = `${step.port} ${part}`
      // A user's fault runs one command to begin, and another to heal.
      const begins =
        step.port === 'exec' ? !this.#inForce.get(id)?.length : LASTING.includes(step.do) || step.do.startsWith('fail')
      this.#replace(id, doneNs, begins ? hit.map((nodes) => absenceOf(nodes, Infinity)) : [])
    }
  }

  /** Returns when the fault was due, because it may act before it is recorded as applied. */
  noteFault({ fault, phase }: FaultPhaseValue, timeNs: number): number {
    if (phase === 'planned') this.#dueNs.set(fault, timeNs)
    const fromNs = this.#dueNs.get(fault) ?? timeNs
    if (phase === 'applied') this.#replace(`fault ${fault}`, timeNs, [{ nodes: [], fromNs, toNs: Infinity }])
    if (phase === 'healed') this.#replace(`fault ${fault}`, timeNs, [])
    return fromNs
  }

  noteServer(node: string, state: 'dead' | 'ready', fromNs: number): void {
    this.#replace(node, fromNs, state === 'dead' ? [{ nodes: [node], fromNs, toNs: Infinity, isDead: true }] : [])
  }

  #replace(id: string, timeNs: number, begun: readonly AwayPeriod[]): void {
    for (const period of this.#inForce.get(id) ?? []) period.toNs = timeNs
    this.#inForce.set(id, begun)
    this.all.push(...begun)
  }

  #placesOf(step: PortStep): readonly (readonly string[])[] {
    const links = 'grudge' in step ? step.grudge : 'links' in step ? step.links : undefined
    if (links !== undefined) return Object.entries(links).flatMap(([to, senders]) => senders.map((from) => [to, from]))
    if (['clients', 'connections', 'client-delay'].includes(step.port)) return []
    // A change of the leader or the members concerns all nodes.
    const nodes = step.port === 'admin' ? this.#nodes : 'nodes' in step ? step.nodes : []
    return nodes.map((node) => [node])
  }
}

/** Returns true if a fault of this family ends the processes that it hits, and does not just stall them. */
export function endsProcesses(type: string): boolean {
  return knownFamily(type)?.effects?.includes('stops-node') === true
}

/** Returns true if something that the service needs was away in one of these periods, close enough to the exit that ended this life. */
export function wasAnyAway(periods: readonly AwayPeriod[], life: Life, needs: Needs): boolean {
  const { node, needed } = needs
  const matters = ({ nodes, isStall }: AwayPeriod): boolean =>
    nodes.length > 0 && nodes.every((each) => needed.includes(each) || (each === node && (isStall || nodes.length > 1)))
  return needed.length > 0 && periods.some((period) => matters(period) && isNear(period, life, needs))
}

/**
 * A running service may notice a broken connection only when it next uses it. So its exit is excused for a while after the period. A service that
 * started after the period has no such connection, and is excused only until the other node is seen to serve.
 */
function isNear({ nodes, fromNs, toNs, isDead }: AwayPeriod, life: Life, { called, hasConsumers }: Needs): boolean {
  const { startNs, exitNs, reportedNs, servedNs = -Infinity } = life
  // Two services that die together must not excuse each other.
  if (isDead && fromNs >= exitNs) return false
  if (fromNs > reportedNs || exitNs > toNs + AFTERMATH_NS) return false
  const isNew = startNs > toNs
  if (isNew && nodes.every((node) => called.includes(node))) return false
  return servedNs <= toNs + (isNew && !hasConsumers ? 0 : SURVIVED_NS)
}
