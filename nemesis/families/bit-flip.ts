/**
 * The fault `bit-flip` damages durable data on some nodes' disks. In the simulator, the checksums of the last records fail. On containers,
 * bits of one file flip, or the file is cut short. A node may notice this only at its next start, and healing repairs nothing. It follows
 * Jepsen's bitflip and truncate. For how a system can respond, see "Protocol-Aware Recovery", FAST 2018.
 */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import type { PortStep } from '../../harness/contracts/ports.ts'
import { readParameter, refuseIdle } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { DISK_FAULT } from './disk.ts'
import { drawSeed, FILES, filesOf, SEED, seedOf } from './real-files.ts'

const RECORDS = [1, 1, 3, 20] as const
/** One in three random faults on containers cuts a file short. */
const TRUNCATED_BYTES = [0, 0, 0, 0, 0, 0, 1, 100, 4096] as const

const PARAMETERS = {
  records: { min: 1, max: 1_000, help: 'The number of damaged records, or on containers of flipped bits in one file.' },
  truncate: {
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    needsRealFiles: true,
    help: 'One file is cut short by this many bytes, and no bit flips.',
  },
  ...SEED,
  ...FILES,
}

export const bitFlip: BuiltInFamily = {
  ...DISK_FAULT,
  type: 'bit-flip',
  summary: 'damages durable data of nodes permanently, or cuts a file short; takes effect when they restart',
  beyondPromises: true,
  parameters: PARAMETERS,
  plan: (random, target) => ({ type: 'bit-flip', target, parameters: { records: random.pick(RECORDS) } }),
  onRealFiles: {
    plan(random, target) {
      const truncate = random.pick(TRUNCATED_BYTES)
      const records = truncate === 0 ? random.pick(RECORDS) : 0
      return { type: 'bit-flip', target, parameters: { records, truncate, seed: drawSeed(random) } }
    },
    planDefaults: (given) => ({ records: given['truncate'] ? 0 : 1, truncate: 0 }),
  },
  apply: (applied) => [stepOf(applied)],
}

function stepOf(applied: AppliedFault): PortStep {
  const { id, fault, hit } = applied
  const place = { fault: id, nodes: hit, seed: seedOf(applied), ...filesOf(fault) }
  const bytes = 'truncate' in fault.parameters ? readParameter(fault, PARAMETERS, 'truncate') : 0
  if (bytes > 0) {
    refuseIdle(fault, 'records', "beside 'truncate'")
    return { port: 'disk', do: 'truncate', ...place, bytes }
  }
  return { port: 'disk', do: 'flip', ...place, records: readParameter(fault, PARAMETERS, 'records') }
}
