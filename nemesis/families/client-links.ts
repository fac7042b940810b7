/**
 * Faults between clients and nodes. The nodes still reach each other, so a node that no client can reach keeps voting
 * and leading.
 */

import type { ClientMishap } from '../../harness/core/faults/client-links.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

export const clientCut = between('client-cut', 'cuts nodes off from clients alone', 'cut')

export const clientStall: BuiltInFamily = {
  ...between(
    'client-stall',
    'lets what clients send over the connections they have wait until the fault ends; new connections work',
    'stall',
  ),
  effects: ['slows'],
}

export const clientReset: BuiltInFamily = {
  type: 'client-reset',
  summary: 'resets the connections between clients and nodes; new connections work',
  group: 'clients',
  needs: ['connections'],
  targets: TARGETS,
  plan: (_random, target) => ({ type: 'client-reset', target, parameters: {} }),
  apply: ({ id, hit }) => [{ port: 'connections', do: 'reset', fault: id, nodes: hit }],
  verify: ({ hit }) => [{ port: 'connections', nodes: hit }],
  heal: ({ id }) => [{ port: 'connections', do: 'restore', fault: id }],
}

function between(type: string, summary: string, mishap: ClientMishap): BuiltInFamily {
  return {
    type,
    summary,
    group: 'clients',
    needs: ['clients'],
    targets: TARGETS,
    plan: (_random, target) => ({ type, target, parameters: {} }),
    apply: ({ id, hit }) => [{ port: 'clients', do: mishap, fault: id, nodes: hit }],
    verify: ({ hit }) => [{ port: 'clients', nodes: hit, mishap }],
    heal: ({ id }) => [{ port: 'clients', do: 'restore', fault: id }],
  }
}
