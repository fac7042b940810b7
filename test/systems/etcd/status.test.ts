import { describe, expect, it } from 'vitest'
import { leaderAmong, type MemberStatus, ready } from '../../../systems/etcd/status.ts'
import { FakeEtcd } from './fake-etcd.ts'

/** Builds a member's status. n1 has id 1, and so on, and `leader` 0 means no leader. */
function member(name: string, leader: number, term: string): MemberStatus {
  const header = { member_id: name.slice(1), revision: '1', raft_term: term }
  return {
    name,
    status: { header, version: '3.7.3', leader: String(leader), raftIndex: '7', raftTerm: term, raftAppliedIndex: '7' },
  }
}

describe('the leader of an etcd cluster', () => {
  it.each<[string, MemberStatus[], string | undefined]>([
    [
      'is the member that claims leadership when the others agree',
      [member('n1', 2, '5'), member('n2', 2, '5'), member('n3', 2, '5')],
      'n2',
    ],
    ['is the claimant with the higher term', [member('n1', 1, '4'), member('n2', 2, '5')], 'n2'],
    ['is unknown if only other members name it', [member('n1', 2, '5'), member('n3', 2, '5')], undefined],
    ['is unknown while the highest term has no leader', [member('n1', 1, '4'), member('n2', 0, '5')], undefined],
    ['is unknown while no member claims leadership', [member('n1', 0, '5'), member('n2', 0, '5')], undefined],
    ['is unknown if no member replies', [], undefined],
    ['is unknown if two members claim the same term', [member('n1', 1, '5'), member('n2', 2, '5')], undefined],
    [
      'is found even with terms above 2^53',
      [member('n1', 1, '9007199254740992'), member('n2', 2, '9007199254740993')],
      'n2',
    ],
    ['is found by comparing terms as numbers, not as text', [member('n1', 1, '9'), member('n2', 2, '10')], 'n2'],
  ])('%s', (_, members, expected) => {
    expect(leaderAmong(members)).toBe(expected)
  })
})

describe('the readiness check of etcd', () => {
  it('sends one linearizable read', async () => {
    const etcd = await FakeEtcd.start()
    await ready(etcd.target, 20_000)
    expect(etcd.received.Range.map(({ serializable }) => serializable)).toEqual([false])
    etcd.stop()
  })

  it('rejects with the node’s error message', async () => {
    const etcd = await FakeEtcd.start()
    etcd.script = { type: 'error', code: 'UNAVAILABLE', details: 'etcdserver: leader changed' }
    await expect(ready(etcd.target, 20_000)).rejects.toMatchObject({
      code: 'NOT_READY',
      message: expect.stringContaining('leader changed'),
    })
    etcd.stop()
  })
})
