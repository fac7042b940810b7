import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { highestClaimant } from '../../../systems/coordination/cluster.ts'
import { leaderFinder } from '../../../systems/leader/find-leader.ts'

const NODES = ['n1', 'n2', 'n3'].map((name) => ({ name, address: name }))
const DEADLINE_MS = 1_000

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Returns the result of a call and the simulated time that it took. */
async function timed(call) {
  const startMs = performance.now()
  let ended: unknown
  void call.then((leader) => {
    ended = { leader, ms: performance.now() - startMs }
  })
  await vi.advanceTimersByTimeAsync(0)
  while (ended === undefined) await vi.advanceTimersByTimeAsync(5)
  return ended
}

function answer(said) {
  if (said === 'silent') return new Promise(() => {})
  return said === 'dead' ? Promise.reject(new Error('refused')) : Promise.resolve(said)
}

/** `says` holds the leader that each node follows, or 'silent' or 'dead'. */
function cluster(says, rules = {}) {
  const counts = { opened: 0, closed: 0, asked: [] }
  const stopping = new AbortController()
  const live = { stopped: stopping.signal }
  const find = leaderFinder({
    connect({ name }) {
      counts.opened++
      return { ask: () => counts.asked.push(name) && answer(says[name]), close: () => counts.closed++ }
    },
    votes: (answers) => answers,
    mustConfirm: true,
    withoutMajority: (answers) => [...answers].find(([node, leader]) => node === leader)?.[0],
    ...rules,
  })
  return { says, counts, stopping, find, leader: () => timed(find(NODES, DEADLINE_MS, {}, live)) }
}

describe('the search for a leader', () => {
  it.each(['silent', 'dead', 'n1'])('takes the word of a majority at once if the old leader is %s', async (n1) => {
    expect(await cluster({ n1, n2: 'n2', n3: 'n2' }).leader()).toEqual({ leader: 'n2', ms: 0 })
  })

  it('ends as soon as the others have replaced a paused leader', async () => {
    const { says, leader } = cluster({ n1: 'silent', n2: 'n1', n3: 'n1' })
    setTimeout(() => Object.assign(says, { n2: 'n3', n3: 'n3' }), 290)
    expect(await leader()).toEqual({ leader: 'n3', ms: 300 })
  })

  it('names no leader that stays silent, although the others still follow it', async () => {
    expect(await cluster({ n1: 'silent', n2: 'n1', n3: 'n1' }).leader()).toEqual({ leader: undefined, ms: DEADLINE_MS })
  })

  it('believes a leader that has no majority, but not after a majority has replaced it', async () => {
    const { says, leader } = cluster({ n1: 'n1', n2: 'n1', n3: 'n1' })
    const after = async (change) => Object.assign(says, change) && (await leader()).leader
    expect(await after({})).toBe('n1')
    expect(await after({ n2: undefined, n3: undefined })).toBe('n1')
    expect(await after({ n2: 'n2', n3: 'n2' })).toBe('n2')
    expect(await after({ n2: 'dead', n3: undefined })).toBeUndefined()
    expect(await after({ n3: 'n1' })).toBe('n1')
  })

  it('keeps one connection to each node, and sends a silent node one request at a time', async () => {
    const { counts, leader, stopping } = cluster({ n1: 'silent', n2: 'n2', n3: 'n2' })
    for (let i = 0; i < 20; i++) await leader()
    expect(counts).toMatchObject({ opened: 3, closed: 0 })
    expect(counts.asked.filter((node) => node === 'n1')).toHaveLength(1)
    stopping.abort()
    await vi.advanceTimersByTimeAsync(0)
    expect([counts.closed, vi.getTimerCount()]).toEqual([3, 0])
  })

  it('does not connect to a dead node in every call, and finds it again when it is back', async () => {
    const { says, counts, leader } = cluster({ n1: 'dead', n2: 'n1', n3: 'n1' })
    for (let i = 0; i < 20; i++) await leader()
    expect(counts.opened).toBe(3)
    says.n1 = 'n1'
    await vi.advanceTimersByTimeAsync(100)
    expect(await leader()).toEqual({ leader: 'n1', ms: 0 })
  })

  it('replaces a connection that broke since the last call, within the same call', async () => {
    let life = 1
    const connect = () => {
      const own = life
      return { ask: () => answer(own === life ? 'n1' : 'dead'), close() {} }
    }
    const { leader } = cluster({}, { connect })
    await leader()
    life++
    expect(await leader()).toEqual({ leader: 'n1', ms: 0 })
  })

  it('keeps nothing without a cluster, or after it has stopped', async () => {
    const { counts, find, leader, stopping } = cluster({ n1: 'silent', n2: 'n2', n3: 'n2' })
    await timed(find(NODES, DEADLINE_MS))
    stopping.abort()
    expect((await leader()).leader).toBe('n2')
    expect([counts.opened, counts.closed, vi.getTimerCount()]).toEqual([6, 6, 0])
  })
})

describe('the search among candidates that only claim', () => {
  const nodes = [...NODES, { name: 'n4', address: 'n4' }]
  const finderOf = (tokenOf) =>
    highestClaimant(({ name }) => ({
      invoke: async () => ({ type: 'ok', value: { token: await tokenOf(name) } }),
      close: async () => {},
    }))

  it('waits a little for a higher token, so that a deposed leader does not win by answering first', async () => {
    const find = finderOf((name) =>
      name === 'n2' ? 1 : new Promise((resolve) => setTimeout(resolve, 50, name === 'n3' ? 2 : null)),
    )
    expect(await timed(find(nodes, DEADLINE_MS, {}))).toEqual({ leader: 'n3', ms: 50 })
  })

  it('waits only once for a candidate that stays silent', async () => {
    const find = finderOf((name) => answer({ n2: 'silent', n3: 2, n4: null }[name]))
    const live = { stopped: new AbortController().signal }
    expect(await timed(find(nodes, DEADLINE_MS, {}, live))).toEqual({ leader: 'n3', ms: 200 })
    for (let i = 0; i < 10; i++) {
      await vi.advanceTimersByTimeAsync(250)
      expect(await timed(find(nodes, DEADLINE_MS, {}, live))).toEqual({ leader: 'n3', ms: 0 })
    }
  })
})

describe("leaderSeenBy in a user's definition", () => {
  const definition = { name: 'mine', image: 'mine', port: 7100, client: () => ({}) }
  const leaderOf = (says, nodes = NODES) =>
    timed(
      defineSystem({ ...definition, leaderSeenBy: ({ name }) => answer(says[name]) }).leader(nodes, DEADLINE_MS, {}),
    )

  it('gives the leader of a majority without waiting for the rest', async () => {
    expect(await leaderOf({ n1: 'silent', n2: 'n3', n3: 'n3' })).toEqual({ leader: 'n3', ms: 0 })
  })

  it('gives no leader that only follows itself', async () => {
    expect(await leaderOf({ n1: 'n1', n2: null, n3: 'dead' })).toEqual({ leader: undefined, ms: 0 })
  })

  it('does not count nodes without clients', async () => {
    const workers = ['n4', 'n5'].map((name) => ({ name, address: name, clients: false }))
    expect((await leaderOf({ n1: 'n1', n2: 'n1' }, [...NODES, ...workers])).leader).toBe('n1')
  })

  it('cannot be given together with leader', () => {
    const ask = async () => 'n1'
    expect(() => defineSystem({ ...definition, leader: ask, leaderSeenBy: ask })).toThrow(
      'leaderSeenBy takes its place',
    )
  })
})
