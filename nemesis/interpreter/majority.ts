/** Works out whether the faults in force leave a majority that could elect a leader, so that a step that waits in vain can say so. */
import type { FaultStep } from '../../harness/contracts/nemesis.ts'
import type { Grudge } from '../../harness/core/faults/fault.ts'
import { listed } from '../../harness/core/listed.ts'
import { nodesLedBy, nodesOfKind, nodesWithClients, type Roles } from '../../harness/core/roles.ts'
import type { PlanFaults } from './faults.ts'
import { Missed, RunEnded } from './mistake.ts'

export const MAJORITY_HINT =
  'If the system elects by majority, no leader can come. Heal a fault before this step, or let one end while the step waits.'

type Setting = {
  readonly host: { readonly nodes: readonly string[] }
  readonly roles?: Roles | undefined
  readonly faults: PlanFaults
}

/**
 * A node is electable if it runs, and can exchange messages with a majority of the voters. These need not reach each other. A
 * flapping fault does not count, since an election may fit between two flaps.
 */
export function electorate({ host: { nodes }, roles, faults }: Setting) {
  const controllers = nodesOfKind(nodes, roles, 'controller')
  const voters = nodesLedBy(nodes, roles, controllers[0] ?? nodesWithClients(nodes, roles)[0] ?? '')
  const steady = [...faults.holders.filter(({ flapNs }) => flapNs === undefined), ...faults.scheduled()]
  const effects = steady.map(({ family, applied }) => family.apply(applied))
  const stopped = effects.flatMap(nodesStoppedBy)
  const cuts = effects.flat().flatMap(linksCutBy)
  const running = voters.filter((node) => !stopped.includes(node))
  const isLinked = (a: string, b: string): boolean =>
    a === b || !cuts.some((cut) => cut[a]?.includes(b) || cut[b]?.includes(a))
  // After a change of the membership, fewer nodes may be a majority.
  const hasOtherMembers = effects.flat().some((step) => step.do === 'members')
  const needed = hasOtherMembers ? 1 : Math.floor(voters.length / 2) + 1
  const electable = running.filter((node) => running.filter((other) => isLinked(node, other)).length >= needed)
  return { voters, running, electable, needed }
}

/** Adds the lack of a majority to the failure of a step that needed a leader. A longer wait would then be no remedy. */
export function notingLostMajority(setting: Setting, missed: Missed): Missed {
  const { voters, running, electable, needed } = electorate(setting)
  if (electable.length > 0) return missed
  const stopped = voters.filter((node) => !running.includes(node))
  const causes = [
    ...(stopped.length > 0 ? [`stopped ${listed(stopped)}`] : []),
    ...(running.length >= needed ? [`cut links between ${listed(running)}`] : []),
  ]
  const message = `${missed.message}. By then, no node could reach a majority, because faults had ${causes.join(', and ')}`
  return missed instanceof RunEnded ? new RunEnded(message, MAJORITY_HINT) : new Missed(message, MAJORITY_HINT)
}

/** Returns the nodes that are dead or paused after these steps of one fault, which may also restart them. */
function nodesStoppedBy(steps: readonly FaultStep[]): readonly string[] {
  const stopped = new Set<string>()
  for (const step of steps) {
    if (!('port' in step) || (step.port !== 'process' && step.port !== 'shutdown')) continue
    for (const node of step.nodes)
      if (step.do === 'start' || step.do === 'resume') stopped.delete(node)
      else stopped.add(node)
  }
  return [...stopped]
}

function linksCutBy(step: FaultStep): readonly Grudge[] {
  if (!('port' in step)) return []
  if (step.port === 'links' && step.do === 'drop') return [step.grudge]
  if (step.port !== 'quality' || step.do !== 'set' || step.tcpPort !== undefined) return []
  return step.quality.clogged || step.quality.lossPpm >= 1e6 ? [step.links] : []
}
