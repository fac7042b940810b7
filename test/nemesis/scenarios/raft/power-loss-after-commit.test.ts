import { describe } from 'vitest'
import { powerLossAfterCommit } from '../../../../nemesis/scenarios/raft/power-loss-after-commit.ts'
import type { Forgery } from '../../../support/raft-evidence.ts'
import { LEADER_CRASH_SMALL } from '../forgeries.ts'
import { type Change, FAILED, judging, moment, obligations, op } from '../obligations.ts'

const HOLDER = 'E1:1=1 H1,1 E1:2=2 H2,1 E2:3 H2,3'
const WITHOUT_IT = 'E1:1=1 H1,1 H2,1 E2:2 H2,2'

const KEPT: Forgery = {
  roles: { L: 'n1', F: 'n2', A: 'n3', W: 'n2' },
  numbers: { T: 1, i: 2 },
  moments: { 'power lost': 19 },
  logs: { n1: HOLDER, n2: HOLDER, n3: 'E1:1=1 H1,1 H2,1 E1:2=2 E2:3 H2,3' },
  trace: ['append n1>n2 t1 i1 c1 e1:2 @11', 'append-reply n2>n1 t1 i2 @12'],
  ops: LEADER_CRASH_SMALL.ops,
}

const log =
  (node: string, notation: string): Change =>
  (forgery) => ({ ...forgery, logs: { ...forgery.logs, [node]: notation } })
const trace =
  (...records: readonly string[]): Change =>
  (forgery) => ({ ...forgery, trace: records })

describe('the facts of power-loss-after-commit', () => {
  obligations(
    judging(powerLossAfterCommit, 'bare-majority', KEPT),
    [
      ['acknowledged-before-the-power-loss', 'the answer comes later', moment('power lost', 12)],
      ['third-node-lacked-it', 'it had the entry in the old term', log('n3', 'E1:1=1 E1:2=2 H1,1 H2,1 E2:3 H2,3')],
      ['follower-confirmed-it', 'it confirmed only the entry before', trace('append-reply n2>n1 t1 i1 @12')],
      ['follower-kept-it-on-disk', 'its log lacks the entry', log('n2', WITHOUT_IT)],
      ['follower-kept-it-on-disk', 'it got the entry back in a later term', log('n2', 'E1:1=1 H2,1 E1:2=2 E2:3')],
      ['entry-survives', 'a node ends with another entry', log('n3', WITHOUT_IT)],
      ['reads-see-it', 'the new leader serves the old value', op('read', { seen: [1, 1] })],
      ['reads-see-it', 'the old leader serves it at the end', op('final-n1', { seen: [1, 1] })],
    ],
    [
      ['follower-kept-it-on-disk', 'its log begins after a snapshot', log('n2', 'S2,1 E2:3 H2,3')],
      ['reads-see-it', 'a read is not answered', op('final-n3', FAILED)],
    ],
  )
})
