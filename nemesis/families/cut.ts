/**
 * The fault `cut` drops the packets between two groups of nodes, and leaves their links to all others alone. Only a plan can name two
 * groups. `lag` delays these packets instead, and `cut-port` and `lag-port` do the same to one TCP port. `reset-connections` ends
 * the TCP connections between the groups.
 */

import type { AppliedFault, FaultFamily } from '../../harness/contracts/nemesis.ts'
import { PluginError } from '../../harness/core/errors.ts'
import type { Fault, Grudge } from '../../harness/core/faults/fault.ts'
import { GOOD, NO_TCP_PORTS, type QualityCheck } from '../../harness/core/faults/link-quality.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import { TCP_PORT } from '../../harness/core/plan/grammar.ts'
import type { PlanFamily } from './built-in-family.ts'
import { isolate, union } from './grudge.ts'
import { QUALITY, QUALITY_FAULT } from './packet.ts'

export const cut: FaultFamily = {
  type: 'cut',
  summary: 'cuts the links between two groups of nodes, in both directions or in one',
  sentence: 'Links between {nodes} were cut',
  needs: ['links'],
  targets: ['all'],
  minNodes: 2,
  hitsChosen: true,
  plan: (_random, target) => ({ type: 'cut', target, parameters: { from: [], to: [], oneWay: false } }),
  apply: (applied) => [
    {
      port: 'links',
      do: 'drop',
      fault: applied.id,
      grudge: grudgeOf(applied),
      ...(applied.fault.parameters['passesHandshakes'] === true && { passesHandshakes: true }),
    },
  ],
  verify: (applied) => [{ port: 'links', grudge: grudgeOf(applied) }],
  heal: ({ id }) => [{ port: 'links', do: 'restore', fault: id }],
}

export const lag: PlanFamily = {
  ...cut,
  type: 'lag',
  summary: 'delays the packets between two groups of nodes',
  sentence: 'Links between {nodes} were slow',
  effects: ['slows'],
  needs: ['quality'],
  apply: (applied) => [{ ...badLinksOf(applied), do: 'set', fault: applied.id }],
  verify: (applied) => [badLinksOf(applied)],
  heal: QUALITY_FAULT.heal,
}

export const lagPort: PlanFamily = {
  ...lag,
  type: 'lag-port',
  summary: 'delays the packets of one TCP port between two groups of nodes',
  sentence: 'One port was slow on links between {nodes}',
  whyNotSimulated: NO_TCP_PORTS,
}

export const cutPort: PlanFamily = {
  ...lagPort,
  type: 'cut-port',
  summary: 'drops the packets of one TCP port between two groups of nodes',
  sentence: 'One port was cut on links between {nodes}',
  effects: [],
}

export const resetConnections: PlanFamily = {
  ...cut,
  type: 'reset-connections',
  summary: 'resets the TCP connections between two groups of nodes; new connections work',
  sentence: 'Connections between {nodes} were reset',
  needs: ['resets'],
  isInstant: true,
  endsAtOnce: true,
  apply: (applied) => [
    { port: 'resets', do: 'reset', fault: applied.id, links: grudgeOf(applied), ...tcpPortOf(applied.fault) },
  ],
  verify: ({ id }) => [{ port: 'resets', fault: id }],
  heal: () => [],
}

function tcpPortOf(fault: Fault): { readonly tcpPort?: number } {
  return 'port' in fault.parameters ? { tcpPort: readParameter(fault, TCP_PORT, 'port') } : {}
}

function badLinksOf(applied: AppliedFault): QualityCheck {
  const { fault } = applied
  const harm = 'delayUs' in fault.parameters ? { delayUs: readParameter(fault, QUALITY, 'delayUs') } : { lossPpm: 1e6 }
  return { port: 'quality', links: grudgeOf(applied), quality: { ...GOOD, ...harm }, ...tcpPortOf(fault) }
}

/** The groups may overlap, as in `cut: [leader, all]`. A node never loses its link to itself. */
function grudgeOf({ fault, nodes }: AppliedFault): Grudge {
  const [from, to] = [readSide(fault, 'from', nodes), readSide(fault, 'to', nodes)]
  const direction = fault.parameters['oneWay'] === true ? 'outbound' : 'both'
  return union(...from.map((node) => isolate([node], to, direction)))
}

function readSide({ type, parameters }: Fault, name: string, nodes: readonly string[]): readonly string[] {
  const side = parameters[name]
  if (Array.isArray(side) && side.length > 0 && side.every((node) => nodes.includes(node))) return side
  const message = `a fault of the family '${type}' needs '${name}', a list of some of ${nodes.join(', ')}`
  throw new PluginError('FAULT_PARAMETERS', message, { facts: { type, parameters } })
}
