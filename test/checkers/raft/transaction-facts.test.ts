/** Tests that forged segments and histories put the fault on the right side of the log. */
import { describe, expect, it } from 'vitest'
import {
  markedRecords,
  markersMatchOutcomes,
  pollsMatchMarkers,
} from '../../../checkers/raft/facts/transaction-facts.ts'
import { summarizeLogs } from '../../../checkers/raft/summarize-logs.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'
import { writeAfterFailedSend } from '../../../systems/kafka/scenarios/failed-send.ts'

const place = { file: 'a-0/0.log', offset: 0 }

/** A word is `ID/EPOCH:VALUE`, `ID/EPOCH:commit` or `ID/EPOCH:abort`. */
function memberOf(log: string) {
  const events = log.split(' ').map((word, index) => {
    const [producer, value] = word.split(':')
    const isMarker = Number.isNaN(Number(value))
    const request = {
      kind: isMarker ? value : 'send',
      writes: isMarker ? [] : [{ key: 'a', value }],
      conditional: !isMarker,
      producer,
    }
    return { type: 'entry', term: 0, index, kind: 'command', request, place }
  })
  return { node: 'n1', events: [...events, { type: 'end', state: 'clean', place }] }
}

const recordsOf = (log: string) => markedRecords(memberOf(log))

function historyOf(...operations) {
  return historyFrom(
    operations.flatMap(([type, f, step]) =>
      ['invoke', type].map((each) => ({ process: 0, type: each, f, value: [step] })),
    ),
  )
}

describe('the markers of Kafka’s transactions', () => {
  const history = historyOf(['fail', 'txn', ['send', 'a', 1]], ['ok', 'txn', ['send', 'a', [2, 2]]])

  it.each([
    ['0/0:1 0/0:abort 0/0:2 0/0:commit', 'proved', 'each of 2 records'],
    ['0/0:1 0/0:abort 0/0:2 1/0:abort 0/0:commit', 'proved', 'each of 2 records'],
    ['0/0:1 0/0:abort 0/0:2 0/0:abort', 'refuted', 'has the same epoch 0'],
    ['0/0:1 0/1:abort 0/1:2 0/2:abort', 'refuted', 'the consumers are not at fault'],
    ['0/0:1 0/0:commit 0/0:2 0/0:commit', 'refuted', 'did not commit the record 1, but a commit marker'],
    ['0/0:1 0/2:2 0/3:commit', 'refuted', "a record of the producer's later epoch 2 comes before any marker"],
    ['0/0:9 0/0:commit 0/0:1 0/0:2 0/0:commit', 'refuted', 'or a marker was never written'],
    ['0/0:1 1/2:7 0/1:commit 0/1:2 0/2:commit', 'refuted', 'the consumers are not at fault'],
    ['0/0:1 0/0:abort', 'refuted', 'the committed record 2 is not in the log'],
    ['0/0:1 0/0:abort 0/0:2', 'unknown', 'no marker follows the record 2'],
  ])('in %s are compared with an abort and a commit as %s', (log, status, words) => {
    expect(markersMatchOutcomes(history, recordsOf(log))).toMatchObject({
      status,
      sentence: expect.stringContaining(words),
    })
  })

  it.each([
    [[2, 4], 'proved', 'exactly those with a commit marker'],
    [[0, 2, 4], 'refuted', 'shows the record 1, which the segments have as aborted'],
    [[4], 'refuted', 'passed over the record 2'],
    [[], 'unknown', 'no poll has reached it'],
  ])('are compared with a poll of the offsets %j as %s', (offsets, status, words) => {
    const polls = historyOf(['ok', 'poll', ['poll', { a: offsets.map((offset) => [offset, 9]) }]])
    const found = pollsMatchMarkers(polls, recordsOf('0/0:1 0/0:abort 0/0:2 0/0:commit'))
    expect(found).toMatchObject({ status, sentence: expect.stringContaining(words) })
  })
})

describe('the summary of a random run’s segments', () => {
  const history = historyOf(
    ['fail', 'txn', ['send', 'a', 1]],
    ['fail', 'txn', ['send', 'a', 2]],
    ['ok', 'poll', ['poll', { a: [[2, 2]] }]],
  )
  const explained = (...logs) => {
    const inside = { logs: new Map([['a', { members: logs.map(memberOf), atRest: true }]]), logged: () => undefined }
    return summarizeLogs(inside, history, { name: 'aborted-read', key: 'a', ops: [2, 3, 4, 5] }).transaction
  }
  const [right, wrong] = ['abort', 'commit'].map((marker) => `0/0:1 0/0:abort 0/0:2 0/0:${marker}`)

  it('says on which side of the log the anomaly’s record went wrong, if the replicas agree', () => {
    expect(explained(right, right)).toContain('it is the consumer that must')
    expect(explained(wrong, wrong)).toContain('has the same epoch 0')
    expect([explained(right, wrong), explained('0/0:1 0/0:abort 0/0:2')]).toEqual([undefined, undefined])
  })
})

it.each([
  ['0/0:1 0/0:2 0/0:abort', true, 'proved'],
  ['0/0:1 0/0:abort 0/0:3 0/0:commit', true, 'refuted'],
  ['0/0:1 0/0:2 0/0:abort', false, 'unknown'],
])('that the failed send of 2 was stored in %s (logs at rest: %s) is %s', (log, atRest, status) => {
  const evidence = { history: historyOf(), logOf: () => ({ members: [memberOf(log)], atRest }) }
  expect(writeAfterFailedSend.facts({}, evidence, 'control')[0]).toMatchObject({ status })
})
