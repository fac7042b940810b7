import { expect, it, vi } from 'vitest'
import { membership } from '../../../systems/etcd/admin/membership.ts'
import { call } from '../../../systems/etcd/admin/methods.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { readLogs } from '../../harness/core/crashes/saved-logs.ts'

vi.mock('../../../systems/etcd/admin/methods.ts', async (original) => ({ ...(await original()), call: vi.fn() }))

const nodes = ['n1', 'n2', 'n3', 'n4'].map((name) => ({ name, address: '127.0.0.1' }))
const LEARNER = { id: 'new', node: 'n3', isLearner: true }
const MEMBERS = [{ node: 'n1' }, { node: 'n2' }, LEARNER]

/** Each node knows the learner's node under this id. A node without one fails with this error. */
function confirmWith(ids, error = 'connect ECONNREFUSED') {
  vi.mocked(call).mockImplementation(async ({ name }) =>
    name in ids ? { members: [{ ID: ids[name] }] } : Promise.reject(new Error(error)),
  )
  return membership({ nodes }).confirmKnown(LEARNER, MEMBERS)
}

it('a new member may not start while a peer knows it under an earlier id', async () => {
  await expect(confirmWith({ n1: 'new', n2: 'old' })).rejects.toThrow('n2 has not confirmed yet that n3 was added')
})

it('a new member may not start while a running peer refuses to list the members', async () => {
  await expect(confirmWith({ n1: 'new' }, 'rpc not supported for learner')).rejects.toThrow('n2 has not confirmed')
})

it('a new member waits neither for a peer that is down nor for a removed one', async () => {
  await expect(confirmWith({ n1: 'new', n4: 'old' })).resolves.toBeUndefined()
})

it.each([
  ['cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs', 0],
  ['error validating peerURLs {ClusterID:c17f Members:[] RemovedMemberIDs:[]}: member count is unequal', 0],
  ['wal: crc mismatch', 1],
])('a start that fails with "%s" gives %d crashes', (error, count) => {
  const line = `${JSON.stringify({ level: 'fatal', msg: 'discovery failed', error })}\n`
  expect(readLogs({ n1: line }, { system: etcd }).crashes.found).toHaveLength(count)
})
