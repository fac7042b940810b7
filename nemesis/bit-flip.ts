/**
 * The fault `bit-flip` damages the last durable records on some nodes' disks, so that their checksums fail. A node
 * notices this at its next start, and healing repairs nothing. It follows Jepsen's bitflip. For how a system can
 * respond, see "Protocol-Aware Recovery", FAST 2018.
 */

import { TARGETS } from '../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { integerParameter } from './parameters.ts'

const RECORDS_MAX = 1_000

export const bitFlip: BuiltInFamily = {
  type: 'bit-flip',
  summary: 'damages the last durable records of nodes permanently; takes effect when they restart',
  group: 'none',
  needs: ['disk'],
  targets: TARGETS,
  beyondPromises: true,
  plan: (random, target) => ({ type: 'bit-flip', target, parameters: { records: random.pick([1, 1, 3, 20]) } }),
  apply: ({ id, fault, hit }) => [
    {
      port: 'disk',
      do: 'flip',
      fault: id,
      nodes: hit,
      records: integerParameter(fault, 'records', 1, RECORDS_MAX),
    },
  ],
  verify: ({ id, hit }) => [{ port: 'disk', fault: id, nodes: hit }],
  heal: ({ id }) => [{ port: 'disk', do: 'reset', fault: id }],
}
