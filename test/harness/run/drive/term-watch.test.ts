import { expect, it, onTestFinished, vi } from 'vitest'
import { termChecker } from '../../../../checkers/terms/terms.ts'
import { defineSystem } from '../../../../harness/plugins/define-system.ts'
import { termWatchOf } from '../../../../harness/run/drive/term-watch.ts'
import { attachedBy } from '../../../../harness/scenario/attach-option.ts'

const says = (term, role) => () => ({ type: 'ok', value: { term, role } })
const LEADS = says(2, 'Leader')
const defined = (more) => defineSystem({ name: 'mine', image: 'mine', port: 1, client: () => ({}), ...more })

/** Watches one node until it has given these answers. Each of them gets the cluster's ports. */
async function watched(...answers) {
  const over = Promise.withResolvers()
  const invoke = async () => (answers.shift() ?? (() => new Promise(over.resolve)))(watch.cluster.ports)
  const cluster = { nodes: ['n1'], ports: { perform: async () => {} }, open: () => ({ invoke, close: async () => {} }) }
  let timeNs = 0
  const watch = termWatchOf(cluster, defined({ reportsStatus: true }), {}, () => timeNs++)
  await watch.begin()
  await over.promise
  return (await watch.finish()).facts.terms
}

it('joins equal answers in a row, but not across a failure', async () => {
  const { spans } = await watched(LEADS, LEADS, () => ({ type: 'fail' }), LEADS, says(2, 'learner'), says(3, 'learner'))
  expect(spans.map(({ role, term, answers }) => `${role} ${term} x${answers}`)).toEqual([
    'leader 2 x2',
    'leader 2 x1',
    'follower 2 x1',
    'follower 3 x1',
  ])
})

it('understands the roles of etcd/raft', async () => {
  const { spans } = await watched(says(1, 'StatePreCandidate'), says(2, 'StateCandidate'), says(2, 'StateLeader'))
  expect(spans.map(({ role }) => role)).toEqual(['follower', 'candidate', 'leader'])
})

it('quotes the roles that it saw, if no node led', async () => {
  const terms = await watched(says(1, 'Backup'), says(2, 'Primary'), says(2, 'Primary'))
  expect(termChecker.check(undefined, { terms }).reason).toContain("(the nodes said 'Backup', 'Primary')")
})

it('says what a malformed answer should have been', async () => {
  expect(await watched(says('2', 'leader'))).toEqual({ spans: [], problem: expect.stringContaining('{"term": 3') })
})

it.each([
  ['data', 'wipe', true],
  ['data', 'restore', true],
  ['disk', 'lie', true],
  ['data', 'backup', false],
])('after the step %s %s, later terms are excused: %s', async (port, action, isExcused) => {
  const terms = await watched((ports) => ports.perform({ port, do: action, nodes: ['n1'] }).then(LEADS))
  expect('untilNs' in terms).toBe(isExcused)
})

it('ignores what comes from the address of a dead node', async () => {
  const whileDead = async (ports) => {
    await ports.perform({ port: 'process', do: 'kill', nodes: ['n1'] })
    setImmediate(() => ports.perform({ port: 'process', do: 'start', nodes: ['n1'] }))
    return LEADS()
  }
  expect((await watched(whileDead, says(3, 'follower'))).spans).toMatchObject([{ term: 3 }])
})

const lines = (action, answer) => async (ports) => {
  await ports.perform({ port: 'lines', do: action, nodes: ['n1'] })
  return answer()
}

it('does not believe a state that a held thread may have changed only in part', async () => {
  const follows = says(2, 'follower')
  const { spans } = await watched(lines('hold', LEADS), LEADS, lines('free', LEADS), LEADS, follows, follows)
  expect(spans).toMatchObject([{ role: 'follower', answers: 2 }])
})

it('asks a released node without a pause, so that it sees a leader that lasts for no timer tick', async () => {
  let isOver = false
  const briefly = () => (isOver ? says(2, 'follower') : LEADS)()
  const released = () => {
    setTimeout(() => (isOver = true))
    return LEADS()
  }
  const { spans } = await watched(lines('hold', says(2, 'follower')), lines('free', released), briefly)
  expect(spans).toMatchObject([{ role: 'leader', answers: 2 }])
})

it('asks only a client that declares its status, and is pinned to its node', async () => {
  expect(termWatchOf({}, defined({ functions: ['status'] }), {}, () => 0)).toBeUndefined()
  const client = Object.assign(() => ({}), { reportsStatus: true })
  expect(defined({ client }).reportsStatus).toBe(true)
  expect(() => defined({ client, followsLeader: true })).toThrow('each node must answer for itself')
  await expect(attachedBy({ system: 'etcd', reportsStatus: true })).rejects.toThrow('needs --client')
})

it('asks less often once nothing has changed for two seconds, and more often again after a fault', async () => {
  vi.useFakeTimers()
  onTestFinished(() => vi.useRealTimers())
  const invoke = vi.fn(async () => LEADS())
  const cluster = { nodes: ['n1'], ports: { perform: async () => {} }, open: () => ({ invoke, close: async () => {} }) }
  const watch = termWatchOf(cluster, defined({ reportsStatus: true }), {}, () => Date.now() * 1e6, 'frugal')
  const askedIn = async (ms) => {
    invoke.mockClear()
    await vi.advanceTimersByTimeAsync(ms)
    return invoke.mock.calls.length
  }
  await watch.begin()
  const [atFirst, whileCalm] = [await askedIn(2_000), await askedIn(2_000)]
  await watch.cluster.ports.perform({ port: 'links', do: 'drop' })
  const afterFault = await askedIn(2_000)
  watch.stop()
  expect([atFirst > 35, whileCalm < 10, afterFault > 35]).toEqual([true, true, true])
})

it.each([
  ['the node that claims the highest term', { n1: says(2, 'leader'), n2: says(3, 'leader') }, 'n2'],
  ['the guess from the traffic if no node claims to lead', { n1: says(2, 'primary'), n2: says(2, 'backup') }, 'n9'],
])('takes for the leader in a form %s', async (_, answers, leader) => {
  vi.useFakeTimers()
  onTestFinished(() => vi.useRealTimers())
  const open = (node) => ({ invoke: async () => answers[node](), close: async () => {} })
  const cluster = { nodes: ['n1', 'n2'], ports: {}, open, isLeaderInferred: true, leader: async () => 'n9' }
  const watch = termWatchOf(cluster, defined({ reportsStatus: true }), {}, () => Date.now() * 1e6, 'frugal')
  await watch.begin()
  await vi.advanceTimersByTimeAsync(5_000)
  const [found] = await Promise.all([watch.cluster.leader(), vi.advanceTimersByTimeAsync(200)])
  watch.stop()
  expect(found).toBe(leader)
})
