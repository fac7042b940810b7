/** Steps shared by the scenarios on Kafka's transactions. These scenarios run on one node, and address each client by a name. */

import { fact, fromLogs, type Ruling } from '../../../checkers/raft/facts/sentences.ts'
import {
  type MarkedRecord,
  markedRecords,
  markersMatchOutcomes,
  pollsMatchMarkers,
} from '../../../checkers/raft/facts/transaction-facts.ts'
import type { ClientRequest, Completion } from '../../../harness/contracts/client.ts'
import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
  type ScriptEvidence,
} from '../../../harness/contracts/script.ts'
import {
  begin,
  finish,
  invoke,
  now,
  ready,
  type Step,
  sleep,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import { polledIn, sentIn } from '../../../harness/workloads/log-steps/answers.ts'
import { NAMED_CLIENT_SCHEMA } from '../../../harness/workloads/log-steps/schema.ts'
import { logIn } from '../../../nemesis/scenarios/evidence-of.ts'
import { READY } from './log-steps.ts'

export type TransactionEnd = 'commit' | 'abort'

const LOGS = ['a', 'b']
const CALL_MS = 15_000
const TRANSACTION_MS = 50_000
const WAIT_MS = 30_000
/** The extra wait after a network heal, so that TCP can retransmit a stalled request and the broker can handle it. */
const MARGIN_MS = 2_000
/** Sentinel records mark the beginning and the end of each log. Their values count up from FIRST and from LAST. */
const [FIRST, LAST] = [1_000, 2_000]

export const WITH_TRANSACTIONS = {
  systems: ['kafka'],
  object: { checkers: ['log'], ready: READY, closing },
  functions: Object.keys(NAMED_CLIENT_SCHEMA),
  schema: NAMED_CLIENT_SCHEMA,
} satisfies Partial<DirectedScenario>

/** Makes the broker create the test's topics and its internal transaction topic, so that no later call has to wait for them. */
export function* warmUp(node: string): Script {
  yield* ready([node], 60_000)
  yield* sendToAll(node, FIRST)
  const begun: ClientRequest = { f: 'txn', key: 'first', value: [['abandon']] }
  yield* repeat(
    node,
    () => begun,
    'a first transaction',
    ({ error }) => error?.code === 'ABANDONED',
  )
}

/** Begins a transaction of the named client. Each send, and the commit or abort, waits until the script calls `advance`. */
export function beginTransaction(
  node: string,
  client: string,
  sends: readonly (readonly [log: string, value: number])[],
  ending: TransactionEnd,
): Step<number> {
  const value = [...sends.map((each) => ['send', ...each]), ...(ending === 'abort' ? [['abort']] : [])]
  return begin(node, { f: 'txn', key: client, value }, TRANSACTION_MS)
}

/** Lets the transaction's client make its next Kafka call, which must succeed. Returns the index of the operation that spans that call. */
export function* advance(node: string, client: string): Step<number> {
  return (yield* succeed(node, { f: 'advance', key: client, value: null }, CALL_MS)).operation
}

/** Lets the paused client commit or abort. Returns the index of the `advance` operation during which it did so. */
export function* end(node: string, client: string, transaction: number): Step<number> {
  const call = yield* advance(node, client)
  yield* finish(transaction)
  return call
}

/** Lets the client make its next call, which must fail. */
export function* advanceInVain(node: string, client: string): Script {
  const { completion } = yield* invoke(node, { f: 'advance', key: client, value: null }, TRANSACTION_MS)
  if (completion.type === 'ok') throw new NotReached('the call succeeded despite the fault')
}

/**
 * Heals the fault, and waits for the request that it held up. The kernel doubles its pause after each lost try, so the next
 * try comes within the time that has passed since the first.
 */
export function* release({ t, tell }: ScriptContext, stalledNs: number): Script {
  yield* t.healAll()
  const healedNs = yield* now()
  tell.moment('healed', healedNs, 'Packets pass again, so the kernel can deliver the first request.')
  yield* sleep((healedNs - stalledNs) / 1e6 + MARGIN_MS)
}

function* closing({ nodes: [node = ''] }: Pick<ScriptContext, 'nodes'>): Script {
  const unread = yield* sendToAll(node, LAST)
  yield* succeed(node, { f: 'assign-from-beginning', key: 'reader', value: LOGS }, CALL_MS)
  const poll: ClientRequest = { f: 'poll', key: 'reader', value: [['poll']] }
  yield* repeat(
    node,
    () => poll,
    'polls that reach the last records',
    ({ value }) => {
      for (const [log, offset] of polledIn(value)) if (offset === unread.get(log)) unread.delete(log)
      return unread.size === 0
    },
  )
}

/** Sends one non-transactional record to each log, and returns the offsets. A retried send uses a new value. */
function* sendToAll(node: string, firstValue: number): Step<Map<string, number>> {
  const offsets = new Map<string, number>()
  let value = firstValue
  for (const log of LOGS) {
    const send = () => ({ f: 'send', key: 'sender', value: [['send', log, value++]] })
    const answer = yield* repeat(node, send, `a record in the log '${log}'`, ({ type }) => type === 'ok')
    for (const [, offset] of sentIn(answer.value)) offsets.set(log, offset)
  }
  return offsets
}

function* repeat(
  node: string,
  request: () => ClientRequest,
  what: string,
  isDone: (completion: Completion) => boolean,
): Step<Completion> {
  const endNs = (yield* now()) + WAIT_MS * 1e6
  for (;;) {
    const { completion } = yield* invoke(node, request(), CALL_MS)
    if (isDone(completion)) return completion
    if ((yield* now()) > endNs)
      throw new NotReached(`not within ${WAIT_MS} ms: ${what}; ${completion.error?.message ?? 'no error'}`)
    yield* sleep(200)
  }
}

/** Calls `judge` with the transactional records that the broker's segment files hold at the end of the scenario. */
export function fromSegments(evidence: ScriptEvidence, judge: (records: readonly MarkedRecord[]) => Ruling): Ruling {
  const [a, b] = LOGS.map((log) => logIn(evidence, log)) as [RaftEvidence, RaftEvidence]
  const nodes = a.members.map(({ node }) => node)
  return fromLogs(a, nodes, (ofA) => fromLogs(b, nodes, (ofB) => judge([...ofA, ...ofB].flatMap(markedRecords))))
}

/** Checks that the log's markers match the producers' outcomes, and that the consumers' polls match the markers. */
export function guaranteeFacts(evidence: ScriptEvidence): readonly Fact[] {
  const { history } = evidence
  return [
    fact(
      'held',
      'markers-match-outcomes',
      fromSegments(evidence, (records) => markersMatchOutcomes(history, records)),
    ),
    fact(
      'held',
      'polls-match-markers',
      fromSegments(evidence, (records) => pollsMatchMarkers(history, records)),
    ),
  ]
}
