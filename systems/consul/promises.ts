/** Lists the guarantees that Consul documents for sessions and locks, with their sources. */
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import { STALE_WRITES, WRONG_WALL_CLOCK } from '../coordination/promises.ts'
import { QUORUM_FAULTS } from '../fault-groups.ts'

const SESSIONS = 'consul.io/docs/dynamic-app-config/sessions'

export const promises: readonly PromiseRow[] = [
  {
    guarantee: 'one leader for each index',
    settings: [],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${SESSIONS}, "K/V Integration": acquire succeeds only if the key has no holder`,
  },
  {
    guarantee: 'no commit of a deposed leader',
    settings: [],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${SESSIONS}, "K/V Integration": a release increments the ModifyIndex, which each commit checks`,
  },
  {
    guarantee: 'a lease does not end early',
    settings: [],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${SESSIONS}, "Session Design": the TTL is a lower bound for invalidation`,
  },
  STALE_WRITES,
  WRONG_WALL_CLOCK,
]
