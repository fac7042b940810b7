/** Steps for scripts that test a queue: declaring it, publishing and consuming messages, and ending an attempt. */

import { entryWith } from '../../../checkers/raft/facts/copy-facts.ts'
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { type NoteRecorder, NotReached, type Script, type ScriptContext } from '../../../harness/contracts/script.ts'
import {
  begin,
  caughtUp,
  finish,
  invoke,
  leaderAmong,
  now,
  SCRIPT_KEY,
  type Step,
  sleep,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import type { Json } from '../../../harness/core/json.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import type { LoggedWrite } from '../../../harness/core/raft/log.ts'
import { awaitInLogs } from '../../../nemesis/scenarios/copy-steps.ts'

/** The readiness probe uses a separate queue, so that the script's queue contains only the script's messages. */
export const READY: ClientRequest = { f: 'declare', key: 'ready', value: null }

export const DECLARE: ClientRequest = { f: 'declare', key: SCRIPT_KEY, value: null }

const CALL_MS = 4_000
const PAUSE_MS = 200
/** The pause between drains. A broker's message counts may lag a little, and this pause is longer than that lag. */
const SETTLED_MS = 1_500

export function publish(message: number): ClientRequest {
  return { f: 'publish', key: SCRIPT_KEY, value: message }
}

/** Returns the record by which a node knows that it has a replica of the queue. RabbitMQ writes it some time after the declaration. */
export function registrationOf({ events }: MemberLog) {
  return events.find((event) => event.type === 'identity')
}

/**
 * Waits until every node has registered its replica of the queue on disk. A node that is killed before that forgets the
 * replica's log (young-queue-killed.ts), and the scenario would hit that bug instead of testing its own guarantee.
 */
export function* registered(nodes: readonly string[]): Step<void> {
  const areRegistered = (logs: readonly MemberLog[]) => logs.every((log) => registrationOf(log) !== undefined)
  yield* awaitInLogs('registered', SCRIPT_KEY, nodes, 'every member in names.dets', areRegistered, 20_000)
}

export type QueueMembers = { readonly L: string; readonly F1: string; readonly F2: string; readonly term: number }

/** Declares the queue and waits until its members may be killed. It notes the leader as L, its term as T, and the followers. */
export function* openQueue({ nodes, tell }: Pick<ScriptContext, 'nodes' | 'tell'>): Step<QueueMembers> {
  yield* succeed(nodes[0] ?? '', DECLARE, 10_000)
  yield* registered(nodes)
  const { node: L, term } = yield* leaderAmong(nodes, 0, 15_000)
  const [F1 = '', F2 = ''] = nodes.filter((node) => node !== L)
  for (const [role, node] of Object.entries({ L, F1, F2 })) tell.role(role, node)
  tell.number('T', term)
  return { L, F1, F2, term }
}

export function lastEntryOf({ events }: MemberLog) {
  return events.findLast((event) => event.type === 'entry')
}

/** Waits until these nodes have an entry of a later term. It asks the files, because no node reports its term while a member is dead or cut off. */
export function* laterTermAt(nodes: readonly string[], term: number): Step<void> {
  const isLater = (logs: readonly MemberLog[]) => logs.every((log) => (lastEntryOf(log)?.term ?? 0) > term)
  yield* awaitInLogs('elected', SCRIPT_KEY, nodes, `a term after ${term} on ${nodes.join(', ')}`, isLater, 60_000)
}

export function writeOf(message: number): LoggedWrite {
  return { key: SCRIPT_KEY, value: String(message) }
}

/** Records which log entry holds the message, for the scenario's checks. If no log has the message, the checks report that. */
export function noteEntry(tell: NoteRecorder, logs: readonly MemberLog[], message: number): void {
  const [entry] = logs.flatMap((log) => entryWith(log, writeOf(message)) ?? [])
  if (entry === undefined) return
  tell.number('T', entry.term)
  tell.number('i', entry.index)
}

/**
 * Has the leader confirm a message on a channel that stays open, and returns a function that begins a publish on that
 * channel. A new channel first registers itself through the log, so its message would not reach a leader without a majority.
 */
export function* openChannel(tell: NoteRecorder, L: string, message: number) {
  const send = (value: number, deadlineMs: number) => begin(L, publish(value), deadlineMs, 'publisher')
  const operation = yield* send(message, 5_000)
  const { type } = yield* finish(operation)
  if (type !== 'ok') throw new NotReached(`the first message was not confirmed by ${L}: ${type}`)
  tell.operation('before', operation)
  return send
}

/** Publishes messages one by one, numbered from `from`, until `count` are confirmed. Returns the number of the next message. */
export function* confirmed(node: string, from: number, count: number): Step<number> {
  const endNs = (yield* now()) + 40_000 * 1e6
  let message = from
  for (let done = 0; done < count; message++) {
    if ((yield* now()) > endNs) throw new NotReached(`${node} confirmed ${done} messages of ${count}`)
    const { completion } = yield* invoke(node, publish(message), CALL_MS)
    if (completion.type === 'ok') done++
    else yield* sleep(300)
  }
  return message
}

/**
 * Consumes the messages from 1 to `last`, and crashes the consumer at the last one, which stays unacknowledged and is
 * requeued. A consume that gets only some of them acknowledges those. Retries until one gets the last message or the time
 * is up, and returns the last consume that was answered.
 */
export function* look(node: string, last: number, deadlineMs: number): Step<number> {
  const endNs = (yield* now()) + deadlineMs * 1e6
  // The consumer may wait for an election, and must not take that for an idle queue.
  const value = { credit: 100, take: last, idleMs: CALL_MS, crash: true }
  let answered: number | undefined
  while ((yield* now()) < endNs) {
    const { operation, completion } = yield* invoke(node, { f: 'consume', key: SCRIPT_KEY, value }, CALL_MS)
    if (completion.type === 'ok') {
      answered = operation
      if (messagesIn(completion.value).includes(last)) break
    }
    yield* sleep(PAUSE_MS)
  }
  if (answered === undefined) throw new NotReached(`${node} answered no consume within ${deadlineMs} ms`)
  return answered
}

/** Drains the queue through each node, until that node reports that the queue is empty. */
export function* closing({ nodes, tell }: Pick<ScriptContext, 'nodes' | 'tell'>): Script {
  for (const node of nodes) {
    const endNs = (yield* now()) + 30_000 * 1e6
    for (let drains = 1; (yield* now()) < endNs; ) {
      const { operation, completion } = yield* invoke(node, { f: 'drain', key: SCRIPT_KEY, value: null }, CALL_MS)
      if (completion.type === 'ok') {
        tell.operation(`final-${node}-${drains++}`, operation)
        if (messagesIn(completion.value).length === 0 && leftNothing(completion.value)) break
      }
      yield* sleep(SETTLED_MS)
    }
  }
}

/**
 * Records the final leader as W and its term as T2, waits until every replica has caught up, and drains the queue. A
 * follower may discard entries in memory only, so its files match its log only once it has caught up.
 */
export function* closingInStep(context: Pick<ScriptContext, 'nodes' | 'tell'>): Script {
  const { node, term, lastIndex } = yield* leaderAmong(context.nodes, 0, 30_000)
  context.tell.role('W', node)
  context.tell.number('T2', term)
  yield* caughtUp(context.nodes, lastIndex, 30_000)
  yield* closing(context)
}

export function messagesIn(value: Json): readonly Json[] {
  const { deliveries = [] } = value as { readonly deliveries?: readonly (readonly Json[])[] }
  return deliveries.map(([message = null]) => message)
}

/** Returns whether a drain counted no message in the queue afterwards, neither ready nor held by a consumer. */
export function leftNothing(value: Json): boolean {
  const { ready, held } = value as { readonly ready?: Json; readonly held?: Json }
  return ready === 0 && held === 0
}
