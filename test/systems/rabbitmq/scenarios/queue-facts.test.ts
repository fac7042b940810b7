/**
 * Tests the facts of the scenarios on quorum queues: valid evidence proves them, forged files or answers refute them, and
 * missing evidence leaves them unknown.
 */
import { describe, expect, it } from 'vitest'
import { confirmedMessageSurvives } from '../../../../systems/rabbitmq/scenarios/confirmed-message-survives.ts'
import {
  unconfirmedMessageCommittedLater,
  unconfirmedMessageOverwritten,
} from '../../../../systems/rabbitmq/scenarios/unconfirmed-message.ts'
import { youngQueueKilled } from '../../../../systems/rabbitmq/scenarios/young-queue-killed.ts'
import { FAILED, type Forgeries, moment, number, obligations, op } from '../../../nemesis/scenarios/obligations.ts'
import type { Forgery } from '../../../support/raft-evidence.ts'
import { SEGMENT, WAL } from '../ra-files.ts'
import { consume, delivering, files, judgingFiles, leavingOne, onAll, publish, withoutFiles } from './queue-evidence.ts'

/** Message 2 is the subject. It is published 10 ms after the start, and its entry is (1, 3). */
const SUBJECT = { roles: { L: 'n1', F1: 'n2', F2: 'n3' }, numbers: { T: 1, i: 3 } }
const BEFORE = 'R N1:1 E1:2=1'
const WITH_IT = `${BEFORE} E1:3=2`
const KEPT = `${WITH_IT} N2:4 H2,4`
const REPLACED = `${BEFORE} N2:3 E2:4=3 H2,4`
const ONLY_ON_LEADER = { ...onAll(BEFORE, 'appended'), 'appended/n1': WITH_IT }
const UNCONFIRMED = { ...publish('write', 2), type: 'info' } as const

describe('confirmed-message-survives', () => {
  const CRASHED = {
    deliveries: [
      [1, 0, 1, 1],
      [2, 0, 1, 0],
    ],
    ended: 'crashed',
  }
  const read = { ...consume('read', 'n2'), seen: CRASHED }
  const judged = judgingFiles(confirmedMessageSurvives, 'packets', {
    roles: { ...SUBJECT.roles, W: 'n2' },
    numbers: { ...SUBJECT.numbers, T2: 2 },
    moments: { 'F2 cut off': 8, acknowledged: 17, 'killed L': 18, delivered: 30 },
    logs: { ...onAll(KEPT), ...onAll(WITH_IT, 'acknowledged'), 'acknowledged/n3': BEFORE },
    ops: [publish('before', 1), publish('write', 2), read, consume('final-n1-1', 'n1', 2)],
  })
  obligations(
    judged,
    [
      ['acknowledged-before-the-kill', 'the publish fails', op('write', FAILED)],
      ['acknowledged-before-the-kill', 'the confirm comes after the kill', moment('killed L', 11)],
      ['one-member-cut-off-before-it', 'the cut comes after it', moment('F2 cut off', 60)],
      ['held-by-leader-and-follower', 'the follower lacks it', files({ 'acknowledged/n2': BEFORE })],
      ['held-by-leader-and-follower', 'it is another message', files({ 'acknowledged/n2': `${BEFORE} E1:3=9` })],
      ['other-follower-lacked-it', 'that follower has it', files({ 'acknowledged/n3': WITH_IT })],
      ['a-later-term-began', 'the term is the old one', number('T2', 1)],
      ['later-term-in-every-log', 'one log ends in the old term', files({ n1: WITH_IT })],
      ['entry-survives', 'one member has overwritten it', files({ n3: REPLACED })],
      ['new-leader-delivers-it', 'it does not come', op('read', { seen: delivering(1) })],
      ['delivered-in-the-end', 'it does not come', op('final-n1-1', { seen: delivering() })],
    ],
    [
      ['entry-survives', 'a log is missing', withoutFiles('n2')],
      ['other-follower-lacked-it', 'its copy is missing', withoutFiles('acknowledged/n3')],
      ['new-leader-delivers-it', 'the consume is not answered', op('read', FAILED)],
      ['delivered-in-the-end', 'the message was not confirmed', op('write', { type: 'info' })],
      ['delivered-in-the-end', 'it may still be in the queue', op('final-n1-1', { seen: leavingOne() })],
    ],
  )

  it('holds if the first consumer acknowledged the message, which is then not due again', () => {
    const acknowledged = op('read', { seen: delivering(1, 2) })
    expect(judged((forgery) => acknowledged(op('final-n1-1', { seen: delivering() })(forgery))).outcome).toBe('held')
  })

  it('still holds for an attempt that was stored without files', () => {
    expect(judged((forgery) => ({ ...forgery, numbers: { T: 1, T2: 2 }, logs: {} })).outcome).toBe('held')
    expect(judged((forgery) => ({ ...forgery, logs: {} })).outcome).toBe('not reached')
  })

  it('is violated if the new leader lacks the message', () => {
    expect(judged(op('read', { seen: delivering(1) })).outcome).toBe('violated')
  })
})

