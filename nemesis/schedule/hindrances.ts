/**
 * Tells where one fault keeps another from being confirmed on a real cluster. It reads what families and ports declare, and so holds
 * for a user's families too. The nemesis confirms each fault before it injects the next, so only the earlier one can be in the way.
 */
import type { AppliedFault, FaultFamily } from '../../harness/contracts/nemesis.ts'
import { type PortName, portFacts } from '../../harness/contracts/ports.ts'
import { isLeftDead, isLeftDown } from '../silences.ts'

/** A measurement may need a node's server to be alive, to execute code, or to be within the reach of clients. */
type Need = 'alive' | 'awake' | 'reachable'

export function hinders(earlier: FaultFamily, applied: AppliedFault, later: FaultFamily, node: string): boolean {
  const steps = earlier.apply(applied)
  // A server may exit under a fault whose steps kill nothing, such as a full disk.
  const mayExit = stopsNodes(earlier) && !earlier.needs.includes('process') && applied.hit.includes(node)
  const lacks: { readonly [need in Need]: boolean } = {
    alive: mayExit || isLeftDead(steps, node),
    awake: mayExit || isLeftDown(steps, node),
    reachable: steps.some((step) => step.do === 'cut' && step.nodes.includes(node)),
  }
  return later.needs.some((port) => needsOf(port, later).some((need) => lacks[need]))
}

function needsOf(port: PortName, family: FaultFamily): readonly Need[] {
  if (port === 'process') return stopsNodes(family) ? [] : ['alive']
  if (port === 'shutdown' || port === 'inside') return ['awake']
  const { affectsClients, usesServer } = portFacts(port)
  if (affectsClients) return ['alive', 'reachable']
  return usesServer || port === 'clock' || port === 'wall-clock' ? ['alive'] : []
}

function stopsNodes({ effects }: FaultFamily): boolean {
  return effects?.includes('stops-node') === true
}
