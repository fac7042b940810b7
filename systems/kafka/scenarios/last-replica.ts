/**
 * "Last replica standing" (KIP-966). Kafka acknowledges records without syncing them. If the leader is the only replica
 * in sync and loses its unsynced tail, it may lead again, and the followers then cut their good copies to match it.
 *
 * The fourth node is the controller and has no replica. So the leader can be cut off from both followers and still tell
 * the controller that they are out of sync.
 */
import { entryWith, lastWrite } from '../../../checkers/raft/facts/copy-facts.ts'
import type { FaultFamily } from '../../../harness/contracts/nemesis.ts'
import {
  type DirectedScenario,
  NotReached,
  type ScenarioForm,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import {
  cut,
  invoke,
  kill,
  now,
  SCRIPT_KEY,
  type Step,
  start,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import { METADATA_LOG, type PartitionField, partitionKey } from '../../../harness/core/raft/kafka-metadata.ts'
import type { LogPlace } from '../../../harness/core/raft/log.ts'
import { awaitInLogs, copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { lastReplicaFacts } from './last-replica-facts.ts'
import { send } from './log-steps.ts'
import { controllerAndOthers, LOOK, NEW, noteEntry, noteRoles, ON_KAFKA, openLog, recordOf, WAIT_MS } from './steps.ts'

/** The path of Kafka's data folder from a helper container that shares the broker's PID namespace. */
const DATA = '/proc/1/root/var/lib/kafka/data'

function formOf(name: string, eligible: string, summary: string): ScenarioForm {
  const safe = { acks: 'all', replication: '3', 'min-insync-replicas': '2', 'unclean-election': 'off' }
  const settings = { ...safe, failover: 'fast', 'eligible-leaders': eligible }
  return { name, nodes: 4, by: 'packets', summary, settings, log: SCRIPT_KEY }
}

export const lastReplicaStanding: DirectedScenario = {
  name: 'last-replica-standing',
  summary: 'a record that three replicas acknowledged survives when the last replica in sync loses its unsynced tail',
  upstream: 'KIP-966',
  forms: [
    formOf('no-eligible', 'off', 'without eligible leader replicas'),
    formOf('control', 'off', 'the same, but the leader is only killed and loses nothing'),
    formOf('eligible', 'default', 'with eligible leader replicas'),
    formOf('eligible-restarted', 'default', 'with them, but both followers were killed and started again before'),
  ],
  ...ON_KAFKA,
  script,
  facts: lastReplicaFacts,
}

function* script(context: ScriptContext): Script {
  const { form, tell } = context
  const { node: C, others } = yield* controllerAndOthers(context)
  const replicas = noteRoles(context, others)
  const [L, F1, F2] = replicas
  tell.role('C', C)
  yield* openLog(context, replicas)
  tell.operation('write', (yield* succeed(L, send(NEW), 10_000)).operation)
  const [entry] = (yield* copyLogs('acknowledged', SCRIPT_KEY, replicas)).map((log) => entryWith(log, recordOf(NEW)))
  if (entry === undefined) throw new NotReached(`the copy of the log of ${L} lacks the record`)
  noteEntry(context, entry)
  tell.moment('acknowledged', yield* now(), 'All three replicas have acknowledged a record.')
  yield* cut({ [L]: [F1, F2], [F1]: [L], [F2]: [L] })
  // A follower falls out of sync only if there is a record that it lacks.
  yield* invoke(L, send(NEW + 1), 1_000)
  yield* awaitRecorded(C, 'in-sync', `${L} alone in sync`, (nodes) => nodes.join() === L)
  tell.moment(
    'alone',
    yield* now(),
    `The leader ${L} is cut off from ${F1} and ${F2}, and is the only replica in sync.`,
  )
  if (form === 'eligible-restarted')
    for (const follower of [F1, F2]) {
      yield* kill(follower)
      yield* start(follower)
      yield* awaitRecorded(C, 'eligible', `${follower} no longer eligible`, (nodes) => !nodes.includes(follower))
      tell.moment(
        `restarted ${follower}`,
        yield* now(),
        `${follower} was killed and has started again, with its whole log.`,
      )
    }
  if (form === 'control') yield* kill(L)
  else yield* context.t.fault(lostTail(entry.place), L)
  yield* copyLogs('killed L', SCRIPT_KEY, context.nodes)
  tell.moment('killed L', yield* now(), `${L} is killed${form === 'control' ? '' : ', and loses the unsynced record'}.`)
  // The leader's session must have ended before the healing, or else the controller's choice would depend on timing.
  yield* awaitRecorded(C, 'leader', `the end of the leadership of ${L}`, (nodes) => nodes.join() !== L)
}

/** Waits until the nodes in a partition's `field`, such as its leader, satisfy `holds` according to the controller's metadata log. */
function awaitRecorded(
  controller: string,
  field: PartitionField,
  what: string,
  holds: (nodes: readonly string[]) => boolean,
): Step<true> {
  const find = (logs: readonly MemberLog[]) =>
    logs.every((log) => {
      const last = lastWrite(log, partitionKey(SCRIPT_KEY, field))
      return last !== undefined && holds(last.value.split(','))
    })
  return awaitInLogs(LOOK, METADATA_LOG, [controller], what, find, WAIT_MS)
}

/** Simulates a power loss without the privileges of disk faults: truncates the segment at this offset, and kills the idle server. */
function lostTail({ file, offset }: LogPlace): FaultFamily {
  const type = 'lost-tail'
  // `file` is a path in a copy of the logs. Its last two parts are the partition's folder and the segment.
  const segment = [DATA, ...file.split('/').slice(-2)].join('/')
  return {
    type,
    summary: 'cuts the unsynced end off a segment and kills the server',
    sentence: '{nodes} {was} killed, and lost the unsynced end of a segment',
    effects: ['stops-node'],
    isInstant: true,
    needs: ['exec', 'process'],
    targets: ['one'],
    plan: (_random, target) => ({ type, target, parameters: {} }),
    apply: ({ hit: nodes }) => [
      { port: 'exec', do: 'run', nodes, command: ['truncate', `--size=${offset}`, segment] },
      { port: 'process', do: 'kill', nodes },
    ],
    verify: ({ hit: nodes }) => [{ port: 'process', nodes, state: 'dead' }],
    heal: ({ hit: nodes }) => [{ port: 'process', do: 'start', nodes }],
  }
}
