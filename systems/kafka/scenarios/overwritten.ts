/**
 * A leader that is cut off appends a record that nobody else gets. When it returns, it must cut that record out and take
 * the new leader's (KIP-101 for partitions, KIP-595 for the metadata log). A broker may send an overwritten request to the
 * next controller, so the guarantee is about the entry's offset and epoch, and not about the request.
 */

import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { begin, cut, finish, now, SCRIPT_KEY, succeed } from '../../../harness/contracts/script-steps.ts'
import { METADATA_LOG } from '../../../harness/core/raft/kafka-metadata.ts'
import { awaitEntry, copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { leadership, pollUntil, send } from './log-steps.ts'
import { overwrittenFacts } from './record-facts.ts'
import { overwrittenSequence } from './sequences.ts'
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

export const uncommittedRecordOverwritten: DirectedScenario = {
  name: 'uncommitted-record-overwritten',
  summary:
    'a record that only a cut-off leader has is overwritten when that leader returns (Kafka, KIP-101 and KIP-595)',
  forms: [
    {
      name: 'partition',
      nodes: 3,
      by: 'packets',
      summary: "a partition's leader is cut off, and the next one reuses the offset",
      settings: { acks: 'all', retries: 'off', idempotent: 'off', checkpoints: 'often' },
      log: SCRIPT_KEY,
    },
    {
      name: 'metadata',
      nodes: 3,
      by: 'packets',
      summary: 'the controller is cut off with a new topic, and another is elected',
      log: METADATA_LOG,
    },
  ],
  ...ON_KAFKA,
  script: (context) => (context.form === 'metadata' ? inMetadata(context) : inPartition(context)),
  facts: overwrittenFacts,
  guarantee: 'rolled-back',
  sequence: overwrittenSequence,
}

function* inPartition(context: ScriptContext): Script {
  const { nodes, tell } = context
  const [L, F1, F2] = yield* openBesideController(context)
  tell.moment('cut', yield* cut({ [L]: [F1, F2], [F1]: [L], [F2]: [L] }))
  const operation = yield* begin(L, send(NEW), 10_000)
  tell.operation('write', operation)
  const entry = yield* awaitEntry(LOOK, [L], recordOf(NEW), 5_000)
  noteEntry(context, entry)
  tell.operation('read-before', yield* pollUntil(L, SCRIPT_KEY, undefined, 5_000))
  const { leader: W } = yield* leadership(nodes, [F1, F2], entry.term + 1, WAIT_MS)
  tell.role('W', W)
  yield* pollUntil(W, SCRIPT_KEY, undefined, 10_000)
  yield* succeed(W, send(NEW + 1), 10_000)
  yield* copyLogs('two leaders', SCRIPT_KEY, nodes)
  tell.moment('two leaders', yield* now())
  tell.moment('healed', yield* cut({}))
  yield* finish(operation)
}

function* inMetadata(context: ScriptContext): Script {
  const { nodes, tell } = context
  const { roles, term } = yield* openMetadata(context)
  const [L, F1, F2] = roles
  tell.moment('cut', yield* cut({ [L]: [F1, F2], [F1]: [L], [F2]: [L] }))
  // Let the client time out during the partition. After the heal, the next controller could accept its request as a new entry.
  yield* finish(yield* beginCreation(context, [L], term, 2_000))
  const { node: W } = yield* controllerOf([F1, F2], term)
  tell.role('W', W)
  yield* copyLogs('two leaders', METADATA_LOG, nodes)
  tell.moment('two leaders', yield* now())
  tell.moment('healed', yield* cut({}))
}