describe('unconfirmed-message-overwritten', () => {
  const OVERWRITTEN = `${WITH_IT} | N2:3 E2:4=3 H2,4`
  const VALID: Forgery = {
    ...SUBJECT,
    moments: {},
    logs: { ...ONLY_ON_LEADER, 'new leader/n1': `${WITH_IT} H1,2`, ...onAll(REPLACED), n1: OVERWRITTEN },
    ops: [publish('before', 1), UNCONFIRMED, publish('next', 3, 'n2'), consume('final-n1-1', 'n1', 1, 3)],
  }
  const REFUTED: Forgeries = [
    ['held-by-the-leader', 'the leader lacks it', files({ 'appended/n1': BEFORE })],
    ['others-never-had-it', 'a follower had it', files({ n2: OVERWRITTEN })],
    ['overwritten-on-the-leader', 'the leader keeps it', files({ n1: WITH_IT })],
    ['never-committed', 'the leader has applied it', files({ n1: `${WITH_IT} H2,3` })],
    ['never-committed', 'the leader applied it, and overwrote it later', files({ 'new leader/n1': `${WITH_IT} H1,3` })],
    ['logs-agree-at-the-end', 'a follower ends otherwise', files({ n3: `${BEFORE} N2:3 N3:4` })],
    ['every-confirmed-message-delivered', 'one does not come', op('final-n1-1', { seen: delivering(1) })],
  ]
  const SEEN = op('final-n1-1', { seen: delivering(1, 3, 2) })

  describe('leader-killed', () => {
    const judged = judgingFiles(unconfirmedMessageOverwritten, 'leader-killed', VALID)
    obligations(
      judged,
      [
        ...REFUTED,
        ['write-not-acknowledged', 'it is confirmed', op('write', { type: 'ok' })],
        ['never-delivered', 'it is delivered', SEEN],
      ],
      [
        ['never-delivered', 'no drain is answered', op('final-n1-1', FAILED)],
        ['never-delivered', 'it may still be in the queue', op('final-n1-1', { seen: leavingOne(1, 3) })],
        ['every-confirmed-message-delivered', 'no drain is answered', op('final-n1-1', FAILED)],
        [
          'every-confirmed-message-delivered',
          'one may still be in the queue',
          op('final-n1-1', { seen: leavingOne(1) }),
        ],
        ['never-committed', 'the copy of the cut-off leader is missing', withoutFiles('new leader/n1')],
      ],
    )

    it('names the file and offset of the entry, and of the one that overwrote it', () => {
      const proofsOf = (fact: string) => judged().facts.find(({ name }) => name === fact)?.proofs
      const copied = judged(files({ 'appended/n1': `${WITH_IT} |` })).facts[0]?.proofs
      expect(copied).toMatchObject([{ node: 'n1', file: SEGMENT, offset: 8 + 2 * 32 }])
      expect(proofsOf('overwritten-on-the-leader')).toMatchObject([{ node: 'n1', file: WAL, offset: 5 }])
    })
  })

  describe('leader-lives', () => {
    const FACT = 'takes-effect-only-as-a-new-entry'
    const AGAIN = { ...onAll(`${REPLACED} E2:5=2`), n1: `${OVERWRITTEN} E2:5=2` }
    const confirmed = op('write', { type: 'ok' })
    const judged = judgingFiles(unconfirmedMessageOverwritten, 'leader-lives', confirmed(SEEN(files(AGAIN)(VALID))))
    obligations(
      judged,
      [
        ...REFUTED,
        [FACT, 'it is confirmed without a new entry', files(VALID.logs)],
        [FACT, 'it is delivered without a new entry', () => SEEN(VALID)],
      ],
      [[FACT, 'a log is missing', withoutFiles('n3')]],
    )

    it('holds if the channel gives the message up', () => {
      expect(judged(() => VALID).outcome).toBe('held')
    })
  })
})

