import { describe, expect, it } from 'vitest'
import { concludeFacts } from '../../../../harness/core/fact.ts'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import type { RaftLogEvent } from '../../../../harness/core/raft/log.ts'
import type { MessageFate, MessageType } from '../../../../harness/core/raft/message.ts'
import { afterRetryFacts, removedLeaderFacts } from '../../../../systems/etcd/scenarios/stale-reads-facts.ts'

type Row = readonly [timeNs: number, from: string, type: MessageType, readId: string, fate: MessageFate]

/** The message trace. The read at the old leader lasts from time 30 to time 40. */
const TRACE: readonly Row[] = [
  [1, 'F', 'read-index', 'a', 'passed'],
  [2, 'G', 'heartbeat-reply', 'a', 'held'],
  [3, 'F', 'read-index', 'a', 'held'],
  [31, 'L', 'heartbeat', 'b', 'dropped'],
  [32, 'F', 'read-index', 'a', 'released'],
  [33, 'G', 'heartbeat-reply', 'a', 'released'],
  [34, 'L', 'heartbeat', 'a', 'dropped'],
]

type Case = { seen?: number[]; write?: 'info'; trace?: readonly Row[]; removal?: { term?: number; kind?: 'no-op' } }

function outcome(facts: typeof afterRetryFacts, { seen, write, trace = TRACE, removal }: Case) {
  const history = new HistoryBuilder()
  history.add({ index: 0, time: 10, process: 0, type: 'invoke', f: 'write', value: 2 })
  history.add({ index: 1, time: 20, process: 0, type: write ?? 'ok', f: 'write', value: write ? 2 : [3, 2] })
  history.add({ index: 2, time: 30, process: 1, type: 'invoke', f: 'read', value: null })
  history.add({ index: 3, time: 40, process: 1, type: seen ? 'ok' : 'fail', f: 'read', value: seen ?? null })
  const common = { term: 2, index: 0, logTerm: 0, commit: 0, reject: false, entries: [] }
  const records = trace.map(([timeNs, from, type, readId, fate], n) => ({
    n,
    timeNs,
    fate,
    message: { ...common, from, to: from === 'L' ? 'F' : 'L', type, readId },
  }))
  const place = { file: 'wal', offset: 0 }
  const events: RaftLogEvent[] = [
    { type: 'entry', kind: 'membership', term: 2, index: 1, place, ...removal },
    { type: 'end', state: 'clean', place },
  ]
  const raft = {
    atRest: true,
    members: [{ node: 'F', events }],
    trace: { records, counts: {}, unknownFrames: 0, notKept: 0 },
  }
  const notes = { roles: {}, numbers: { T: 2, i: 1 }, operations: { write: 0, read: 2 }, moments: [] }
  return concludeFacts(facts(notes, { history: history.finish(), raft, logged: () => undefined }))
}

describe.each([
  ['after a retry', afterRetryFacts],
  ['at a removed leader', removedLeaderFacts],
])('the stale-read scenario %s', (_, facts) => {
  it.each<[string, string, Case]>([
    ['returns the old value', 'violated', { seen: [2, 1] }],
    ['returns the new value', 'held', { seen: [3, 2] }],
    ['waits for a quorum', 'held', {}],
    ['is in no heartbeat', 'not reached', { trace: TRACE.toSpliced(3, 1) }],
    ['follows no acknowledged write', 'not reached', { seen: [2, 1], write: 'info' }],
  ])('with a read that %s has the outcome %s', (_what, expected, evidence) =>
    expect(outcome(facts, evidence)).toBe(expected),
  )
})

it.each([...TRACE.keys()])('stale-read-after-retry is not reached if message %i is missing from the trace', (n) => {
  expect(outcome(afterRetryFacts, { trace: TRACE.toSpliced(n, 1) })).toBe('not reached')
})

it('stale-read-after-retry is not reached if the old reply arrives before the retry', () => {
  expect(outcome(afterRetryFacts, { trace: TRACE.with(5, [31, 'G', 'heartbeat-reply', 'a', 'released']) })).toBe(
    'not reached',
  )
})

it.each([{ term: 3 }, { kind: 'no-op' }] as const)(
  'stale-read-at-removed-leader is not reached if the entry for the removal has %j',
  (removal) => {
    expect(outcome(removedLeaderFacts, { removal })).toBe('not reached')
  },
)
