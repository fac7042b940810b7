/**
 * A simulated cluster for the conformance tests of fault families. Its nodes are trivial, and each has a record on its
 * disk. Its state snapshot (`picture`) reads the simulated world directly, bypassing the fault ports under test.
 */

import type { SimEffect, SimSystem } from '../contracts/sim-system.ts'
import { createSimPorts, type PortTargets, pictureOf, portTargets } from '../simulator/runtime/ports.ts'
import { World } from '../simulator/runtime/world.ts'
import type { FaultRig } from './fault-family-laws.ts'

/**
 * A trivial system that writes each value to its disk. n1 is always the leader. Requests for leadership transfers and
 * membership changes are answered ok and change nothing.
 */
const STORE: SimSystem = {
  name: 'store',
  summary: 'for the laws of fault families',
  runtime: 'sim',
  functions: ['store', 'transfer', 'members'],
  options: {},
  promises: [],
  outcomes: [],
  nodes: { min: 1, max: 9 },
  bugs: [],
  marks: [],
  leader: () => 'n1',
  init: () => null,
  step: (state, event) => {
    if (event.type === 'synced') return { state, effects: [answer(event.ticket, 'synced')] }
    if (event.type !== 'request') return { state, effects: [] }
    const { request, body } = event
    if (body.f !== 'store') return { state, effects: [answer(request, 'unchanged')] }
    const records = [{ value: body.value, bytes: 100 }]
    return {
      state,
      effects: [
        { type: 'append', file: 'log', records },
        { type: 'sync', files: ['log'], names: true, ticket: request },
      ],
    }
  },
  describe: () => null,
}

function answer(request: number, value: string): SimEffect {
  return { type: 'reply', request, completion: { type: 'ok', value } }
}

/** The fault ids that the conformance tests may use: 0 to 11, and 100 to 111 for a second fault at the same time. */
const FAULTS = Array.from({ length: 12 }, (_, i) => [i, i + 100]).flat()

/**
 * Creates a simulated cluster of `count` nodes for the conformance tests of faults. `broken` replaces some of the
 * simulator's fault operations with defective ones, to show that the tests notice.
 */
export function simulatedRig(
  count: number,
  broken: (targets: PortTargets) => Partial<PortTargets> = () => ({}),
): FaultRig {
  const world = new World(STORE, { nodes: count, settings: {}, seed: 1 })
  const { nodes } = world
  for (const node of nodes) world.invoke(node, { f: 'store', value: 1 }, 100, () => {})
  while (world.advance());
  const targets = portTargets(world)
  const ports = createSimPorts({ ...targets, ...broken(targets) })
  return { nodes, ports, picture: () => pictureOf(targets, ports, FAULTS) }
}
