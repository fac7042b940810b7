/**
 * The fault `bit-flip` damages durable data on some nodes' disks. In the simulator, the checksums of the last records fail. On containers,
 * bits of one file flip, or the file is cut short. A node may notice this only at its next start, and healing repairs nothing. It follows
 * Jepsen's bitflip and truncate. For how a system can respond, see "Protocol-Aware Recovery", FAST 2018.
 */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import type { PortStep } from '../../harness/contracts/ports.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { integerParameter } from './parameters.ts'
import { drawSeed, FILES, filesOf, seedOf } from './real-files.ts'

const RECORDS = [1, 1, 3, 20] as const
const RECORDS_MAX = 1_000
/** One in three random faults on containers cuts a file short. */
const TRUNCATED_BYTES = [0, 0, 0, 0, 0, 0, 1, 100, 4096] as const

export const bitFlip: BuiltInFamily = {
  type: 'bit-flip',
  summary: 'damages durable data of nodes permanently, or cuts a file short; takes effect when they restart',
  group: 'none',
  needs: ['disk'],
  targets: TARGETS,
  beyondPromises: true,
  plan: (random, target) => ({ type: 'bit-flip', target, parameters: { records: random.pick(RECORDS) } }),
  onRealFiles: {
    plan(random, target) {
      const truncate = random.pick(TRUNCATED_BYTES)
      const records = truncate === 0 ? random.pick(RECORDS) : 0
      return { type: 'bit-flip', target, parameters: { records, truncate, seed: drawSeed(random) } }
    },
    planDefaults: (given) => ({ records: given['truncate'] ? 0 : 1, truncate: 0 }),
  },
  moreParameters: { truncate: [100], seed: [1], ...FILES },
  apply: (applied) => [stepOf(applied)],
  verify: ({ id, hit }) => [{ port: 'disk', fault: id, nodes: hit }],
  heal: ({ id }) => [{ port: 'disk', do: 'reset', fault: id }],
}

function stepOf(applied: AppliedFault): PortStep {
  const { id, fault, hit } = applied
  const place = { fault: id, nodes: hit, seed: seedOf(applied), ...filesOf(fault) }
  const bytes = 'truncate' in fault.parameters ? integerParameter(fault, 'truncate', 0, Number.MAX_SAFE_INTEGER) : 0
  if (bytes > 0) return { port: 'disk', do: 'truncate', ...place, bytes }
  return { port: 'disk', do: 'flip', ...place, records: integerParameter(fault, 'records', 1, RECORDS_MAX) }
}
