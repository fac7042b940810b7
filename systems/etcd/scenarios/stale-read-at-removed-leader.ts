/**
 * etcd-io/etcd#22652: a leader skips the quorum check of a read when one voter is left, even if that voter is another node.
 * A removed member stops after one second, so the election must be faster than that. See docs/findings/etcd-22652.md.
 */
import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { NEW, opening, READ, write } from '../../../harness/contracts/script-opening.ts'
import { invoke, leaderAmong, now, remove, rules, sleep, succeed } from '../../../harness/contracts/script-steps.ts'
import { removedLeaderFacts } from './stale-reads-facts.ts'

export const staleReadAtRemovedLeader: DirectedScenario = {
  name: 'stale-read-at-removed-leader',
  summary:
    'a linearizable read sees every write that was acknowledged before it, also at a removed leader (etcd, API guarantees)',
  upstream: 'etcd-io/etcd#22652',
  systems: ['etcd'],
  forms: [
    {
      name: 'slow-link',
      nodes: 2,
      by: 'messages',
      summary: 'the leader of two members removes itself while messages to it are slow',
      settings: { elections: 'fast' },
    },
  ],
  functions: ['read', 'write'],
  script,
  facts: removedLeaderFacts,
}

/**
 * The delay of the follower's messages to the leader. It exceeds the 600 ms within which the follower is elected, so
 * its old heartbeat replies keep arriving and the old leader does not step down (CheckQuorum).
 */
const DELAY_MS = 700
/**
 * The message delay grows by this much at a time, because a sudden silence of one election timeout would make the
 * leader step down.
 */
const DELAY_STEP_MS = 100

function* script(context: ScriptContext): Script {
  const { tell } = context
  const { leader: L, others, term } = yield* opening(context)
  const [F = ''] = others
  tell.role('F', F)
  // Block new connections from leader L. Follower F would answer one with "removed", and L would stop at once
  // (rafthttp: errMemberRemoved).
  const noConnections = { from: [L], types: ['connect'], action: { do: 'drop' } } as const
  for (let ms = DELAY_STEP_MS; ms <= DELAY_MS; ms += DELAY_STEP_MS) {
    yield* rules(noConnections, { from: [F], action: { do: 'delay', ms } })
    yield* sleep(2 * DELAY_STEP_MS)
  }
  tell.moment(
    'slow link',
    yield* now(),
    `Messages from ${F} to the leader ${L} take ${DELAY_MS} ms, and ${L} cannot open new connections to ${F}.`,
  )
  tell.moment(
    'removed L',
    yield* remove(L),
    `${L} commits its own removal. It runs for one more second and does not step down.`,
  )
  const elected = yield* leaderAmong(others, term, 5_000)
  tell.moment('F leads', yield* now(), `${F} is the only voter and elects itself in term ${elected.term}.`)
  tell.operation('write', (yield* succeed(F, write(NEW), 5_000)).operation)
  tell.moment('write acknowledged', yield* now(), `${F} acknowledges a write of the value ${NEW}.`)
  tell.moment('read at L', yield* now(), `A client sends a linearizable read to ${L}.`)
  tell.operation('read', (yield* invoke(L, READ, 3_000)).operation)
}