describe('unconfirmed-message-committed-later', () => {
  const judged = judgingFiles(unconfirmedMessageCommittedLater, 'leader-returns', {
    ...SUBJECT,
    moments: {},
    logs: { ...ONLY_ON_LEADER, ...onAll(KEPT) },
    ops: [publish('before', 1), UNCONFIRMED, consume('final-n1-1', 'n1', 1, 2)],
  })
  obligations(
    judged,
    [
      ['held-by-the-leader', 'the leader lacks it', files({ 'appended/n1': BEFORE })],
      ['others-lacked-it', 'a follower has it', files({ 'appended/n3': WITH_IT })],
      ['a-later-term-began', 'the term is the old one', files(onAll(WITH_IT))],
      ['write-not-acknowledged', 'it is confirmed', op('write', { type: 'ok' })],
      ['entry-survives', 'it is overwritten', files(onAll(REPLACED))],
      ['exactly-once', 'it is appended again', files(onAll(`${KEPT} E2:5=2`))],
      ['delivered-in-the-end', 'it does not come', op('final-n1-1', { seen: delivering(1) })],
      ['logs-agree-at-the-end', 'a follower ends otherwise', files({ n3: `${WITH_IT} N3:4` })],
    ],
    [['others-lacked-it', 'a copy is missing', withoutFiles('appended/n2')]],
  )
})

describe.each([
  ['at-once', 'members-were-not-registered', WITH_IT.replace('R', ''), WITH_IT],
  ['control', 'members-were-registered', WITH_IT, WITH_IT.replace('R', '')],
])('young-queue-killed:%s', (form, registration, atKill, otherwise) => {
  const judged = judgingFiles(youngQueueKilled, form, {
    ...SUBJECT,
    moments: { declared: 0, 'killed all': 18 },
    logs: { ...onAll(atKill, 'killed all'), ...onAll(KEPT) },
    ops: [publish('first', 1), publish('write', 2), publish('after', 3), consume('final-n1-1', 'n1', 1, 2, 3)],
  })
  const FORGOTTEN = files(onAll('R N2:1 C2:2 E2:3=3'))
  const without = (message: string) => atKill.replace(message, '=9')
  obligations(
    judged,
    [
      ['acknowledged-before-the-kill', 'the confirm comes after the kill', moment('killed all', 11)],
      [
        'messages-were-on-disk',
        'another confirmed message is in one log only',
        files({ 'killed all/n2': without('=1'), 'killed all/n3': without('=1') }),
      ],
      [registration, 'one node differs', files({ 'killed all/n2': otherwise })],
      ['entry-survives', 'the members begin anew', FORGOTTEN],
      ['entry-survives', 'they use its term and index again', files(onAll('R N1:1 C1:2 E1:3=3'))],
      ['every-confirmed-message-delivered', 'they do not come', op('final-n1-1', { seen: delivering(3) })],
    ],
    [[registration, 'a copy is missing', withoutFiles('killed all/n1')]],
  )

  it('counts the loss even if the queue never recovers, but only if no member has the message any more', () => {
    const survival = (logs) => judged(files(logs)).facts.find(({ name }) => name === 'entry-survives')
    expect(survival(onAll('R'))).toMatchObject({ status: 'refuted', isWitnessed: true })
    expect(survival({ n1: 'R', n2: 'R' })).toMatchObject({ status: 'refuted' })
    expect(survival({ n1: 'R', n2: 'R' })).not.toHaveProperty('isWitnessed')
  })

  it('is violated if the members begin anew, although one of them had not yet stored a message', () => {
    expect(judged((forgery) => FORGOTTEN(files({ 'killed all/n3': without('=2') })(forgery))).outcome).toBe('violated')
  })
})
