/**
 * A write reaches only the leader and one follower, and is not acknowledged. The next leader does not have it. The
 * entry must be overwritten everywhere and never be visible, because a leader forces its log on its followers (extended
 * Raft paper, 5.3).
 */

import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import { localReads, READ } from '../../../harness/contracts/script-opening.ts'
import { invoke, leaderAmong, messages, now, rules, type Step } from '../../../harness/contracts/script-steps.ts'
import { onlyMayCampaign } from '../../../harness/core/faults/message-rule.ts'
import { keptFromRest, minorityWrite, minorityWriteByPackets } from './minority.ts'
import { facts } from './minority-write-rolled-back-facts.ts'
import { rolledBackSequence } from './sequences.ts'

export const minorityWriteRolledBack: DirectedScenario = {
  name: 'minority-write-rolled-back',
  summary: 'an entry on a minority that a new leader lacks is overwritten and never seen (Raft paper 5.3)',
  forms: [
    {
      name: 'server-answers',
      nodes: 5,
      by: 'messages',
      summary: 'the leader answers with an error and crashes; its successor lacks the entry',
    },
    {
      name: 'client-deadline',
      nodes: 5,
      by: 'messages',
      summary: 'the client gives up and the leader crashes; its successor lacks the entry',
    },
    {
      name: 'packets',
      nodes: 5,
      by: 'packets',
      summary: 'both nodes with the entry are cut off, and the others elect a leader',
      settings: { elections: 'slow' },
    },
  ],
  functions: ['read', 'write', 'read-local'],
  script: (context) => (context.form === 'packets' ? byPackets(context) : byMessages(context)),
  facts,
  guarantee: 'rolled-back',
  sequence: rolledBackSequence,
}

function* byMessages(context: ScriptContext): Script {
  const { nodes, form } = context
  const minority = yield* minorityWrite(context, form === 'server-answers' ? 'server' : 'client')
  const { follower: F, rest, term } = minority
  yield* rules(...onlyMayCampaign(rest, nodes), keptFromRest(minority))
  const [record] = yield* messages([{ type: 'append', from: rest, termAtLeast: term + 1 }], 20_000)
  if (record === undefined) throw new NotReached('no new leader')
  yield* newLeader(context, record.message.from, F)
}

function* byPackets(context: ScriptContext): Script {
  const { follower: F, rest } = yield* minorityWriteByPackets(context, 'together')
  const { node: W } = yield* leaderAmong(rest, 0, 30_000)
  yield* newLeader(context, W, F)
}

/**
 * Records the new leader and reads from it. The old leader is restarted and any partition is healed later, in the
 * recovery phase that follows every script.
 */
function* newLeader(context: ScriptContext, W: string, F: string): Step<void> {
  const { tell } = context
  tell.role('W', W)
  tell.moment('new leader', yield* now())
  const { operation } = yield* invoke(W, READ, 8_000)
  tell.operation('read', operation)
  yield* localReads(context, { F, W })
}
