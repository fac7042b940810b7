/** Tests the changes of a queue's members and leader against a fake of the management API and of rabbitmqctl. */
import { describe, expect, it } from 'vitest'
import { Administrator } from '../../../harness/runtime/docker/admin/administrator.ts'
import { possibleFamilies } from '../../../harness/scenario/possible-families.ts'
import { membership } from '../../../systems/rabbitmq/membership.ts'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'

const NODES = ['n1', 'n2', 'n3'].map((name) => ({ name, address: name }))

function rig() {
  const state = { silent: '', members: { n1: 'voter', n2: 'voter', n3: 'voter' }, calls: [], deadlineMs: 0 }
  const result = { exitCode: 0, stdout: '{ok, rabbit@n1}', stderr: '' }
  const answer = async (address: string, value: unknown) => {
    if (address === state.silent) throw new Error('no answer')
    return value
  }
  const api = {
    queues: (address) => answer(address, [{ name: 'ordeal-probe-n1' }, { name: 'amq.gen-1' }, { name: 'k0' }]),
    members: (address) =>
      answer(
        address,
        Object.entries(state.members).map(([node, Membership]) => ({ 'Node Name': `rabbit@${node}`, Membership })),
      ),
    async changeMember(address, name, change, node, deadlineMs) {
      state.deadlineMs = deadlineMs
      await answer(address, state.calls.push(`${change} ${node} of ${name} at ${address}`))
      if (change === 'add') state.members[node.slice(-2)] = 'promotable'
      else delete state.members[node.slice(-2)]
    },
  }
  const exec = async (node, command) => {
    state.calls.push(`${node}: ${command.at(-1)}`)
    return result
  }
  return { state, result, cluster: membership(NODES, exec, api) }
}

const shown = (members) => members.map(({ node, isLearner }) => `${node}${isLearner ? '?' : ''}`).join(' ')

describe('the members of a quorum queue', () => {
  it('are removed and added in the first queue, and a new one is a learner until RabbitMQ has promoted it', async () => {
    const { state, cluster } = rig()
    const [, second] = await cluster.members()
    expect(shown(await cluster.remove(second))).toBe('n1 n3')
    expect(shown(await cluster.addLearner('n2'))).toBe('n1 n3 n2?')
    await expect(cluster.promote(second)).rejects.toThrow('n2 has not caught up yet')
    state.members.n2 = 'voter'
    expect(shown(await cluster.promote(second))).toBe('n1 n3 n2')
    expect(state.calls).toEqual(['delete rabbit@n2 of k0 at n1', 'add rabbit@n2 of k0 at n1'])
  })

  it("are changed with a deadline beyond the server's own 30 s for each member, because a closed connection would interrupt the change", async () => {
    const { state, cluster } = rig()
    await cluster.remove({ node: 'n2' })
    expect(state.deadlineMs).toBeGreaterThan(90_000)
    await cluster.addLearner('n2')
    expect(state.deadlineMs).toBeGreaterThan(90_000)
  })

  it('are those of the next replicated queue once the workload has deleted the first', async () => {
    let names = ['k1', 'k2']
    const api = {
      queues: async () => [...names.map((name) => ({ name })), { name: 'k10', type: 'classic' }],
      members: async (_, name) => {
        if (!names.includes(name)) throw new Error('HTTP 404', { cause: 404 })
        return [{ 'Node Name': name === 'k1' ? 'rabbit@n1' : 'rabbit@n2', Membership: 'voter' }]
      },
    }
    const cluster = membership(NODES, undefined, api)
    expect(shown(await cluster.members())).toBe('n1')
    names = ['k2']
    await expect(cluster.members()).rejects.toThrow('404')
    expect(shown(await cluster.members())).toBe('n2')
  })

  it('keep their kind while their node is down, which RabbitMQ reports as no kind', async () => {
    const { state, cluster } = rig()
    const [, second] = await cluster.members()
    await cluster.remove(second)
    await cluster.addLearner('n2')
    Object.assign(state.members, { n2: '', n3: '' })
    expect(shown(await cluster.members())).toBe('n1 n3 n2?')
    await expect(cluster.promote(second)).rejects.toThrow('n2 has not caught up yet')
  })

  it('are asked of the next node after one has not answered, which then gets the changes too', async () => {
    const { state, cluster } = rig()
    state.silent = 'n1'
    await expect(cluster.members()).rejects.toThrow('no answer')
    const [first] = await cluster.members()
    state.silent = ''
    await cluster.remove(first)
    expect(state.calls).toEqual(['delete rabbit@n1 of k0 at n2'])
  })
})

describe('a transfer of the leadership', () => {
  it('runs on the new leader, and names the old one', async () => {
    const { state, cluster } = rig()
    expect(await cluster.transferLeadership('n2')).toBe('n1')
    expect(state.calls).toEqual([expect.stringMatching(/^n2: .*ra:transfer_leadership/s)])
  })

  it('fails with the answer of the node if that does not lead afterwards', async () => {
    const { result, cluster } = rig()
    Object.assign(result, { stdout: '{ok, already_leader}' })
    await expect(cluster.transferLeadership('n1')).rejects.toThrow(/n1 did not take over.*already_leader/)
  })

  it('does not wait for the management API, which another fault may have silenced', async () => {
    const { state, cluster } = rig()
    state.silent = 'n1'
    expect(await cluster.transferLeadership('n2')).toBe('n1')
  })
})

describe('the faults `members` and `transfer`', () => {
  const nemeses = [{ family: 'members' }, { family: 'transfer' }]

  it.each([
    ['quorum', 2],
    ['classic', 0],
    ['stream', 0],
  ])('are possible only on quorum queues: %s', (type, possible) => {
    const { families, leftOut } = possibleFamilies({ nemeses, settings: { 'queue-type': type } }, rabbitmq)
    expect([families.length, leftOut.length]).toEqual([possible, 2 - possible])
  })

  it('do not make a cluster with streams wait for members', async () => {
    const cluster = { nodes: [], ports: { names: [] } }
    const started = { layout: { nodes: [], settings: { 'queue-type': 'stream' } }, nodes: [] }
    const { ports } = await new Administrator().administer(cluster, rabbitmq, started, undefined)
    expect(ports.names).not.toContain('admin')
  })
})
