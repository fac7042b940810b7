import { describe, expect, it } from 'vitest'
import { laggingNodeLeads } from '../../../../systems/zookeeper/scenarios/lagging-node-leads.ts'
import { FAILED, judging, moment, obligations, op } from '../../../nemesis/scenarios/obligations.ts'

const ROLES = { L: 'n5', A: 'n4', B: 'n1' }

/** Evaluates the scenario's facts on made-up evidence, in which the write lasts from 10 to 15 ms. */
const judged = judging(laggingNodeLeads, 'kills', {
  roles: { ...ROLES, W: 'n4' },
  numbers: {},
  moments: { 'killed A and B': 8, 'starting A': 16 },
  logs: {},
  ops: [
    { name: 'before', node: 'n5', f: 'write', value: 1, seen: [1, 1] },
    { name: 'write', node: 'n5', f: 'write', value: 2, seen: [2, 2] },
    { name: 'final-n1', node: 'n1', f: 'read', value: null, seen: [2, 2] },
    { name: 'final-n4', node: 'n4', f: 'read', value: null, seen: [2, 2] },
  ],
})
const LOST = op('final-n1', { seen: [1, 1] })

describe('lagging-node-leads', () => {
  obligations(
    judged,
    [
      ['two-nodes-missed-the-write', 'the write is unknown', op('write', { type: 'info' })],
      ['two-nodes-missed-the-write', 'they died during the write', moment('killed A and B', 11)],
      ['two-nodes-missed-the-write', 'one returned during the write', moment('starting A', 14)],
      ['lagging-node-led', 'another node led', (forgery) => ({ ...forgery, roles: { ...ROLES, W: 'n3' } })],
      ['every-node-has-the-write', 'one node has the old value', LOST],
    ],
    [
      ['two-nodes-missed-the-write', 'no kill is recorded', (forgery) => ({ ...forgery, moments: {} })],
      ['lagging-node-led', 'no leader is recorded', (forgery) => ({ ...forgery, roles: ROLES })],
      ['every-node-has-the-write', 'a read failed', op('final-n1', FAILED)],
    ],
  )

  it('is violated if a node lacks the write', () => {
    expect(judged(LOST).outcome).toBe('violated')
  })
})
