/** Lists the guarantees that no leader-election tool can give. */
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import { WALL_CLOCK_FAULTS } from '../fault-groups.ts'

export const STALE_WRITES: PromiseRow = {
  guarantee: 'a deposed leader does not write to an outside resource',
  settings: [],
  faults: [],
  promised: 'not promised',
  citation:
    'Kleppmann 2016, "How to do distributed locking": a holder may pause between its check and its write, so the resource must check a fencing token',
}

export const WRONG_WALL_CLOCK: PromiseRow = {
  guarantee: 'leases last their time under a wrong wall clock',
  settings: [],
  faults: WALL_CLOCK_FAULTS,
  promised: 'unspecified',
  citation:
    'Kleppmann 2016, "How to do distributed locking": a jump of the wall clock can end a lease early; no promise of this tool about it is known',
}
