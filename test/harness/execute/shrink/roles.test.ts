import { describe, expect, it } from 'vitest'
import { planText } from '../../../../harness/core/plan/write.ts'
import { stepsOf } from '../../../../harness/execute/shrink/roles.ts'
import { CLUSTER, fault, timeline } from './timelines.ts'

function byRole(steps, leaders = { 0: 'n1' }, cluster = CLUSTER) {
  const body = stepsOf({ ...timeline(steps, { leaders }), isByRole: true }, cluster)
  return planText({ name: 'plan', body }).trimEnd().split('\n  - ').slice(1)
}

describe('a plan by role', () => {
  it('names the leader, a follower and all nodes as what they were', () => {
    const faults = ['n1', 'n2', 'n1,n3', 'n2,n3', 'n1,n2,n3'].flatMap((nodes) => byRole([fault(1, 'kill', nodes, 2)]))
    const choices = ['leader', 'follower', '[leader, follower]', '[follower, follower]', 'all']
    expect(faults).toEqual(choices.map((choice) => `{ at: 1s, kill: ${choice}, for: 2s }`))
  })

  it('finds a node again by its name, and waits for the successor of a leader that is cut off', () => {
    expect(
      byRole([fault(1, 'partition', 'n1', 9), fault(4, 'pause', 'n2', 1), fault(6, 'kill', 'n1', 1)], {
        0: 'n1',
        3: 'n2',
      }),
    ).toEqual([
      '{ at: 1s, partition: leader, for: 9s, as: leader1 }',
      '{ at: 4s, pause: { role: leader, not: leader1 }, for: 1s }',
      '{ at: 6s, kill: leader1, for: 1s }',
    ])
  })

  it('chooses a follower anew once it has won an election', () => {
    expect(byRole([fault(1, 'kill', 'n2', 1), fault(5, 'pause', 'n2', 1)], { 0: 'n1', 3: 'n2' })).toEqual([
      '{ at: 1s, kill: follower, for: 1s }',
      '{ at: 5s, pause: leader, for: 1s }',
    ])
  })

  it('keeps two followers apart, and does not wait for a leader that it has paused', () => {
    expect(byRole([fault(1, 'pause', 'n1,n2', 5), fault(2, 'kill', 'n3', 1)])).toEqual([
      '{ at: 1s, choose: leader, as: leader1 }',
      '{ at: 1s, choose: follower, as: follower2 }',
      '{ at: 1s, pause: [leader1, follower2], for: 5s }',
      '{ at: 2s, kill: { role: one, not: [leader1, follower2] }, for: 1s }',
    ])
  })

  it('names the node of a slow fault beforehand, and does not wait for that fault', () => {
    expect(byRole([fault(1, 'restart-storm', 'n1', 2), fault(1.1, 'partition', 'n1', 1)])).toEqual([
      '{ at: 1s, choose: leader, as: leader1 }',
      '{ at: 1s, restart-storm: leader1, for: 2s, background: true }',
      '{ at: 1.1s, partition: leader1, for: 1s }',
    ])
  })

  it('cuts the link between two different followers', () => {
    const cut = { atNs: 1e9, action: { do: 'cut', from: ['n2'], to: ['n3'], isOneWay: true, forNs: 2e9 } }
    expect(byRole([cut])).toEqual([
      '{ at: 1s, choose: follower, as: follower1 }',
      '{ at: 1s, cut: { from: follower1, to: { role: follower, not: follower1 } }, for: 2s }',
    ])
  })

  it('believes a fault that was aimed at the leader more than the last poll', () => {
    const { atNs, action } = fault(1, 'kill', 'n3', 2)
    expect(byRole([{ atNs, action: { ...action, was: 'leader' } }])).toEqual(['{ at: 1s, kill: leader, for: 2s }'])
  })

  it('keeps the names of nodes that cannot lead, and all names if no leader was seen', () => {
    const mixed = { ...CLUSTER, kindOf: (node) => (node === 'n3' ? 'worker' : 'store') }
    expect(byRole([fault(1, 'kill', 'n1,n3', 2)], { 0: 'n1' }, mixed)).toEqual([
      '{ at: 1s, kill: [leader, n3], for: 2s }',
    ])
    expect(byRole([fault(1, 'kill', 'n1', 2)], {})).toEqual(['{ at: 1s, kill: n1, for: 2s }'])
  })
})
