/** Tells from a fault's steps, and never from its family's name, whether the other nodes must replace a leader that it hits. */
import type { FaultFamily, FaultStep } from '../harness/contracts/nemesis.ts'
import type { Fault } from '../harness/core/faults/fault.ts'

/**
 * Returns true if the fault leaves the leader stopped, paused or unable to send to a majority. A leader that can still
 * send may stay leader. Random parameters, such as a partition's direction, are replaced by their defaults for this
 * test, because a user who aims `partition` at the leader means to cut it off.
 */
export function silencesLeader(family: FaultFamily, fault: Fault, leader: string, nodes: readonly string[]): boolean {
  const usual = { ...fault, parameters: { ...fault.parameters, ...family.planDefaults?.({}) } }
  return silencedBy(family.apply({ id: 0, fault: usual, hit: [leader], nodes }), nodes).includes(leader)
}

/** Returns the nodes that these steps of one fault leave stopped, paused or unable to send to a majority. */
export function silencedBy(steps: readonly FaultStep[], nodes: readonly string[]): readonly string[] {
  return nodes.filter((node) => isLeftDown(steps, node) || isUnheard(steps, node, nodes))
}

export function isLeftDead(steps: readonly FaultStep[], node: string): boolean {
  return isLeftDown(
    steps.filter((step) => step.do !== 'pause'),
    node,
  )
}

export function isLeftDown(steps: readonly FaultStep[], node: string): boolean {
  const last = steps.findLast(
    (step) => 'port' in step && (step.port === 'process' || step.port === 'shutdown') && step.nodes.includes(node),
  )
  return last !== undefined && last.do !== 'start' && last.do !== 'resume'
}

function isUnheard(steps: readonly FaultStep[], node: string, nodes: readonly string[]): boolean {
  const last = steps.findLast((step) => 'port' in step && step.port === 'links')
  if (last === undefined || !('grudge' in last)) return false
  const hearing = nodes.filter((at) => last.grudge[at]?.includes(node) !== true)
  // The others can elect only if the leader's side is under half of the cluster. With two nodes, the other may take over anyway.
  return hearing.length < nodes.length / 2 || (hearing.length === 1 && nodes.length === 2)
}
