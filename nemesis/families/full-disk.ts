/** The fault `full-disk` makes every call that needs more space fail with ENOSPC, until healing frees the space again. */

import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

export const fullDisk: BuiltInFamily = {
  type: 'full-disk',
  summary: 'fails writes that need more space with ENOSPC; not in the simulator',
  group: 'none',
  // Many servers exit when they cannot write.
  effects: ['stops-node'],
  sentence: 'The disk of {nodes} was full',
  needs: ['disk'],
  whyNotSimulated: 'simulated disks have no size',
  targets: TARGETS,
  plan: (_random, target) => ({ type: 'full-disk', target, parameters: {} }),
  apply: ({ id, hit }) => [{ port: 'disk', do: 'fill', fault: id, nodes: hit }],
  verify: ({ id, hit }) => [{ port: 'disk', fault: id, nodes: hit }],
  heal: ({ id }) => [{ port: 'disk', do: 'reset', fault: id }],
}
