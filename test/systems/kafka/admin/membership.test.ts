import { expect, it } from 'vitest'
import { MembersPort } from '../../../../harness/runtime/docker/admin/members-port.ts'
import { Reassignments } from '../../../../systems/kafka/admin/membership.ts'

/** Models a controller. A reassignment completes at the next look, unless one of its new replicas is on a dead node. */
function cluster(count, homes) {
  const names = Array.from({ length: count }, (_, i) => `n${i + 1}`)
  const partitions = Object.entries(homes).map(([topic, replicas]) => {
    return { topic, index: 0, replicas, inSync: replicas, leader: replicas[0], target: undefined }
  })
  const dead = new Set()
  const changedWhileMoving = []
  const admin = {
    async partitions() {
      for (const each of partitions.filter(({ target }) => target?.every((id) => !dead.has(id))))
        Object.assign(each, { replicas: each.target, inSync: each.target, target: undefined })
      return partitions.map((each) => ({ ...each, isMoving: each.target !== undefined }))
    },
    async reassign(assignments) {
      for (const { topic, replicas } of assignments) {
        const each = partitions.find((partition) => partition.topic === topic)
        if (each.target !== undefined) changedWhileMoving.push(topic)
        Object.assign(each, { target: replicas, replicas: [...new Set([...replicas, ...each.replicas])] })
      }
    },
    async electPreferredLeaders() {
      for (const each of partitions) each.leader = each.replicas[0]
    },
  }
  const connect = (address) =>
    address === 'n1'
      ? { ...admin, partitions: () => (dead.has(1) ? Promise.reject(new Error('down')) : admin.partitions()) }
      : admin
  const membership = new Reassignments(
    names.map((name) => ({ name, address: name })),
    connect,
  )
  const timing = { timeoutMs: () => (dead.size > 0 ? 50 : 5_000), retryMs: 1, signal: AbortSignal.timeout(10_000) }
  const port = new MembersPort(names, membership, { isDown: () => false }, timing)
  let fault = 0
  async function perform(step) {
    await port.perform({ port: 'admin', fault: ++fault, ...step })
    return port.measure({ port: 'admin', fault })
  }
  const shown = (field) => partitions.map((each) => `${each.topic} ${each[field]}`)
  return { names, dead, changedWhileMoving, port, perform, shown }
}

it('a node that leaves gives each replica to a node without one, and gets the same replicas back', async () => {
  const { names, port, perform, shown } = cluster(5, { k0: [2, 3, 4], k1: [1, 4, 5], __consumer_offsets: [1, 2, 3] })
  expect(await perform({ do: 'members', nodes: ['n1', 'n3', 'n4', 'n5'] })).toMatchObject({ holds: true })
  expect(shown('replicas')).toEqual(['k0 3,4,1', 'k1 1,4,5', '__consumer_offsets 1,3,4'])
  await perform({ do: 'members', nodes: names })
  expect(await port.settle(5_000)).toBeUndefined()
  expect(shown('replicas')).toEqual(['k0 2,3,4', 'k1 1,4,5', '__consumer_offsets 1,2,3'])
})

it('a replica is dropped if every other node has one, also if the first node that is asked is down', async () => {
  const { names, dead, port, perform, shown } = cluster(3, { k0: [1, 2, 3] })
  dead.add(1)
  await perform({ do: 'members', nodes: names.slice(1) })
  expect(await port.settle(5_000)).toBeUndefined()
  expect(shown('replicas')).toEqual(['k0 2,3'])
})

it('a move that is stuck is not in force, is left alone while it lasts, and is undone once it has ended', async () => {
  const { names, dead, changedWhileMoving, port, perform, shown } = cluster(4, { k0: [1, 2, 3] })
  dead.add(4)
  expect(await perform({ do: 'members', nodes: ['n1', 'n2', 'n4'] })).toMatchObject({ holds: false })
  await perform({ do: 'members', nodes: names })
  expect(await port.settle(50)).toContain('the members are not yet n1, n2, n3, n4')
  dead.clear()
  expect(await port.settle(5_000)).toBeUndefined()
  expect([shown('replicas'), changedWhileMoving]).toEqual([['k0 1,2,3'], []])
})

it('a transfer makes the node the leader of every partition that it has, and names the old leader of k0', async () => {
  const { perform, shown } = cluster(4, { k0: [1, 2, 3], k1: [3, 2, 4], k2: [4, 1, 3] })
  expect(await perform({ do: 'transfer', to: 'n2' })).toEqual({ holds: true, detail: { from: 'n1', to: 'n2' } })
  expect(shown('leader')).toEqual(['k0 2', 'k1 2', 'k2 4'])
  expect(await perform({ do: 'transfer', to: 'n2' })).toEqual({ holds: false, detail: 'n2 already leads k0' })
  expect((await perform({ do: 'transfer', to: 'n4' })).detail).toContain('n4 has no replica of k0')
})
