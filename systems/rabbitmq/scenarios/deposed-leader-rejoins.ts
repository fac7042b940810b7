/**
 * rabbitmq/ra#508: a deposed leader rejoins with entries that no other node has, and applies them. It adopts the new
 * leader's commit index before its log is known to match, although Raft caps that index at the last new entry (Figure
 * 2, AppendEntries, rule 5). Its copy of the queue then diverges: its consumers receive different messages from those
 * that their acknowledgements settle.
 *
 * The form `kills` kills the followers, sends publishes that the leader cannot confirm, and kills the leader. The leader must
 * also forget how far it had applied. It is then sent more known entries than fit into one message, and the first such
 * message triggers the bug. ra keeps the applied index in an Erlang table (dets), which is flushed a few seconds after
 * the first change, or when many changes are waiting.
 */

import {
  type DirectedScenario,
  type NoteRecorder,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import {
  begin,
  caughtUp,
  cut,
  finish,
  invoke,
  kill,
  leaderAmong,
  ready,
  SCRIPT_KEY,
  type Step,
  sleep,
  start,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import { QUEUE_SCHEMA } from '../../../harness/workloads/queue/schema.ts'
import { awaitEntry, awaitInLogs, copyLogs } from '../../../nemesis/scenarios/copy-steps.ts'
import { apart } from '../../../nemesis/scenarios/raft/minority.ts'
import { facts } from './deposed-leader-rejoins-facts.ts'
import {
  closing,
  confirmed,
  DECLARE,
  lastEntryOf,
  laterTermAt,
  messagesIn,
  noteEntry,
  openChannel,
  openQueue,
  publish,
  writeOf,
} from './queue-steps.ts'

export const deposedLeaderRejoins: DirectedScenario = {
  name: 'deposed-leader-rejoins',
  summary: 'a deposed leader that rejoins applies none of the entries that it alone had (Raft, Figure 2)',
  upstream: 'rabbitmq/ra#508',
  systems: ['rabbitmq'],
  forms: [
    {
      name: 'kills',
      nodes: 3,
      by: 'packets',
      summary: 'by killing the followers and then the leader; its consumers show what became of its copy',
      settings: { 'queue-type': 'quorum', confirms: 'on', metadata: 'khepri' },
      log: SCRIPT_KEY,
    },
    {
      name: 'idle',
      nodes: 3,
      by: 'packets',
      summary: 'the leader is killed just after it has stored its applied index, and returns to an idle queue',
      settings: { 'queue-type': 'quorum', confirms: 'on', metadata: 'khepri' },
      log: SCRIPT_KEY,
    },
  ],
  // Readiness is tested on the script's own queue, because an election in a second queue would make ra write its applied
  // index to disk at once, and the script needs the leader to lose that index.
  object: { checkers: ['total-queue'], ready: DECLARE, closing },
  functions: ['declare', 'publish', 'consume', 'drain'],
  schema: QUEUE_SCHEMA,
  script: (context) => (context.form === 'idle' ? toIdleQueue(context) : byKills(context)),
  facts,
}

/**
 * The number of messages consumed before the crash. Each acknowledgement is a log entry, so together they exceed the 16
 * entries that RabbitMQ replicates in one message.
 */
const APPLIED = 40
const AT_ONCE = 20
/** The time to wait until ra, RabbitMQ's Raft library, has written its applied index to disk. */
const STORED_MS = 7_000
/** The number of publishes that the leader cannot confirm. Each leaves an entry in its log. */
const ALONE = 6
const ALONE_MS = 400
/**
 * `MEANWHILE` messages are confirmed before the old leader restarts. While it starts, about `PUBLISHERS` publishes are
 * kept in flight, and its readiness is probed after every `BETWEEN` messages.
 */
const MEANWHILE = 6
const PUBLISHERS = 10
const BETWEEN = 20
const CATCH_UP_MS = 15_000

function* byKills(context: ScriptContext): Script {
  const { nodes, tell } = context
  const { L, F1, F2, term } = yield* openQueue(context)
  const others = [F1, F2]
  for (let message = 1; message <= APPLIED; message += AT_ONCE) yield* publishAtOnce(L, message)
  yield* sleep(STORED_MS)
  tell.operation('applied', yield* consumeAll(L, APPLIED))
  tell.moment('killed the others', yield* kill(...others))
  const alone: number[] = []
  for (let i = 1; i <= ALONE; i++) alone.push(yield* begin(L, publish(APPLIED + i), 3_000))
  for (const [i, operation] of alone.entries()) tell.operation(`alone-${i + 1}`, operation)
  yield* sleep(ALONE_MS)
  tell.moment('killed L', yield* kill(L))
  noteOwnEntry(tell, yield* copyLogs('killed L', SCRIPT_KEY, nodes), L)
  for (const operation of alone) yield* finish(operation)
  yield* start(...others)
  yield* ready(others, 60_000)
  let next = yield* confirmed(F1, APPLIED + ALONE + 1, MEANWHILE)
  yield* start(L)
  // Keep publishing until the old leader answers again. The new leader sends it the missing entries back to back only
  // while there is other traffic.
  const waiting: number[] = []
  for (let isBack = false; !isBack; ) {
    next = yield* stream(F1, next, waiting)
    isBack = (yield* invoke(L, DECLARE, 1_000)).completion.type === 'ok'
  }
  yield* stream(F1, next, waiting)
  for (const operation of waiting) yield* finish(operation)
  yield* noteRejoining(context, L, term)
  tell.operation('read', yield* consumeAll(L, 0))
}

/**
 * Reproduces ra#508 on an idle queue, where the deposed leader never catches up and keeps the wrong entry in its files.
 * It first waits until the leader flushes its applied index, since the next flush is then some seconds away.
 */
function* toIdleQueue(context: ScriptContext): Script {
  const { nodes, tell } = context
  const { L, F1, F2, term } = yield* openQueue(context)
  const send = yield* openChannel(tell, L, 1)
  const storedBy = ([log]: readonly MemberLog[]) => log?.events.find((event) => event.type === 'hard-state')?.commit
  const before = storedBy(yield* copyLogs('stored', SCRIPT_KEY, [L]))
  yield* finish(yield* send(2, 5_000)) // The applied index is stored only if it has changed.
  yield* awaitInLogs(
    'stored',
    SCRIPT_KEY,
    [L],
    `a new applied index on ${L}`,
    (logs) => storedBy(logs) !== before,
    20_000,
  )
  for (let message = 3; message <= APPLIED; message++) yield* finish(yield* send(message, 5_000))
  yield* cut(apart([[L], [F1, F2]]))
  // The cut-off leader needs several unreplicated entries. With one, its successor would back up one index and resend no older entries.
  const alone: number[] = []
  for (let i = 1; i <= ALONE; i++) alone.push(yield* send(APPLIED + i, 10_000))
  for (const [i, operation] of alone.entries()) tell.operation(`alone-${i + 1}`, operation)
  yield* awaitEntry('appended', [L], writeOf(APPLIED + ALONE), 5_000)
  tell.moment('killed L', yield* kill(L))
  noteEntry(tell, yield* copyLogs('killed L', SCRIPT_KEY, nodes), APPLIED + 1)
  for (const operation of alone) yield* finish(operation)
  yield* laterTermAt([F1, F2], term)
  yield* confirmed(F1, APPLIED + ALONE + 1, MEANWHILE)
  yield* cut({})
  yield* start(L)
  yield* ready(nodes, 60_000)
  yield* noteRejoining(context, L, term)
}

/** Notes the new leader and its term, and whether the old leader catches up with it. */
function* noteRejoining({ nodes, tell }: ScriptContext, L: string, term: number): Step<void> {
  const { node: W, term: T2, lastIndex } = yield* leaderAmong(nodes, term, 30_000)
  tell.role('W', W)
  tell.number('T2', T2)
  tell.number('caught up', (yield* catchesUp([L, W], lastIndex)) ? 1 : 0)
}

/** Notes the index of the dead leader's first entry that no other member has. */
function noteOwnEntry(tell: NoteRecorder, logs: readonly MemberLog[], L: string): void {
  const others = logs.filter(({ node }) => node !== L)
  tell.number('i', 1 + Math.max(...others.map((log) => lastEntryOf(log)?.index ?? 0)))
}

/** Returns true if these nodes apply the log up to `index` within `CATCH_UP_MS`. */
function* catchesUp(nodes: readonly string[], index: number): Step<boolean> {
  try {
    yield* caughtUp(nodes, index, CATCH_UP_MS)
    return true
  } catch (error) {
    if (error instanceof NotReached) return false
    throw error
  }
}

/** Publishes a batch of messages concurrently. Each publisher adds log entries of its own when it starts and ends. */
function* publishAtOnce(node: string, from: number): Step<void> {
  const operations: number[] = []
  for (let message = from; message < from + AT_ONCE; message++)
    operations.push(yield* begin(node, publish(message), 10_000))
  for (const operation of operations) {
    const { type } = yield* finish(operation)
    if (type !== 'ok') throw new NotReached(`a message before the faults was not confirmed by ${node}`)
  }
}

/**
 * Starts `BETWEEN` publishes, numbered from `from`, and returns the next unused number. `waiting` holds the unfinished
 * publishes. Whenever it has more than `PUBLISHERS`, the oldest is awaited.
 */
function* stream(node: string, from: number, waiting: number[]): Step<number> {
  for (let message = from; message < from + BETWEEN; message++) {
    waiting.push(yield* begin(node, publish(message), 4_000))
    const oldest = waiting.length > PUBLISHERS ? waiting.shift() : undefined
    if (oldest !== undefined) yield* finish(oldest)
  }
  return from + BETWEEN
}

/** Consumes `wanted` messages. If `wanted` is 0, it consumes until no more arrive. */
function* consumeAll(node: string, wanted: number): Step<number> {
  const value = { credit: 100, take: wanted === 0 ? 10_000 : wanted, idleMs: 1_500, crash: false }
  const { operation, completion } = yield* succeed(node, { f: 'consume', key: SCRIPT_KEY, value }, 10_000)
  const count = messagesIn(completion.value).length
  if (count < wanted) throw new NotReached(`${node} delivered ${count} messages, not ${wanted}`)
  return operation
}
