/**
 * A record that all in-sync replicas acknowledged must survive a crash of the log's leader right after the
 * acknowledgement. Kafka's documentation ("Replication") says that a committed message is not lost as long as one
 * in-sync replica is alive.
 *
 * The script works like the `packets` form of leader-crash-after-commit. The record waits at paused followers, which
 * are then cut off from the leader's packets and resumed. Their next fetch acknowledges the record, but the leader's
 * reply with the new high watermark does not reach them.
 */

import { type DirectedScenario, NotReached, type Script, type ScriptContext } from '../contracts/script.ts'
import {
  begin,
  cut,
  finish,
  kill,
  now,
  pause,
  ready,
  resume,
  SCRIPT_KEY,
  sleep,
  succeed,
} from '../contracts/script-steps.ts'
import { LEADER_FUNCTION, LOG_SCHEMA } from '../workloads/log-schema.ts'
import { facts } from './facts/acknowledged-record-survives.ts'
import { closing, leadership, pollUntil, READY, send } from './log-steps.ts'

const OLD = 1
const NEW = 2

export const acknowledgedRecordSurvives: DirectedScenario = {
  name: 'acknowledged-record-survives',
  summary:
    'a record that all replicas in sync acknowledged survives the crash of its leader right after (Kafka, Replication)',
  systems: ['kafka'],
  forms: [
    {
      name: 'packets',
      nodes: 3,
      by: 'packets',
      summary: 'by pausing the followers and cutting them off one way; clients report the leader before and after',
      settings: { failover: 'slow', acks: 'all' },
    },
  ],
  object: { checkers: ['log'], ready: READY, closing },
  functions: ['send', 'poll', 'leader'],
  schema: { ...LOG_SCHEMA, ...LEADER_FUNCTION },
  script,
  facts,
}

function* script({ nodes, tell }: ScriptContext): Script {
  yield* ready(nodes, 60_000)
  const before = yield* leadership(nodes, nodes, 0, 15_000)
  const L = before.leader
  const [F1 = '', F2 = ''] = nodes.filter((node) => node !== L)
  tell.role('L', L)
  tell.role('F1', F1)
  tell.role('F2', F2)
  tell.operation('leads-before', before.operation)
  // Send one record before the faults, to make sure that the followers are fetching this log. They start on a new log
  // only after their current fetch returns, which can be slow.
  tell.operation('before', (yield* succeed(L, send(OLD), 10_000)).operation)
  yield* pause(F1, F2)
  const operation = yield* begin(L, send(NEW), 8_000)
  tell.operation('write', operation)
  yield* sleep(300)
  yield* cut({ [F1]: [L], [F2]: [L] })
  yield* resume(F1, F2)
  const { type } = yield* finish(operation)
  if (type !== 'ok') throw new NotReached(`the leader did not acknowledge the record: ${type}`)
  tell.moment('acknowledged', yield* now())
  tell.moment('killed L', yield* kill(L))
  // The leader stays cut off, because its kernel keeps sending data that the server wrote before it died.
  const after = yield* leadership(nodes, [F1, F2], before.epoch, 40_000)
  tell.role('W', after.leader)
  tell.operation('leads-after', after.operation)
  tell.moment('new leader', yield* now())
  tell.operation('read', yield* pollUntil(after.leader, SCRIPT_KEY, NEW, 10_000))
}
