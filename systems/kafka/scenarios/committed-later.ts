/**
 * A record is not committed when its leader dies, so its client is never acknowledged. The next leader has the record and
 * commits it. This is why a send without an answer has not failed (Kafka, "Message Delivery Semantics").
 */

import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { begin, cut, finish, kill, now, SCRIPT_KEY, start } from '../../../harness/contracts/script-steps.ts'
import { METADATA_LOG } from '../../../harness/core/raft/kafka-metadata.ts'
import { awaitEntry, copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { leadership, pollUntil, send } from './log-steps.ts'
import { committedLaterFacts } from './record-facts.ts'
import { committedLaterSequence } from './sequences.ts'
import {
  beginCreation,
  controllerOf,
  LOOK,
  NEW,
  noteEntry,
  ON_KAFKA,
  openBesideController,
  openMetadata,
  recordOf,
  WAIT_MS,
} from './steps.ts'

export const uncommittedRecordCommittedLater: DirectedScenario = {
  name: 'uncommitted-record-committed-later',
  summary: 'a record that was never acknowledged takes effect once, if the next leader has it (Kafka, Replication)',
  forms: [
    {
      name: 'partition',
      nodes: 3,
      by: 'packets',
      summary: "a partition's leader crashes, and the follower with the record leads next",
      // Slow failover keeps the follower that lacks the record in the ISR. If the leader dropped it, the record would be committed.
      settings: { failover: 'slow', acks: 'all', retries: 'off', idempotent: 'off', checkpoints: 'often' },
      log: SCRIPT_KEY,
    },
    {
      name: 'metadata',
      nodes: 3,
      by: 'packets',
      summary: 'only the controller has a new topic; it crashes, and is elected again',
      log: METADATA_LOG,
    },
  ],
  ...ON_KAFKA,
  script: (context) => (context.form === 'metadata' ? inMetadata(context) : inPartition(context)),
  facts: committedLaterFacts,
  guarantee: 'committed-later',
  sequence: committedLaterSequence,
}

function* inPartition(context: ScriptContext): Script {
  const { nodes, tell } = context
  const [L, F1, F2] = yield* openBesideController(context)
  tell.moment('cut', yield* cut({ [L]: [F2], [F2]: [L] }))
  const operation = yield* begin(L, send(NEW), 20_000)
  tell.operation('write', operation)
  const entry = yield* awaitEntry(LOOK, [L, F1], recordOf(NEW), 10_000)
  noteEntry(context, entry)
  tell.operation('read-before', yield* pollUntil(L, SCRIPT_KEY, undefined, 5_000))
  tell.moment('killed L', yield* kill(L))
  yield* copyLogs('killed L', SCRIPT_KEY, nodes)
  yield* finish(operation)
  const { leader: W, operation: asked } = yield* leadership(nodes, [F1, F2], entry.term + 1, WAIT_MS)
  tell.role('W', W)
  tell.operation('leads-after', asked)
  tell.moment('new leader', yield* now())
  tell.operation('read', yield* pollUntil(W, SCRIPT_KEY, NEW, 15_000))
}

function* inMetadata(context: ScriptContext): Script {
  const { nodes, tell } = context
  const { roles, term } = yield* openMetadata(context)
  const [L, F1, F2] = roles
  tell.moment('cut', yield* cut({ [L]: [F1, F2], [F1]: [L, F2], [F2]: [L, F1] }))
  const operation = yield* beginCreation(context, [L], term, 10_000)
  tell.moment('killed L', yield* kill(L))
  yield* copyLogs('killed L', METADATA_LOG, nodes)
  yield* finish(operation)
  // Isolate follower F2. Follower F1 then cannot be elected: it needs the vote of the old leader L, whose log is longer.
  yield* cut({ [L]: [F2], [F1]: [F2], [F2]: [L, F1] })
  tell.moment('started L', yield* start(L))
  const { node: W } = yield* controllerOf([F1], term)
  tell.role('W', W)
  tell.moment('new leader', yield* now())
}
