/**
 * RabbitMQ loses the confirmed messages of a quorum queue if its nodes are killed just after it was declared:
 * docs/findings/rabbitmq-young-queue.md. A node recovers only the members that its file names.dets lists, and it writes
 * that file about a second late. The control differs only in that it waits for those files before the kill.
 */
import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import {
  begin,
  finish,
  kill,
  leaderAmong,
  now,
  ready,
  SCRIPT_KEY,
  start,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import { QUEUE_SCHEMA } from '../../../harness/workloads/queue/schema.ts'
import { copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { closingInStep, confirmed, DECLARE, noteEntry, publish, READY, registered } from './queue-steps.ts'
import { facts } from './young-queue-killed-facts.ts'

const MESSAGES = [1, 2, 3, 4, 5]

const FORM = {
  nodes: 3,
  by: 'packets',
  // Mnesia may forget the young queue's declaration too, which would be another bug.
  settings: { 'queue-type': 'quorum', confirms: 'on', metadata: 'khepri' },
  log: SCRIPT_KEY,
} as const

export const youngQueueKilled: DirectedScenario = {
  name: 'young-queue-killed',
  summary: 'the confirmed messages of a new quorum queue survive a kill of all its nodes (RabbitMQ, Data Safety)',
  upstream: 'a bug that has not been reported upstream',
  systems: ['rabbitmq'],
  forms: [
    { ...FORM, name: 'at-once', summary: 'all nodes are killed right after the first confirms' },
    { ...FORM, name: 'control', summary: 'all nodes are killed as soon as each has written the queue to names.dets' },
  ],
  object: { checkers: ['total-queue'], ready: READY, closing },
  functions: ['declare', 'publish', 'consume', 'drain'],
  schema: QUEUE_SCHEMA,
  script,
  facts,
}

/** Skips the readiness check: it declares another queue, which makes nodes write their queue registry (names.dets) sooner. */
function* script({ nodes, form, tell }: ScriptContext): Script {
  const [first = ''] = nodes
  yield* succeed(first, DECLARE, 10_000)
  tell.moment('declared', yield* now())
  const operations: number[] = []
  for (const message of MESSAGES) operations.push(yield* begin(first, publish(message), 5_000))
  for (const operation of operations)
    if ((yield* finish(operation)).type !== 'ok') throw new NotReached(`${first} did not confirm a message`)
  tell.operation('write', operations[0] ?? 0)
  if (form === 'control') yield* registered(nodes)
  tell.moment('killed all', yield* kill(...nodes))
  // Only the log copy taken before the restart has the messages, because a node deletes its WAL when it starts.
  noteEntry(tell, yield* copyLogs('killed all', SCRIPT_KEY, nodes), MESSAGES[0] ?? 0)
  yield* start(...nodes)
  yield* ready(nodes, 90_000)
}

/**
 * Checks that the queue works again, and drains it. On 4.0.5, replicas that lost their logs never elect a leader. This
 * runs after the main script, so that the nodes' files are checked even if it times out.
 */
function* closing(context: Pick<ScriptContext, 'nodes' | 'tell'>): Script {
  yield* leaderAmong(context.nodes, 0, 30_000)
  yield* confirmed(context.nodes[0] ?? '', MESSAGES.length + 1, 1)
  yield* closingInStep(context)
}
