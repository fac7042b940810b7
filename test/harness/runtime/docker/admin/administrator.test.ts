import { expect, it, onTestFinished } from 'vitest'
import { Administrator } from '../../../../../harness/runtime/docker/admin/administrator.ts'

const NODES = ['n1', 'n2', 'n3']

/** Returns a cluster whose fault `members` has removed n3 and has been healed. */
async function rejoining(state) {
  let members = NODES.map((node) => ({ id: node, node, isLearner: false }))
  const membership = {
    keepsServers: true,
    members: async () => members,
    async remove({ node }) {
      members = members.filter(({ id }) => id !== node)
      return members
    },
    async addLearner(node) {
      if (state.refuses) throw new Error('already started')
      members = [...members, { id: node, node, isLearner: false }]
      return members
    },
  }
  const system = { membership: () => membership, recover: { withinMs: 1, stuck: async () => state.stuck } }
  const started = { layout: { nodes: [], settings: {} }, nodes: [] }
  const administrator = new Administrator()
  onTestFinished(() => administrator.stop())
  const cluster = await administrator.administer({ nodes: NODES, ports: { names: [] } }, system, started, undefined)
  await cluster.ports.perform({ port: 'admin', do: 'members', fault: 0, nodes: ['n1', 'n2'] })
  await cluster.ports.perform({ port: 'admin', do: 'members', fault: 1, nodes: NODES })
  return cluster
}

it('a cluster has not recovered while a removed member cannot rejoin, although it serves', async () => {
  const state = { refuses: true, stuck: [] }
  const { recovery } = await rejoining(state)
  const reason = 'it has not joined the cluster again (last error: already started)'
  await expect.poll(() => recovery.stuck(1)).toEqual([{ node: 'n3', reason }])
  state.refuses = false
  await expect.poll(() => recovery.stuck(1)).toEqual([])
})

it('a member that cannot rejoin is not blamed while another node is stuck', async () => {
  const stuck = [{ node: 'n1', reason: 'it does not answer' }]
  const { recovery } = await rejoining({ refuses: true, stuck })
  expect(await recovery.stuck(1)).toEqual(stuck)
})
