/** Lists the guarantees of txn-kv. The citations explain how the isolation levels relate to one another. */
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import { QUORUM_FAULTS, WALL_CLOCK_FAULTS } from '../fault-groups.ts'
import { LEVELS } from './rules.ts'

/** The guarantees hold under these faults. A fault of the primary makes the store unavailable, but loses no commit. */
const FAULTS = [...QUORUM_FAULTS, ...WALL_CLOCK_FAULTS, 'power', 'disk', 'clock', 'clock-jump']
const MODELS = 'jepsen.io/consistency, "Consistency Models"'

function promised(level: keyof typeof LEVELS, citation: string): PromiseRow {
  const settings = ['bug=none', `isolation=${level}`]
  return { guarantee: LEVELS[level].promised, settings, faults: FAULTS, promised: 'promised', citation }
}

export const promises: readonly PromiseRow[] = [
  promised('read-committed', `${MODELS}: read committed implies read uncommitted`),
  promised('snapshot-isolation', `${MODELS}: snapshot isolation implies read committed`),
  promised('serializable', `${MODELS}: strict serializable implies serializable and linearizable`),
  {
    guarantee: 'serializable',
    settings: ['isolation=snapshot-isolation'],
    faults: [],
    promised: 'not promised',
    citation: `${MODELS}: serializable is stronger than snapshot isolation`,
  },
]
