import { expect, it, onTestFinished } from 'vitest'
import { withInferredLeader } from '../../../../harness/runtime/leader/inferred-leader.ts'

it('a cluster reads its counters only once it is asked for the leader, and forgets a leader that it kills', async () => {
  let packets = 0
  const traffic = async () => {
    packets += 10
    return ['n1', 'n3'].map((callee) => ({ caller: 'n2', callee, port: 7000, sent: packets, answered: packets }))
  }
  const inner = { traffic, ports: { perform: async () => {} }, stop: async () => {} }
  const cluster = withInferredLeader(inner, ['n1', 'n2', 'n3'], { clientPort: 80 })
  onTestFinished(cluster.stop)
  expect(packets).toBe(0)
  await expect.poll(cluster.leader, { timeout: 20_000 }).toBe('n2')
  await cluster.ports.perform({ port: 'process', do: 'kill', nodes: ['n2'] })
  expect(await cluster.leader()).toBeUndefined()
})
