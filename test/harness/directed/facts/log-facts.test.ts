/**
 * Tests the assertions (facts) of the scenario acknowledged-record-survives: valid evidence proves them, altered
 * evidence refutes them, and incomplete evidence leaves them unknown.
 */
import { describe, expect, it } from 'vitest'
import { acknowledgedBefore } from '../../../../checkers/raft/facts/index.ts'
import { acknowledgedRecordSurvives } from '../../../../harness/directed/acknowledged-record-survives.ts'
import { forged } from '../../../support/raft-evidence.ts'
import { RECORD_SURVIVES } from './forgeries.ts'
import { FAILED, type Forgeries, judging, moment, obligations, op } from './obligations.ts'

const killedAt = (ms: number) => moment('killed L', ms)
const showing = (...records: readonly (readonly [number, number])[]) => ({
  seen: { from: 0, next: 9, records: records.map((each) => [...each]) },
})

const judged = judging(acknowledgedRecordSurvives, 'packets', RECORD_SURVIVES)

it('names the moment before which the write was acknowledged, since that need not be a kill', () => {
  const { story, evidence } = forged(moment('cut', 500)(RECORD_SURVIVES))
  expect(acknowledgedBefore(story, evidence.history, 'cut').sentence).toBe(
    "the write was acknowledged before the moment 'cut'",
  )
})

const REFUTED: Forgeries = [
  ['acknowledged-before-the-kill', 'the send fails', op('write', FAILED)],
  ['acknowledged-before-the-kill', 'the answer comes after the kill', killedAt(22)],
  ['another-leads-in-a-later-epoch', 'the same node leads again', op('leads-after', { seen: [1, 1] })],
  ['another-leads-in-a-later-epoch', 'the epoch is the old one', op('leads-after', { seen: [2, 0] })],
  ['new-leader-has-it', 'it is not there', op('read', showing([0, 1]))],
  ['new-leader-has-it', 'it is at another offset', op('read', showing([0, 1], [2, 2]))],
  ['every-node-shows-it-in-the-end', 'one shows another record there', op('final-n3', showing([0, 1], [1, 9]))],
]

const UNKNOWN: Forgeries = [
  ['another-leads-in-a-later-epoch', 'no node reports the leader', op('leads-after', FAILED)],
  ['new-leader-has-it', 'the poll is not answered', op('read', FAILED)],
  ['every-node-shows-it-in-the-end', 'a last poll is not answered', op('final-n2', FAILED)],
]

describe('acknowledged-record-survives', () => {
  obligations(judged, REFUTED, UNKNOWN)

  it('is violated if the new leader lacks the record', () => {
    expect(judged(op('read', showing([0, 1]))).outcome).toBe('violated')
  })
})
