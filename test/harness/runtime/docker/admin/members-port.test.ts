import { expect, it, onTestFinished } from 'vitest'
import type { Member, Membership } from '../../../../../harness/contracts/administration.ts'
import { MembersPort } from '../../../../../harness/runtime/docker/admin/members-port.ts'
import type { NodeServers } from '../../../../../harness/runtime/docker/admin/servers.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']
const LONG_MS = 60_000

function rig(more: Partial<Membership> = {}) {
  const state = { down: '', failingStarts: 0, losesReplies: false, refuses: false, timeoutMs: LONG_MS }
  const log: string[] = []
  let members: readonly Member[] = NODES.map((node) => ({ id: node, node, isLearner: false }))
  const change = async (what: string, next: readonly Member[]) => {
    if (state.refuses) throw new Error('unhealthy cluster')
    log.push(what)
    members = next
    if (state.losesReplies) throw new Error('timed out')
    return members
  }
  const cluster: Membership = {
    members: async () => members,
    remove: (member) =>
      change(
        `remove ${member.node}`,
        members.filter(({ id }) => id !== member.id),
      ),
    addLearner: (node) => change(`add ${node}`, [...members, { id: `${log.length}`, node, isLearner: true }]),
    promote: ({ node }) =>
      change(
        `promote ${node}`,
        members.map((member) => ({ ...member, isLearner: false })),
      ),
    transferLeadership: (node) => change(`transfer ${node}`, members).then(() => 'n1'),
    ...more,
  }
  const servers: NodeServers = {
    isDown: (node) => node === state.down,
    isRunning: async () => state.failingStarts-- <= 0,
    kill: async (node) => void log.push(`kill ${node}`),
    replace: async (node, { joins, keepsData }) =>
      log.push(`${keepsData ? 'restart' : 'start'} ${node} of ${joins?.length}`) > 0,
  }
  const over = new AbortController()
  onTestFinished(() => over.abort())
  const port = new MembersPort(NODES, cluster, servers, {
    timeoutMs: () => state.timeoutMs,
    retryMs: 1,
    signal: over.signal,
  })
  let faults = 0
  const without = async (...gone: string[]) => {
    const fault = faults++
    await port.perform({ port: 'admin', do: 'members', fault, nodes: NODES.filter((node) => !gone.includes(node)) })
    return port.measure({ port: 'admin', fault })
  }
  return { port, state, log, without }
}

it.each([false, true])(
  'a membership fault changes one member at a time and repeats no change (replies lost: %s)',
  async (losesReplies) => {
    const { port, state, log, without } = rig()
    state.losesReplies = losesReplies
    expect(await without('n1', 'n2')).toEqual({
      holds: true,
      detail: { members: ['n3', 'n4', 'n5'], changes: ['removed n1', 'removed n2'] },
    })
    await without()
    expect(await port.settle(LONG_MS)).toBeUndefined()
    expect(log.join(', ')).toBe(
      'remove n1, remove n2, kill n1, add n1, start n1 of 4, promote n1, kill n2, add n2, start n2 of 5, promote n2',
    )
  },
)

it('a membership change or leadership transfer that the cluster refuses is not confirmed', async () => {
  const { port, state, without } = rig()
  Object.assign(state, { refuses: true, timeoutMs: 10 })
  expect(await without('n1')).toMatchObject({ holds: false, detail: { error: 'unhealthy cluster' } })
  await port.perform({ port: 'admin', do: 'transfer', fault: 9, to: 'n2' })
  expect(port.measure({ port: 'admin', fault: 9 })).toEqual({ holds: false, detail: 'unhealthy cluster' })
})

it('a membership fault does not restart a killed node, and removes no other node until that one has rejoined', async () => {
  const { port, state, log, without } = rig()
  await without('n1')
  Object.assign(state, { down: 'n1', timeoutMs: 10 })
  expect(await without('n2')).toMatchObject({ holds: false })
  expect(await port.settle(10)).toContain('n1 must join first')
  expect(log).toEqual(['remove n1'])
  state.down = ''
  await port.settle(LONG_MS)
  expect(log.slice(-2)).toEqual(['promote n1', 'remove n2'])
})

