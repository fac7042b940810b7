/**
 * A record that all in-sync replicas acknowledged must survive a crash of the log's leader right after the
 * acknowledgement. Kafka's documentation ("Replication") says that a committed message is not lost as long as one
 * in-sync replica is alive.
 *
 * In the form `metadata`, the record is the creation of a topic, and only two of three nodes have it when the controller dies.
 *
 * The form `packets` works like the `packets` form of leader-crash-after-commit. The record waits at paused followers, which
 * are then cut off from the leader's packets and resumed. Their next fetch acknowledges the record, but the leader's
 * reply with the new high watermark does not reach them.
 */

import { entryWith } from '../../../checkers/raft/facts/copy-facts.ts'
import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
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
} from '../../../harness/contracts/script-steps.ts'
import { METADATA_LOG } from '../../../harness/core/raft/kafka-metadata.ts'
import { copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { leadership, pollUntil, send } from './log-steps.ts'
import { survivalFacts } from './record-facts.ts'
import { survivalSequence } from './sequences.ts'
import {
  beginCreation,
  controllerOf,
  NEW,
  noteEntry,
  noteRoles,
  OLD,
  ON_KAFKA,
  openMetadata,
  recordOf,
} from './steps.ts'

export const acknowledgedRecordSurvives: DirectedScenario = {
  name: 'acknowledged-record-survives',
  summary:
    'a record that all replicas in sync acknowledged survives the crash of its leader right after (Kafka, Replication)',
  forms: [
    {
      name: 'packets',
      nodes: 3,
      by: 'packets',
      summary: "a partition's leader crashes before its followers hear of the commit",
      settings: { failover: 'slow', acks: 'all', checkpoints: 'often' },
      log: SCRIPT_KEY,
    },
    {
      name: 'metadata',
      nodes: 3,
      by: 'packets',
      summary: 'the controller crashes after a bare majority has stored a new topic',
      log: METADATA_LOG,
    },
  ],
  ...ON_KAFKA,
  script: (context) => (context.form === 'metadata' ? inMetadata(context) : inPartition(context)),
  facts: survivalFacts,
  guarantee: 'survives',
  sequence: survivalSequence,
}

function* inPartition(context: ScriptContext): Script {
  const { nodes, tell } = context
  yield* ready(nodes, 60_000)
  const before = yield* leadership(nodes, nodes, 0, 15_000)
  const [L, F1, F2] = noteRoles(context, [before.leader, ...nodes.filter((node) => node !== before.leader)])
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
  const copies = yield* copyLogs('killed L', SCRIPT_KEY, [L, F1, F2])
  const [entry] = copies.flatMap((log) => entryWith(log, recordOf(NEW)) ?? [])
  if (entry !== undefined) noteEntry(context, entry)
  // The leader stays cut off, because its kernel keeps sending data that the server wrote before it died.
  const after = yield* leadership(nodes, [F1, F2], before.epoch, 40_000)
  tell.role('W', after.leader)
  tell.operation('leads-after', after.operation)
  tell.moment('new leader', yield* now())
  tell.operation('read', yield* pollUntil(after.leader, SCRIPT_KEY, NEW, 10_000))
}

function* inMetadata(context: ScriptContext): Script {
  const { nodes, tell } = context
  const { roles, term } = yield* openMetadata(context)
  const [L, F1, F2] = roles
  yield* cut({ [L]: [F2], [F2]: [L] })
  const { type } = yield* finish(yield* beginCreation(context, [L, F1], term, 8_000))
  if (type !== 'ok') throw new NotReached(`the controller did not acknowledge the topic: ${type}`)
  yield* copyLogs('acknowledged', METADATA_LOG, nodes)
  tell.moment('acknowledged', yield* now())
  tell.moment('killed L', yield* kill(L))
  const { node: W } = yield* controllerOf([F1, F2], term)
  tell.role('W', W)
  tell.moment('new leader', yield* now())
}
