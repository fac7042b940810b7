/**
 * ZOOKEEPER-4925. Two followers, A and B, miss a write. A returns and catches up; ZooKeeper 3.9.3 applies the write there, but leaves it
 * out of the cache of recent commits. Then A leads and brings B up to date from that cache, so B never gets the write.
 */
import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { NEW, opening, write } from '../../../harness/contracts/script-opening.ts'
import {
  caughtUp,
  kill,
  leaderAmong,
  now,
  ready,
  start,
  statusOf,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import { facts } from './lagging-node-leads-facts.ts'

const DEADLINE_MS = 30_000

export const laggingNodeLeads: DirectedScenario = {
  name: 'lagging-node-leads',
  summary: 'a node that was behind passes on every committed write when it leads (ZooKeeper, Consistency Guarantees)',
  systems: ['zookeeper'],
  upstream: 'ZOOKEEPER-4925',
  forms: [
    {
      name: 'kills',
      nodes: 5,
      by: 'packets',
      summary: 'two followers miss a write; one returns and is elected, then the other returns',
      settings: { reads: 'quorum' },
    },
  ],
  workload: 'register',
  functions: ['read', 'write'],
  script,
  facts,
}

function* script(context: ScriptContext): Script {
  const { tell } = context
  const { leader: L, others, term } = yield* opening(context)
  // Among servers with equal logs, the one with the highest id wins the election.
  const [B = '', C = '', D = '', A = ''] = others
  tell.role('A', A)
  tell.role('B', B)
  tell.moment('killed A and B', yield* kill(A, B))
  tell.operation('write', (yield* succeed(L, write(NEW), DEADLINE_MS)).operation)
  tell.moment('starting A', yield* now())
  yield* start(A)
  yield* ready([A], DEADLINE_MS)
  yield* caughtUp([L, A, C, D], (yield* statusOf(L)).lastIndex, DEADLINE_MS)
  tell.moment('killed L', yield* kill(L))
  yield* leaderAmong([A, C, D], term, DEADLINE_MS)
  yield* ready([A], DEADLINE_MS)
  tell.moment('started B', yield* start(B))
  yield* ready([B], DEADLINE_MS)
  tell.role('W', (yield* leaderAmong(others, term, DEADLINE_MS)).node)
}
