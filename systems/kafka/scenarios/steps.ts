/** Steps that the scenarios on Kafka's partitions and on its metadata log share. They learn what they need from the nodes' files. */
import { entryWith, lastWrite } from '../../../checkers/raft/facts/copy-facts.ts'
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import { begin, ready, SCRIPT_KEY, type Step, succeed } from '../../../harness/contracts/script-steps.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import { CONTROLLER, METADATA_LOG, topicCreated } from '../../../harness/core/raft/kafka-metadata.ts'
import type { LogEntry, LoggedWrite } from '../../../harness/core/raft/log.ts'
import { CREATE_FUNCTION, LEADER_FUNCTION, LOG_SCHEMA } from '../../../harness/workloads/log-schema.ts'
import { awaitEntry, awaitInLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { closing, pollUntil, READY, send } from './log-steps.ts'

/** The values of the record before the faults, and of the record under test. */
export const [OLD, NEW] = [1, 2]
/** The topic whose creation is the entry under test in the metadata log. */
const TOPIC = 't'
const CREATION = topicCreated(TOPIC)

/** The name for log copies that are taken only to poll for a condition. They are not evidence, so each replaces the previous one. */
export const LOOK = 'last look'
export const WAIT_MS = 30_000

export const ON_KAFKA = {
  systems: ['kafka'],
  object: { checkers: ['log'], ready: READY, closing: closingOnAllReplicas },
  functions: ['send', 'poll', 'leader', 'create'],
  schema: { ...LOG_SCHEMA, ...LEADER_FUNCTION, ...CREATE_FUNCTION },
} satisfies Partial<DirectedScenario>

export function recordOf(value: number): LoggedWrite {
  return { key: SCRIPT_KEY, value: String(value) }
}

export function noteEntry({ tell }: ScriptContext, { term, index }: LogEntry): void {
  tell.number('T', term)
  tell.number('i', index)
}

/** Notes the leader L and its followers F1 and F2, and returns them in this order. */
export function noteRoles({ tell }: ScriptContext, [L = '', F1 = '', F2 = '']: readonly string[]) {
  for (const [role, node] of Object.entries({ L, F1, F2 })) tell.role(role, node)
  return [L, F1, F2] as const
}

export type Controller = { readonly node: string; readonly term: number }

/** Waits until the metadata logs of these nodes name the same controller, in a term above `termAbove`. */
export function controllerOf(nodes: readonly string[], termAbove = -1): Step<Controller> {
  const find = (logs: readonly MemberLog[]) => {
    const [first, ...others] = logs.map((log) => lastWrite(log, CONTROLLER))
    if (first === undefined || others.some((other) => other?.entry.term !== first.entry.term)) return undefined
    return first.entry.term > termAbove && { node: first.value, term: first.entry.term }
  }
  return awaitInLogs(LOOK, METADATA_LOG, nodes, `a controller in a term above ${termAbove}`, find, WAIT_MS)
}

/** Returns the active controller once all nodes serve, and the other nodes in order. */
export function* controllerAndOthers({ nodes }: ScriptContext): Step<Controller & { readonly others: string[] }> {
  yield* ready(nodes, 60_000)
  const controller = yield* controllerOf(nodes)
  return { ...controller, others: nodes.filter((node) => node !== controller.node) }
}

function create(topic: string, nodes: readonly string[], replicas: readonly string[]): ClientRequest {
  return { f: 'create', key: topic, value: replicas.map((node) => nodes.indexOf(node) + 1) }
}

/** Creates the script's log with the first replica as its leader, and has all replicas acknowledge a first record. */
export function* openLog({ nodes, tell }: ScriptContext, replicas: readonly string[]): Step<void> {
  const [leader = ''] = replicas
  yield* succeed(leader, create(SCRIPT_KEY, nodes, replicas), 10_000)
  yield* pollUntil(leader, SCRIPT_KEY, undefined, 10_000)
  tell.operation('before', (yield* succeed(leader, send(OLD), 10_000)).operation)
}

/**
 * Creates the partition, and returns its leader L and followers F1 and F2. F1 is the controller, so the loss of L or of the link between L
 * and F2 needs no election in the metadata log. F1 is also the replica that Kafka prefers as the next leader.
 */
export function* openBesideController(context: ScriptContext): Step<readonly [string, string, string]> {
  const { node, others } = yield* controllerAndOthers(context)
  const roles = noteRoles(context, context.nodes.includes(node) ? others.toSpliced(1, 0, node) : others)
  yield* openLog(context, roles)
  return roles
}

/** Returns the active controller (L), its followers (F1 and F2) and its term. */
export function* openMetadata(context: ScriptContext) {
  const { node, term, others } = yield* controllerAndOthers(context)
  if (!context.nodes.includes(node)) throw new NotReached('the controller is no broker, so no client can call it')
  return { roles: noteRoles(context, [node, ...others]), term }
}

/** Asks the controller L to create the test topic, and waits until `holders` have the log entry, which must be from `term`. */
export function* beginCreation(
  context: ScriptContext,
  holders: readonly [L: string, ...string[]],
  term: number,
  deadlineMs: number,
): Step<number> {
  const { nodes, tell } = context
  const operation = yield* begin(holders[0], create(TOPIC, nodes, nodes), deadlineMs)
  tell.operation('write', operation)
  const entry = yield* awaitEntry(LOOK, holders, CREATION, 5_000)
  if (entry.term !== term)
    throw new NotReached(`the controller changed before the entry, which has the term ${entry.term}`)
  noteEntry(context, entry)
  return operation
}

/**
 * Sends a final record, and waits until it is in every replica's files and its topic is in every metadata log, since
 * Kafka's ack does not wait for out-of-sync replicas. Until then, a stale entry on a node is not a violation.
 */
function* closingOnAllReplicas(context: Pick<ScriptContext, 'nodes' | 'tell'>): Script {
  const { nodes } = context
  const last = recordOf(yield* closing(context))
  const isCaughtUp = (log: MemberLog) => !isReplica(log) || entryWith(log, last) !== undefined
  yield* awaitInLogs(
    LOOK,
    SCRIPT_KEY,
    nodes,
    'the last record on every replica',
    (logs) => logs.every(isCaughtUp),
    WAIT_MS,
  )
  yield* awaitEntry(LOOK, nodes, topicCreated(SCRIPT_KEY), WAIT_MS)
}

function isReplica({ events }: MemberLog): boolean {
  return events.some(({ type }) => type !== 'end')
}
