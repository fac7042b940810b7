/**
 * Tests each anomaly of logs next to similar valid histories, the cases in which too little was observed for a verdict,
 * and the statistics.
 */
import { describe, expect, it } from 'vitest'
import { rechecksOf } from '../../../checkers/checker-recheck.ts'
import { logChecker } from '../../../checkers/log/log.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import { LOG_SCHEMA } from '../../../harness/workloads/log-schema.ts'
import { logHistory } from '../support/log-history.ts'

const RUN: RunFacts = { schema: LOG_SCHEMA, requestedFaults: [], expectsFinalPhase: false }

const check = (text: string, run: RunFacts = RUN) => logChecker.check(logHistory(text), run, DEFAULT_BUDGET)
const found = (text: string) => {
  const { verdict, anomalies } = check(text)
  return [verdict, ...anomalies.map(({ name, ops }) => `${name} ${ops}`)]
}

const SENT = `
  0 send 1 @0
  0 send 2 @1
  0 send 3 @2`

describe('the log checker', () => {
  it.each([
    ['lost-write 2,3,6,7', `${SENT}\n1 poll 0-3 1 _ 3`],
    ['poll-skip 2,3,6,7,8,9', `${SENT}\n1 poll 0-3 1 2 3\n2 poll 0-3 1 _ 3`],
    // The send of 2 has an unknown outcome. One poll returned 2, so the other must not skip it.
    ['poll-skip 2,3,4,5,6,7', '0 send 1 @0\n0 send 2 info\n1 poll 0-2 1 2\n2 poll 0-2 1'],
    ['poll-skip 6,7,8,9', `${SENT}\n1 poll 0-1 1\n1 poll 2-3 3`],
    ['duplicate 0,1,2,3', '0 send 1 @0\n1 poll 0-2 1 1'],
    ['aborted-read 2,3,4,5', '0 send 1 @0\n0 send 2 fail\n1 poll 0-2 1 2'],
    ['garbage-read 2,3', '0 send 1 @0\n1 poll 0-2 1 8'],
    ['garbage-read 2,3,4,5', '0 send 1 @0\n1 poll 0-2 1 2\n0 send 2 @1'],
    ['nonmonotonic-poll 6,7', `${SENT}\n1 poll 0-3 1 3@2 2@1`],
    ['nonmonotonic-poll 6,7,8,9', `${SENT}\n1 poll 0-3 1 2 3\n1 poll 0-3 1 2 3`],
    // Record 2 is lost although its offset is unknown: 3 was sent after 2 was acknowledged, so 2 must precede 3.
    ['lost-write 2,3,4,5,6,7', '0 send 1 @?\n0 send 2 @?\n4 send 3 @?\n1 poll 0-2 1 3'],
    ['lost-write 0,1,2,3,4,5', '0 send 1 @?\n4 send 2 info\n1 poll 0-1 2'],
    ['nonmonotonic-send 0,1,2,3', '0 send 1 @?\n0 send 2 @?\n1 poll 0-2 2 1'],
    ['nonmonotonic-send 0,1,2,3', '0 send 1 @5\n0 send 2 @4\n1 seek 0-6 2@4 1@5'],
  ])('reports a planted anomaly with the right name and ops: %s', (anomaly, text) => {
    expect(found(text)).toEqual(['invalid', anomaly])
  })

  it('reports inconsistent-offsets for two values at one offset, together with the write that was lost', () => {
    expect(found('0 send 1 @0\n2 send 9 @0\n1 poll 0-1 9')).toEqual([
      'invalid',
      'lost-write 0,1,4,5',
      'inconsistent-offsets 0,1,2,3',
    ])
  })

  it.each([
    ['2 send 9 @0\nfinal\n3 seek 0-1 9', 1],
    // The record that was replaced had not been acknowledged.
    ['final\n3 seek 0-1 1', 0, '0 send 1 @0\n2 send 9 info\n1 poll 0-1 9'],
    // Without final polls, either record may be the one that stays.
    ['2 send 9 @0\n3 seek 0-1 9\nfinal', 0],
  ])(
    'reports lost-write for a record that consumers had seen exactly if it counts it as lost: %j',
    (rest, lost, start) => {
      const text = `${start ?? '0 send 1 @0\n1 poll 0-1 1'}\n${rest}`
      const run = { ...RUN, expectsFinalPhase: true }
      const result = check(text, run)
      const losses = result.anomalies.filter(({ name }) => name === 'lost-write')
      expect([result.totals.lost, losses]).toMatchObject([lost, Array(lost).fill({ restates: 'inconsistent-offsets' })])
      expect(rechecksOf(logChecker, result, logHistory(text), run)).toMatchObject([{ opinion: 'agrees' }])
    },
  )

  it('reports both garbage-read and aborted-read for a value that was polled before its send and after that send failed', () => {
    expect(found('1 poll 0-1 7\n0 send 7 fail\n2 poll 0-1 7')).toEqual([
      'invalid',
      'aborted-read 2,3,4,5',
      'garbage-read 0,1,2,3',
    ])
  })

  it('describes a lost write in a sentence that names the log, the poll and the offset', () => {
    expect(check(`${SENT}\n1 poll 0-3 1 _ 3`).anomalies[0]?.sentence).toBe(
      "log 'k0': record 2 was acknowledged to its producer at offset 1. Consumers read past that offset, and never got the record",
    )
  })
})

