import { expect, it } from 'vitest'
import { versioning } from '../../../systems/etcd/admin/versioning.ts'

function cluster(version: string, downgradeTo?: string) {
  const state = { etcdserver: '', etcdcluster: version, storage: version, downgradeTo }
  const { prepare } = versioning(
    { nodes: [{ name: 'n1', address: '127.0.0.1' }] },
    {
      versions: async () => state,
      async downgrade(_, action, target) {
        if (state.downgradeTo !== undefined) throw new Error('etcdserver: cluster has a downgrade job in progress')
        if (action === 'ENABLE') state.downgradeTo = target
      },
    },
  )
  return { state, prepare }
}

it('preparing an etcd downgrade enables it, and then waits for the cluster version and the storage version', async () => {
  const { state, prepare } = cluster('3.7.0')
  await expect(prepare('3.7.4', '3.6.17')).rejects.toThrow('not yet 3.6')
  expect(state.downgradeTo).toBe('3.6')
  state.etcdcluster = '3.6.0'
  await expect(prepare('3.7.4', '3.6.17')).rejects.toThrow('storage version 3.7.0')
  state.storage = '3.6.0'
  await prepare('3.7.4', '3.6.17')
})

it('preparing an etcd downgrade does not mistake an unfinished upgrade for an enabled downgrade', async () => {
  await expect(cluster('3.6.0').prepare('3.7.4', '3.6.17')).rejects.toThrow('not yet 3.7')
})

it('an etcd upgrade may start only after the last downgrade has ended', async () => {
  await expect(cluster('3.6.0', '3.6').prepare('3.6.17', '3.7.4')).rejects.toThrow('has not ended')
  await cluster('3.6.0').prepare('3.6.17', '3.7.4')
})

it('switching between etcd patch releases enables no downgrade', async () => {
  const { state, prepare } = cluster('3.7.0')
  await prepare('3.7.4', '3.7.3')
  expect(state.downgradeTo).toBeUndefined()
})
