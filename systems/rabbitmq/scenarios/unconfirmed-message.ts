/**
 * A message reaches only the leader of a quorum queue, and is not confirmed. If a member without it leads next, its entry
 * must be overwritten (extended Raft paper, 5.3). If the old leader is elected again, it must commit the entry under its
 * new term, and the message must be delivered (5.4.2).
 */

import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { cut, finish, kill, now, ready, SCRIPT_KEY, type Step, start } from '../../../harness/contracts/script-steps.ts'
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import { QUEUE_SCHEMA } from '../../../harness/workloads/queue/schema.ts'
import { awaitEntry, copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { apart } from '../../../nemesis/scenarios/raft/minority.ts'
import {
  closingInStep,
  confirmed,
  laterTermAt,
  noteEntry,
  openChannel,
  openQueue,
  type QueueMembers,
  READY,
  writeOf,
} from './queue-steps.ts'
import { committedLaterSequence, overwrittenSequence } from './sequences.ts'
import { committedLaterFacts, overwrittenFacts } from './unconfirmed-message-facts.ts'

const OLD = 1
const NEW = 2
/** The publisher waits through the election and the healing, unless its node is killed. */
const PUBLISH_MS = 60_000

const FORM = { nodes: 3, by: 'packets', settings: { 'queue-type': 'quorum', confirms: 'on' }, log: SCRIPT_KEY } as const

const QUEUE = {
  systems: ['rabbitmq'],
  object: { checkers: ['total-queue'], ready: READY, closing: closingInStep },
  functions: ['declare', 'publish', 'consume', 'drain'],
  schema: QUEUE_SCHEMA,
}

export const unconfirmedMessageOverwritten: DirectedScenario = {
  ...QUEUE,
  name: 'unconfirmed-message-overwritten',
  summary: 'the entry of a message that only a deposed leader has is overwritten (Raft paper 5.3)',
  forms: [
    { ...FORM, name: 'leader-killed', summary: 'the leader is cut off and killed, and nobody receives the message' },
    { ...FORM, name: 'leader-lives', summary: 'the leader is only cut off, and its channel sends the message again' },
  ],
  script: overwritten,
  facts: overwrittenFacts,
  guarantee: 'rolled-back',
  sequence: overwrittenSequence,
}

export const unconfirmedMessageCommittedLater: DirectedScenario = {
  ...QUEUE,
  name: 'unconfirmed-message-committed-later',
  summary: 'a message that only the leader had is committed when that member leads a later term (Raft paper 5.4.2)',
  forms: [
    {
      ...FORM,
      name: 'leader-returns',
      summary: 'the leader restarts while one follower is dead, and is elected again',
    },
  ],
  script: committedLater,
  facts: committedLaterFacts,
  guarantee: 'committed-later',
  sequence: committedLaterSequence,
}

function* overwritten(context: ScriptContext): Script {
  const { tell, form } = context
  const { L, F1, F2, term, operation } = yield* leftWithLeader(context, ({ L, F1, F2 }) => apart([[L], [F1, F2]]))
  if (form === 'leader-killed') tell.moment('killed L', yield* kill(L))
  // The leader stays cut off until a new one is elected, even if it is dead, because its kernel keeps sending the entry.
  yield* laterTermAt([F1, F2], term)
  yield* confirmed(F1, NEW + 1, 1)
  tell.moment('new leader', yield* now())
  yield* copyLogs('new leader', SCRIPT_KEY, context.nodes)
  yield* cut({})
  yield* finish(operation)
}

/** Ends with only the old leader and one follower up. The old leader must win, as it refuses to vote for the follower's shorter log. */
function* committedLater(context: ScriptContext): Script {
  const { tell, nodes } = context
  const { L, F1, F2, term, operation } = yield* leftWithLeader(context, () => apart(nodes.map((node) => [node])))
  tell.moment('killed L', yield* kill(L, F2))
  yield* finish(operation)
  yield* cut({})
  tell.moment('started L', yield* start(L))
  yield* laterTermAt([L, F1], term)
  tell.moment('new leader', yield* now())
}

/** Cuts the network, and begins a publish that reaches the leader's log and no other. */
function* leftWithLeader(
  context: ScriptContext,
  grudgeOf: (members: QueueMembers) => Grudge,
): Step<QueueMembers & { readonly operation: number }> {
  const { nodes, tell } = context
  yield* ready(nodes, 60_000)
  const members = yield* openQueue(context)
  const send = yield* openChannel(tell, members.L, OLD)
  // After this wait, both followers have the same log, which ends just before the message under test.
  yield* awaitEntry('before', nodes, writeOf(OLD), 5_000)
  yield* cut(grudgeOf(members))
  const operation = yield* send(NEW, PUBLISH_MS)
  tell.operation('write', operation)
  yield* awaitEntry('appended', [members.L], writeOf(NEW), 5_000)
  tell.moment('appended', yield* now())
  noteEntry(tell, yield* copyLogs('appended', SCRIPT_KEY, nodes), NEW)
  return { ...members, operation }
}
