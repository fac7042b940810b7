/**
 * The fault `power` cuts the power of some nodes. Their processes end, an arbitrary part of their unsynced data is
 * lost, and they later restart on the rest. It needs simulated disks, because a container's kernel outlives the node
 * and keeps unsynced data.
 */

import { TARGETS } from '../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

export const power: BuiltInFamily = {
  type: 'power',
  summary: 'kills server processes, drops some of their unsynced data, and restarts them on the rest',
  group: 'none',
  effects: ['stops-node'],
  sentence: 'Power failed on {nodes}',
  isInstant: true,
  needs: ['process', 'disk'],
  targets: TARGETS,
  plan: (_random, target) => ({ type: 'power', target, parameters: {} }),
  apply: ({ hit }) => [{ port: 'process', do: 'power', nodes: hit }],
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'dead' }],
  heal: ({ hit }) => [{ port: 'process', do: 'start', nodes: hit }],
}
