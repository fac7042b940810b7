/**
 * A write reaches only the leader and one follower, and is not acknowledged. One of these two nodes leads next. The
 * write must stay invisible until an entry of the new term is on a majority, and must then take effect exactly once.
 * Entries of earlier terms are committed indirectly (extended Raft paper, 5.4.2).
 */

import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import { localReads, READ } from '../../../harness/contracts/script-opening.ts'
import {
  cut,
  leaderAmong,
  messages,
  now,
  rules,
  sleep,
  start,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import { onlyMayCampaign } from '../../../harness/core/faults/message-rule.ts'
import { keepFrom } from './kept-from.ts'
import { apart, keptFromRest, minorityWrite, minorityWriteByPackets } from './minority.ts'
import { facts } from './minority-write-committed-later-facts.ts'
import { committedLaterSequence } from './sequences.ts'

export const minorityWriteCommittedLater: DirectedScenario = {
  name: 'minority-write-committed-later',
  summary:
    'an entry on a minority that a new leader holds is invisible until committed under its term (Raft paper 5.4.2)',
  forms: [
    {
      name: 'follower-wins',
      nodes: 5,
      by: 'messages',
      summary: 'the leader crashes, and the only follower that holds the entry leads next',
    },
    { name: 'leader-returns', nodes: 5, by: 'messages', summary: 'the crashed leader restarts and leads again' },
    {
      name: 'packets',
      nodes: 5,
      by: 'packets',
      summary: 'the leader crashes, and the follower with the entry regains a majority',
      settings: { elections: 'slow' },
    },
  ],
  functions: ['read', 'write', 'read-local'],
  script: (context) => (context.form === 'packets' ? byPackets(context) : byMessages(context)),
  facts,
  guarantee: 'committed-later',
  sequence: committedLaterSequence,
}

function* byMessages(context: ScriptContext): Script {
  const { nodes, tell, form } = context
  const minority = yield* minorityWrite(context, 'client')
  const { leader: L, follower: F, rest, term, index } = minority
  const [A = '', B = ''] = rest
  const W = form === 'leader-returns' ? L : F
  const others = nodes.filter((node) => node !== W)
  const campaign = onlyMayCampaign([W], nodes)
  // Let the new leader replicate the old entry, but not the entry of its own term. The old entry is then on a majority,
  // yet uncommitted.
  yield* rules(...campaign, keptFromRest(minority), keepFrom(W, others, index))
  if (W === L) tell.moment('started L', yield* start(L))
  const acknowledged = {
    type: 'append-reply',
    to: [W],
    termAtLeast: term + 1,
    indexAtLeast: index,
    reject: false,
  } as const
  const [first] = yield* messages(
    [A, B].map((from) => ({ ...acknowledged, from: [from] })),
    30_000,
  )
  if (first === undefined) throw new NotReached('no acknowledgement')
  tell.role('W', W)
  tell.number('T1', first.message.term)
  tell.moment('new leader', yield* now())
  // Wait three heartbeats. A leader that wrongly committed the old entry by counting replicas would announce it by
  // then.
  yield* sleep(300)
  yield* localReads(context, { F, A, B })
  yield* rules(...campaign)
  tell.moment('own entry let through', yield* now())
  // Read at the follower, because a restarted etcd leader serves no client until it has announced its client address
  // through the Raft log.
  const { operation } = yield* succeed(F, READ, 10_000)
  tell.operation('read', operation)
}

function* byPackets(context: ScriptContext): Script {
  const { tell } = context
  const { leader: L, follower: F, rest } = yield* minorityWriteByPackets(context, 'each')
  const [A = '', B = '', C = ''] = rest
  yield* localReads(context, { F }, 'local-alone')
  // The dead leader stays cut off, because its kernel keeps sending data that the server wrote, including the entry.
  yield* cut(apart([[F, A], [B], [C], [L]]))
  yield* sleep(1_000)
  yield* localReads(context, { F, A })
  yield* cut(apart([[F, A, B], [C], [L]]))
  yield* leaderAmong([F], 0, 40_000)
  tell.role('W', F)
  tell.moment('new leader', yield* now())
  const { operation } = yield* succeed(F, READ, 10_000)
  tell.operation('read', operation)
}
