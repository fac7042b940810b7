/**
 * A confirmed message must survive a crash of the quorum queue's leader right after the confirm. RabbitMQ's
 * documentation ("Quorum Queues", Data Safety) says that a confirmed message is not lost unless a majority of the
 * queue's members is permanently lost.
 *
 * One member is cut off from the leader before the publish, so the message is on a bare majority. After the crash only
 * one survivor has it, and that node must lead next. Unlike leader-crash-after-commit, this script cannot hide the
 * commit from the followers, because a new publisher first registers itself with a log entry of its own.
 */

import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { cut, kill, now, ready, SCRIPT_KEY, succeed } from '../../../harness/contracts/script-steps.ts'
import { QUEUE_SCHEMA } from '../../../harness/workloads/queue/schema.ts'
import { copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { facts } from './confirmed-message-survives-facts.ts'
import { closingInStep, look, noteEntry, openQueue, publish, READY } from './queue-steps.ts'
import { survivalSequence } from './sequences.ts'

const OLD = 1
const NEW = 2

export const confirmedMessageSurvives: DirectedScenario = {
  name: 'confirmed-message-survives',
  summary: 'a message confirmed by a quorum queue survives the crash of its leader right after (RabbitMQ, Data Safety)',
  systems: ['rabbitmq'],
  forms: [
    {
      name: 'packets',
      nodes: 3,
      by: 'packets',
      summary: 'the leader crashes when only a bare majority has the confirmed message',
      // Keep the failure detector from suspecting the paused members, because a leader sends nothing to a member that
      // it considers down.
      settings: { 'queue-type': 'quorum', confirms: 'on', 'failure-detector': '5' },
      log: SCRIPT_KEY,
    },
  ],
  object: { checkers: ['total-queue'], ready: READY, closing: closingInStep },
  functions: ['declare', 'publish', 'consume', 'drain'],
  schema: QUEUE_SCHEMA,
  script,
  facts,
  guarantee: 'survives',
  sequence: survivalSequence,
}

function* script(context: ScriptContext): Script {
  const { nodes, tell } = context
  yield* ready(nodes, 60_000)
  const { L, F1, F2 } = yield* openQueue(context)
  tell.operation('before', (yield* succeed(L, publish(OLD), 5_000)).operation)
  yield* cut({ [F2]: [L] })
  tell.moment('F2 cut off', yield* now())
  tell.operation('write', (yield* succeed(L, publish(NEW), 8_000)).operation)
  tell.moment('acknowledged', yield* now())
  // The logs are copied before the kill, because the next leader may send F2 the entry at once.
  noteEntry(tell, yield* copyLogs('acknowledged', SCRIPT_KEY, nodes), NEW)
  tell.moment('killed L', yield* kill(L))
  // F2 stays cut off, because the leader's kernel keeps sending data that the server wrote before it died. The new
  // leader is identified only at the end, because no node reports terms while a member is dead.
  tell.operation('read', yield* look(F1, 2, 40_000))
  tell.moment('delivered', yield* now())
}
