/**
 * Tests the assertions (facts) of the scenario deposed-leader-rejoins: valid evidence proves them, altered evidence
 * refutes them, and missing evidence leaves them unknown.
 */
import { describe, expect, it } from 'vitest'
import { deposedLeaderRejoins } from '../../../../systems/rabbitmq/scenarios/deposed-leader-rejoins.ts'
import { type Forgeries, number, obligations, op } from '../../../nemesis/scenarios/obligations.ts'
import type { Forgery } from '../../../support/raft-evidence.ts'
import { consume, delivering, files, judgingFiles, onAll, publish, withoutFiles } from './queue-evidence.ts'

const SHARED = 'R N1:1 E1:2=1'
const ALONE = `${SHARED} C1:3`
const LATER = 'N2:3 E2:4=4 E2:5=5 H2,5'

const VALID: Forgery = {
  roles: { L: 'n1', F1: 'n2', F2: 'n3', W: 'n2' },
  numbers: { T: 1, i: 3, T2: 2, 'caught up': 1 },
  moments: {},
  logs: {
    ...onAll(SHARED, 'killed L'),
    'killed L/n1': ALONE,
    ...onAll(`${SHARED} ${LATER}`),
    n1: `${ALONE} | ${LATER}`,
  },
  ops: [
    publish('first', 1),
    consume('applied', 'n1', 1),
    { ...publish('alone-1', 2), type: 'info' },
    { ...publish('alone-2', 3), type: 'fail' },
    publish('meanwhile', 4),
    publish('later', 5),
    consume('read', 'n1', 4),
    consume('final-n2-1', 'n2', 5),
  ],
}

const judged = judgingFiles(deposedLeaderRejoins, 'kills', VALID)

const REFUTED: Forgeries = [
  ['left-alone-with-publishers', 'one of them is confirmed', op('alone-1', { type: 'ok' })],
  ['left-alone-with-publishers', 'none of them had sent', op('alone-1', { type: 'fail' })],
  ['only-the-leader-had-the-entry', 'a follower has it', files({ 'killed L/n2': ALONE })],
  ['only-the-leader-had-the-entry', 'the leader lacks it', files({ 'killed L/n1': SHARED })],
  ['own-entry-not-applied', 'the applied index covers it', files({ n1: `${ALONE} H2,3` })],
  ['logs-agree-at-the-end', 'the deposed leader keeps it', files({ n1: `${ALONE} H2,2` })],
  ['another-leads-a-later-term', 'the term is the old one', number('T2', 1)],
  ['another-leads-a-later-term', 'it leads again', (forgery) => ({ ...forgery, roles: { ...forgery.roles, W: 'n1' } })],
  ['deposed-leader-catches-up', 'it stays behind', number('caught up', 0)],
  ['every-confirmed-message-delivered', 'another one came in its place', op('read', { seen: delivering(5) })],
]

const UNKNOWN: Forgeries = [
  ['own-entry-not-applied', 'its log is missing', withoutFiles('n1')],
  [
    'another-leads-a-later-term',
    'the later term is not recorded',
    ({ numbers: { T = 0 }, ...rest }) => ({ ...rest, numbers: { T } }),
  ],
  [
    'left-alone-with-publishers',
    'no publisher is recorded',
    ({ ops, ...rest }) => ({ ...rest, ops: ops.filter(({ name }) => !name.startsWith('alone')) }),
  ],
  [
    'every-confirmed-message-delivered',
    'none was confirmed',
    ({ ops, ...rest }) => ({ ...rest, ops: ops.filter(({ f }) => f !== 'publish') }),
  ],
  [
    'deposed-leader-catches-up',
    'the result is not recorded',
    ({ numbers: { T = 0, T2 = 0 }, ...rest }) => ({ ...rest, numbers: { T, T2 } }),
  ],
]

describe('deposed-leader-rejoins', () => {
  obligations(judged, REFUTED, UNKNOWN)

  it('is violated if a consumer receives a different message from the one that its acknowledgement settles', () => {
    expect(judged(op('read', { seen: delivering(5) })).outcome).toBe('violated')
  })

  it('does not claim that an entry was never applied, which the files at the end cannot show', () => {
    const { sentence } = judged().facts.find(({ name }) => name === 'own-entry-not-applied')
    expect(sentence).toBe('at the end, the files of n1 do not show the entry (1, 3) as applied')
  })

  it('is violated if the deposed leader never catches up', () => {
    expect(judged(number('caught up', 0)).outcome).toBe('violated')
  })

  it.each([
    [2, 'held'],
    [3, 'not reached'],
  ])('in the form idle, with the entry at index 20 and index %i stored as applied, is %s', (applied, outcome) => {
    const shared = `R N1:1 ${Array.from({ length: 18 }, (_, i) => `C1:${i + 2}`).join(' ')}`
    const logs = {
      ...onAll(shared, 'killed L'),
      'killed L/n1': `${shared} C1:20 H1,${applied}`,
      ...onAll(`${shared} N2:20`),
    }
    expect(judgingFiles(deposedLeaderRejoins, 'idle', { ...VALID, logs })(number('i', 20)).outcome).toBe(outcome)
  })

  it('is not reached if no publish reached the leader while it was alone', () => {
    expect(judged(op('alone-1', { type: 'fail' })).outcome).toBe('not reached')
  })
})
