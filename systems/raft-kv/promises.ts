/**
 * Lists the guarantees of raft-kv, with the settings and faults under which they hold. A setting that a row does not
 * name may have any value. Campaigns pick their cases within this table. "Ongaro & Ousterhout 2014" is the extended
 * Raft paper.
 */
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import { simulatedFaultsOf } from '../fault-groups.ts'

const HEALTHY = 'bug=none'

/**
 * Raft's safety depends on no clock and on no message delivery, and its liveness only on a connected majority (section 2). raft-kv
 * never reads a wall clock.
 */
const TOLERATED = simulatedFaultsOf('crash', 'partition', 'wall-clock', 'clients', 'bad-links', 'slow-node')
const CRASH_FAULTS = [...new Set(['none', 'kill', 'power', ...TOLERATED, 'disk', 'transfer', 'members'])]
const CLOCK_FAULTS = ['clock', 'clock-jump']

export const RAFT_KV_PROMISES: readonly PromiseRow[] = [
  {
    guarantee: 'linearizability',
    settings: [HEALTHY, 'reads=linearizable'],
    faults: [...CRASH_FAULTS, ...CLOCK_FAULTS],
    promised: 'promised',
    citation: 'Ongaro & Ousterhout 2014, section 8; Ongaro, dissertation 2014, sections 6.3 and 6.4',
  },
  {
    guarantee: 'linearizability',
    settings: [HEALTHY, 'reads=lease'],
    faults: [...CRASH_FAULTS, 'clock'],
    promised: 'promised',
    citation:
      'dissertation 2014, section 6.4.1: as long as the drift of clocks is bounded; here by CLOCK_DRIFT_MAX of raft/timing.ts, and no clock jumps',
  },
  {
    guarantee: 'linearizability',
    settings: [HEALTHY, 'reads=serializable'],
    faults: [...CRASH_FAULTS, ...CLOCK_FAULTS],
    promised: 'not promised',
    citation: 'dissertation 2014, section 6.4: a server that answers without asking may be behind',
  },
  {
    guarantee: 'acknowledged-writes-survive',
    settings: [HEALTHY],
    faults: [...CRASH_FAULTS, ...CLOCK_FAULTS],
    promised: 'promised',
    citation: 'Ongaro & Ousterhout 2014, Figure 3, Leader Completeness; section 5.4',
  },
  {
    guarantee: 'acknowledged-writes-survive-disks-that-lie',
    settings: [],
    faults: ['lying-disk', 'bit-flip'],
    promised: 'not promised',
    citation: 'Ongaro & Ousterhout 2014, Figure 2: state is updated on stable storage before responding',
  },
  {
    guarantee: 'watches deliver every event once and in order',
    settings: [HEALTHY],
    faults: [...CRASH_FAULTS, ...CLOCK_FAULTS],
    promised: 'promised',
    citation: 'Ongaro & Ousterhout 2014, Figure 3, State Machine Safety: a watch reads only applied entries',
  },
  {
    guarantee: 'each-command-applied-once',
    settings: [HEALTHY],
    faults: [...CRASH_FAULTS, ...CLOCK_FAULTS],
    promised: 'promised',
    citation: 'Ongaro & Ousterhout 2014, section 8; dissertation 2014, section 6.3',
  },
]