it('a learner that fails to start is restarted with its data, which is erased only when it is added as a new member', async () => {
  const { port, state, log, without } = rig()
  await without('n1')
  state.failingStarts = 3
  await without()
  await port.settle(LONG_MS)
  expect(log.map((line) => line.split(' ')[0]).join(' ')).toBe(
    'remove kill add start restart restart remove kill add start promote',
  )
})

it('a learner is neither started nor added again while a member does not know it', async () => {
  let isLagging = true
  const confirmKnown = async () => isLagging && Promise.reject(new Error('n2 lags'))
  const { port, log, without } = rig({ confirmKnown })
  await without('n1')
  await without()
  await expect.poll(() => port.settle(10)).toContain('n2 lags')
  expect(log).toEqual(['remove n1', 'kill n1', 'add n1'])
  isLagging = false
  expect(await port.settle(LONG_MS)).toBeUndefined()
  expect(log.slice(3)).toEqual(['start n1 of 5', 'promote n1'])
})

it('a node counts as removed from the request until its promotion, but not while the cluster refuses the removal', async () => {
  const times = { before: performance.now() }
  const { port, state, without } = rig({
    confirmKnown: async () => Object.assign(times, { learner: performance.now() }),
  })
  const absentAt = () => Object.keys(times).filter((name) => port.wasNonVoter('n1', times[name]))
  Object.assign(state, { refuses: true, timeoutMs: 10 })
  await without('n1')
  times.asked = performance.now()
  await expect.poll(absentAt, { interval: 2 }).toEqual([])
  state.refuses = false
  await port.settle(LONG_MS)
  await without()
  await port.settle(LONG_MS)
  times.promoted = performance.now()
  expect(absentAt()).toEqual(['asked', 'learner'])
})

it('a node that waits for its removal until another has rejoined is still a voter', async () => {
  const { port, state, without } = rig()
  await without('n1')
  Object.assign(state, { down: 'n1', timeoutMs: 10 })
  await without('n2')
  const waitingMs = performance.now()
  state.down = ''
  await port.settle(LONG_MS)
  expect([waitingMs, performance.now()].map((ms) => port.wasNonVoter('n2', ms))).toEqual([false, true])
})

it('a node may have been removed if the cluster has not answered since the request', async () => {
  let hasAsked = false
  const { port, state, without } = rig({
    members: async () =>
      hasAsked ? Promise.reject(new Error('no leader')) : NODES.map((node) => ({ id: node, node, isLearner: false })),
    remove: async () => {
      hasAsked = true
      throw new Error('timed out')
    },
  })
  state.timeoutMs = 10
  await without('n1')
  expect(port.wasNonVoter('n1', performance.now())).toBe(true)
})

it('a refused removal does not count when a later fault removes the same node', async () => {
  const { port, state, without } = rig()
  Object.assign(state, { refuses: true, timeoutMs: 10 })
  await without('n1')
  await without()
  await port.settle(LONG_MS)
  const betweenMs = performance.now()
  Object.assign(state, { refuses: false, timeoutMs: LONG_MS })
  await without('n1')
  expect([betweenMs, performance.now()].map((ms) => port.wasNonVoter('n1', ms))).toEqual([false, true])
})

it('a change of replicas leaves their servers running, and a node without a replica is still queried', async () => {
  const { port, log, without } = rig({ keepsServers: true })
  await without('n1')
  expect([port.isRemoved('n1'), port.wasNonVoter('n1', performance.now())]).toEqual([false, false])
  await without()
  expect(await port.settle(LONG_MS)).toBeUndefined()
  expect(log).toEqual(['remove n1', 'add n1', 'promote n1'])
})

it('a membership fault changes nothing if its nodes are already out', async () => {
  const { without } = rig()
  expect(await without('n1', 'n2')).not.toHaveProperty('changedNothing')
  expect(await without('n1', 'n2')).toMatchObject({ holds: true, changedNothing: true })
})

it('a node whose removal is still unanswered is stuck after the heal, since the removal may yet take effect', async () => {
  const answer = Promise.withResolvers<readonly Member[]>()
  const { port, state, without } = rig({ remove: () => answer.promise, keepsServers: true })
  state.timeoutMs = 1
  await without('n2')
  await without()
  expect(port.stuck).toEqual([{ node: 'n2', reason: 'the outcome of its removal is unknown (last error: none)' }])
  await port.stopped()
  answer.reject(new Error('no quorum'))
  await expect.poll(() => port.stuck).toEqual([])
})
