/**
 * Power: some nodes lose power. Their processes end, and of what was not synced any part is lost; later they are started
 * again on what is left.
 * Needs disks that know what was synced: on a container the kernel outlives the node and keeps all.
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
