/**
 * Faults between clients and nodes. The nodes still reach each other, so a node that no client can reach keeps voting
 * and leading.
 */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import type { ClientDelayCheck, ClientMishap } from '../../harness/core/faults/client-links.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { QUALITY } from './packet.ts'
import { DIRECTION } from './partition.ts'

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

/**
 * A client cannot tell a lost reply from a lost request, so one that retries has its request executed twice. If the node is under
 * `client-cut` or `client-stall` when this fault ends, a client may notice the reset only when it next sends.
 */
export const lostReply: BuiltInFamily = {
  ...clientReset,
  type: 'lost-reply',
  summary: "lets clients' requests take effect, drops the replies, and resets the connections when it ends",
  sentence: 'Replies from {nodes} to clients were dropped',
  plan: (_random, target) => ({ type: 'lost-reply', target, parameters: {} }),
  apply: ({ id, hit }) => [{ port: 'connections', do: 'mute', fault: id, nodes: hit }],
  verify: ({ hit }) => [{ port: 'connections', nodes: hit, mishap: 'mute' }],
}

const LAG = { ...DIRECTION, delayUs: { ...QUALITY.delayUs, min: 1 } }

/** This needs the kernel modules of slow links. Replies wait in the server's kernel, which also lowers a connection's throughput. */
export const clientLag: BuiltInFamily = {
  type: 'client-lag',
  summary: 'delays the packets between clients and nodes by 20 to 200 ms each way',
  sentence: 'Links between clients and {nodes} were slow',
  group: 'clients',
  effects: ['slows'],
  needs: ['client-delay'],
  targets: TARGETS,
  parameters: LAG,
  plan: (random, target) => ({
    type: 'client-lag',
    target,
    parameters: { direction: 'both', delayUs: 1_000 * random.integer(20, 200) },
  }),
  apply: (applied) => [{ ...delaysOf(applied), do: 'set', fault: applied.id }],
  verify: (applied) => [delaysOf(applied)],
  heal: ({ id }) => [{ port: 'client-delay', do: 'reset', fault: id }],
}

function delaysOf({ fault, hit }: AppliedFault): ClientDelayCheck {
  const [direction, delayUs] = [readParameter(fault, LAG, 'direction'), readParameter(fault, LAG, 'delayUs')]
  return {
    port: 'client-delay',
    nodes: hit,
    inboundUs: direction === 'outbound' ? 0 : delayUs,
    outboundUs: direction === 'inbound' ? 0 : delayUs,
  }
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