describe('the log checker finds no anomaly in', () => {
  it.each([
    ['a poll that ends before the record', `${SENT}\n1 poll 0-1 1\n2 poll 0-3 1 2 3`],
    ['an offset at which nothing is known to be', `0 send 1 @0\n0 send 3 @2\n1 poll 0-3 1 _ 3`],
    ['a record of unknown outcome that nobody was shown', '0 send 1 @0\n0 send 2 info\n1 poll 0-1 1'],
    ['a record of unknown outcome that was shown', '0 send 1 @0\n0 send 2 info\n1 poll 0-2 1 2'],
    ['a record polled before its acknowledgement', '0 send 1 info\n1 poll 0-1 1\n2 send 2 @1\n1 poll 1-2 2'],
    ['a replay by the same client', `${SENT}\n1 poll 0-3 1 2 3\n1 seek 0-3 1 2 3`],
    ['a client whose seek to the beginning failed', `${SENT}\n1 poll 0-3 1 2 3\n1 seek fail\n1 poll 0-3 1 2 3`],
    ["others' records between two sends", '0 send 1 @0\n1 send 2 @1\n0 send 3 @2\n1 poll 0-3 1 2 3'],
    ['a poll that brings nothing', `${SENT}\n1 poll 0-3 1 2 3\n1 poll 3-3`],
    ['a failed send that nobody was shown', '0 send 1 @0\n0 send 2 fail\n1 poll 0-1 1'],
    ['records whose offsets only polls report', '0 send 1 @?\n0 send 2 @?\n1 poll 0-1 1\n2 poll 0-2 1 2'],
    ['the order of two processes', '0 send 1 @?\n1 send 2 @?\n2 poll 0-2 2 1'],
  ])('%s', (_, text) => {
    expect(found(text)).toEqual(['valid'])
  })
})

describe('the verdict of the log checker', () => {
  const run: RunFacts = { ...RUN, expectsFinalPhase: true }
  it.each([
    ['1 acknowledged records were never reached by the final polls', `${SENT}\nfinal\n1 seek 0-2 1 2`],
    ['3 acknowledged records were never reached by the final polls', `${SENT}\n1 seek 0-3 1 2 3\nfinal`],
    // Record 2 is not provably lost. Its offset is unknown and no poll returns a later record, so it may lie beyond the
    // offsets that the polls covered.
    ['1 acknowledged records were never reached by the final polls', '0 send 1 @?\n0 send 2 @?\nfinal\n1 seek 0-1 1'],
    // Record 2 was there during the run, and the final polls end before it.
    [
      '1 acknowledged records were never reached by the final polls',
      '0 send 1 @?\n0 send 2 @?\n1 poll 0-2 1 2\nfinal\n1 seek 0-1 1',
    ],
    ['no record is known to have been acknowledged and polled', '0 send 1 info\nfinal\n1 seek 0-1 1'],
  ])('is unknown with the reason: %s', (reason, text) => {
    expect(check(text, run)).toMatchObject({ verdict: 'unknown', reason })
  })

  it('is valid if the final polls read the log to its end', () => {
    expect(check(`${SENT}\nfinal\n1 seek 0-2 1 2\n1 poll 2-3 3`, run).verdict).toBe('valid')
  })

  it('does not depend on the budget for searches', () => {
    const history = logHistory(`${SENT}\n1 poll 0-3 1 2 3`)
    expect(logChecker.check(history, RUN, { steps: 1, bytes: 1 }).verdict).toBe('valid')
  })
})

it('the log checker counts sends, acknowledgements, polls and records in its statistics', () => {
  expect(check('0 send 1 @0\n0 send 2 info\n2 send 3 fail\n1 poll 0-2 1 2').stats).toMatchObject({
    logs: 1,
    sends: 3,
    acknowledged: 1,
    recovered: 1,
    polls: 1,
    recordsPolled: 2,
    unread: 0,
  })
})

describe('under a retention', () => {
  const within = (afterMs) => ({ ...RUN, removals: { retention: { setting: 'topic.retention.ms=100', afterMs } } })
  const WITHOUT_FIRST = `${SENT}\nfinal\n1 poll 0-3 _ 2 3`

  it('a log without its beginning is undecided, and the reason names the setting', () => {
    expect(check(WITHOUT_FIRST, within(100))).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('topic.retention.ms=100 allows the broker to delete them'),
      totals: { lost: 0, unread: 1 },
    })
  })

  it('a record is lost if the run was shorter than the retention, or an older record is still there', () => {
    expect(check(WITHOUT_FIRST, within(60_000)).verdict).toBe('invalid')
    expect(check(`${SENT}\nfinal\n1 poll 0-3 1 _ 3`, within(100)).verdict).toBe('invalid')
  })

  it('other anomalies are still reported', () => {
    const { anomalies } = check(`${SENT}\nfinal\n1 poll 0-4 _ 2 3 3`, within(100))
    expect(anomalies.map(({ name }) => name)).toEqual(['duplicate'])
  })
})
