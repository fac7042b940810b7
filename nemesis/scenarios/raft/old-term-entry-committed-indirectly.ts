/**
 * Figure 8 of the Raft paper, from (c) to (e): an entry of server S1's current term reaches a majority, which also
 * commits the old entry. Server S5 can then no longer win an election.
 */

import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import { READ } from '../../../harness/contracts/script-opening.ts'
import { kill, messages, now, rules, sleep, start, succeed } from '../../../harness/contracts/script-steps.ts'
import { onlyMayCampaign } from '../../../harness/core/faults/message-rule.ts'
import { figure8 } from './figure-8.ts'
import { figure8eSequence } from './figure-8-sequences.ts'
import { keepFrom } from './kept-from.ts'
import { facts } from './old-term-entry-committed-indirectly-facts.ts'

export const oldTermEntryCommittedIndirectly: DirectedScenario = {
  name: 'old-term-entry-committed-indirectly',
  summary: 'an entry of an old term is committed by a later one of its new term, and then survives (Figure 8 e)',
  forms: [
    {
      name: 'figure-8e',
      nodes: 5,
      by: 'messages',
      summary: 'an old entry is on a majority, and an entry of the new term commits it',
    },
  ],
  functions: ['read', 'write', 'read-local'],
  script,
  facts,
  guarantee: 'figure-8-committed',
  sequence: figure8eSequence,
}

function* script(context: ScriptContext): Script {
  const { tell, nodes } = context
  const { S1, S2, S3, S4, S5, index, secondTerm } = yield* figure8(context)
  yield* rules(...onlyMayCampaign([S1], nodes), keepFrom(S1, [S4, S5], index - 1))
  const committed = {
    type: 'append-reply',
    to: [S1],
    termAtLeast: secondTerm,
    indexAtLeast: index + 1,
    reject: false,
  } as const
  yield* messages(
    [S2, S3].map((from) => ({ ...committed, from: [from] })),
    10_000,
  )
  tell.moment('own entry of S1 on a majority', yield* now())
  const { operation } = yield* succeed(S2, READ, 10_000)
  tell.operation('read', operation)

  tell.moment('killed S1 again', yield* kill(S1))
  yield* rules(...onlyMayCampaign([S5], nodes))
  tell.moment('started S5', yield* start(S5))
  // Wait until S5 campaigns for a term that is new to the voters. Before that, they reject it merely for its old term.
  const standing = { type: 'pre-vote', from: [S5], termAtLeast: secondTerm + 1 } as const
  yield* messages(
    [S2, S3].map((to) => ({ ...standing, to: [to] })),
    20_000,
  )
  // Give the voters time to answer S5's campaign. If they wrongly voted for it, S5 would lead by then.
  yield* sleep(200)
  yield* rules(...onlyMayCampaign([S2, S3], nodes))
  const [record] = yield* messages([{ type: 'append', from: [S2, S3, S5], termAtLeast: secondTerm + 1 }], 20_000)
  if (record === undefined) throw new NotReached('no new leader')
  tell.role('W', record.message.from)
  tell.moment('new leader', yield* now())
  const after = yield* succeed(record.message.from, READ, 10_000)
  tell.operation('read-after', after.operation)
}
