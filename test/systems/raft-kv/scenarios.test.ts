import { describe, expect, it } from 'vitest'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { accepted } from './made.ts'
import { OneNode } from './one-node.ts'
import { RaftWorld } from './raft-world.ts'

const SEEDS = Array.from({ length: 10 }, (_, i) => i + 1)

describe('in raft-kv’s elections', () => {
  it.each([1, 2, 3, 4, 5, 7])('%i nodes elect exactly one leader and agree on the term', (nodes) => {
    const world = new RaftWorld({ nodes })
    const leading = world.cluster.nodes.filter((node) => world.state(node).role.type === 'leader')
    expect(leading).toEqual([world.leader])
    expect(new Set(world.cluster.nodes.map((node) => world.state(node).term)).size).toBe(1)
  })

  it('a leader keeps its term as long as there are no faults', () => {
    const world = new RaftWorld()
    const { term } = world.state(world.leader)
    world.wait(50_000)
    expect(world.state(world.leader).term).toBe(term)
  })

  it('no new leader is elected without a majority', () => {
    const world = new RaftWorld({ settings: { 'check-quorum': 'off' } })
    const { leader, followers } = world
    world.kill(...followers.slice(0, 3))
    world.wait(30_000)
    const states = [leader, ...followers.slice(3)].map((node) => world.state(node))
    expect(states.every(({ role, term }) => role.type !== 'leader' || term === 1)).toBe(true)
    expect(world.cluster.ready()).toBe(false)
  })

  it('a leader without a majority steps down, and its term does not grow', () => {
    const world = new RaftWorld()
    const { leader, followers } = world
    const { term } = world.state(leader)
    world.kill(...followers.slice(0, 3))
    world.wait(30_000)
    expect(world.state(leader).role.type).not.toBe('leader')
    expect(world.state(leader).term).toBe(term)
  })

  it('a leader whose messages are dropped is replaced, and then becomes a follower', () => {
    const world = new RaftWorld()
    const old = world.leader
    world.cut([old], world.followers)
    world.untilLeaderOtherThan(old)
    world.until(() => world.state(old).role.type === 'follower')
  })

  it('a node that was isolated rejoins without deposing the leader (Raft dissertation 9.6)', () => {
    const world = new RaftWorld()
    const { leader, followers } = world
    const { term } = world.state(leader)
    world.isolate(followers[0] as string)
    world.wait(20_000)
    world.healLinks()
    world.wait(20_000)
    expect(world.leader).toBe(leader)
    expect(world.state(leader).term).toBe(term)
  })

  it('a node that was isolated forces a higher term if pre-vote and check-quorum are off', () => {
    const world = new RaftWorld({ settings: { 'pre-vote': 'off', 'check-quorum': 'off' } })
    const { term } = world.state(world.leader)
    world.isolate(world.followers[0] as string)
    world.wait(20_000)
    world.healLinks()
    world.wait(20_000)
    expect(world.state(world.leader).term).toBeGreaterThan(term + 1)
  })
})

describe('a raft-kv cluster', () => {
  it('is not ready while a follower is dead, and becomes ready after it has restarted', () => {
    const world = new RaftWorld()
    const dead = world.followers[0] as string
    world.kill(dead)
    expect(world.cluster.ready()).toBe(false)
    world.start(dead)
    expect(world.cluster.ready()).toBe(false)
    world.until(() => world.cluster.ready())
  })

  it.each([
    ['cannot receive from', (world: RaftWorld, node: string) => world.cut([world.leader], [node])],
    ['cannot send to', (world: RaftWorld, node: string) => world.cut([node], [world.leader])],
  ])('is not ready while a follower %s the leader, however short the partition', (_, cut) => {
    const world = new RaftWorld()
    cut(world, world.followers[0] as string)
    expect(world.cluster.ready()).toBe(false)
    world.healLinks()
    expect(world.cluster.ready()).toBe(true)
  })

  it('is ready only if its leader has committed an entry of its own term and all nodes follow it', () => {
    const leader = new OneNode().lead()
    const followers = ['n2', 'n3'].map((node) => new OneNode({}, { node }).append({ from: 'n1' }))
    const states = (...nodes: readonly OneNode[]) => new Map(nodes.map(({ state }, i) => [`n${i + 1}`, state]))
    expect(raftKv.ready?.(states(leader, ...followers))).toBe(false)
    leader.receive('n2', accepted(1, 1))
    expect(raftKv.ready?.(states(leader, ...followers))).toBe(true)
    expect(raftKv.ready?.(states(leader, new OneNode({ term: 1 }), new OneNode({ term: 1 })))).toBe(false)
  })
})

describe('an acknowledged write in raft-kv survives', () => {
  it.each(SEEDS)('the death of its leader (seed %i)', (seed) => {
    const world = new RaftWorld({ seed })
    const old = world.leader
    expect(world.call(old, 'write', 7)).toEqual({ type: 'ok', value: [2, 7] })
    world.kill(old)
    const reader = world.untilLeaderOtherThan(old)
    expect(world.call(reader, 'read', null)).toEqual({ type: 'ok', value: [2, 7] })
  })

  it('a kill and restart of all nodes', () => {
    const world = new RaftWorld()
    world.call('n1', 'write', 7)
    world.kill(...world.cluster.nodes)
    world.start(...world.cluster.nodes)
    expect(world.state('n1')).toMatchObject({ log: { lastIndex: 2 }, appliedIndex: 0 })
    world.until(() => world.cluster.ready())
    expect(world.call('n2', 'read', null)).toEqual({ type: 'ok', value: [2, 7] })
  })

  it.each(SEEDS)('a power loss on all nodes right after the acknowledgement (seed %i)', (seed) => {
    const world = new RaftWorld({ seed, nodes: 3 })
    for (let value = 1; value <= 5; value++) {
      expect(world.call(world.followers[0] as string, 'write', value).type).toBe('ok')
      world.losePower(...world.cluster.nodes)
      world.start(...world.cluster.nodes)
      world.until(() => world.cluster.ready())
      expect(world.call('n1', 'read', null)).toMatchObject({ type: 'ok', value: [expect.any(Number), value] })
    }
  })

  it.each(SEEDS)('a failed sync on the followers that is followed by a power loss (seed %i)', (seed) => {
    const world = new RaftWorld({ seed, nodes: 3 })
    for (let value = 1; value <= 5; value++) {
      const { followers } = world
      world.failSync(...followers)
      const write = world.begin(world.leader, 'write', value, 9000)
      world.until(() => write.completion !== undefined)
      world.losePower(...followers)
      world.start(...followers)
      world.until(() => world.cluster.ready())
      expect(write.completion?.type).toBe('ok')
      expect(world.call('n1', 'read', null)).toMatchObject({ type: 'ok', value: [expect.any(Number), value] })
    }
  })
})

describe('an uncommitted entry in raft-kv', () => {
  it.each(SEEDS)('is rolled back and never read if only a minority has it (seed %i)', (seed) => {
    const world = new RaftWorld({ seed })
    const old = world.leader
    const companion = world.followers[0] as string
    world.call(old, 'write', 1)
    world.isolate(old, companion)
    const lost = world.begin(old, 'write', 2)
    world.until(() => world.state(companion).log.lastIndex === 3)
    world.untilLeaderOtherThan(old)
    world.until(() => world.state(world.leader).commitIndex >= 3)
    expect(world.call(world.leader, 'read', null)).toEqual({ type: 'ok', value: [2, 1] })
    world.healLinks()
    world.until(() => world.cluster.ready())
    for (const node of world.cluster.nodes) expect(world.call(node, 'read', null).value).toEqual([2, 1])
    expect(lost.completion).toMatchObject({ type: 'info', error: { code: 'deadline' } })
    expect(world.state(old).log.at(3)).toMatchObject({ term: world.state(world.leader).term })
  })

  it('is committed once by a later leader that has it, together with an entry of the new term', () => {
    const world = new RaftWorld({ nodes: 3 })
    const old = world.leader
    const [heir, other] = world.followers as [string, string]
    world.cut([old], [other])
    world.cut([heir], [old])
    const box = world.begin(old, 'write', 9)
    world.until(() => world.state(heir).log.lastIndex === 2)
    expect(world.state(old).commitIndex).toBe(1)
    world.kill(old)
    expect(world.untilLeaderOtherThan(old)).toBe(heir)
    world.until(() => world.state(heir).commitIndex > 2)
    expect(world.call(other, 'read', null)).toEqual({ type: 'ok', value: [2, 9] })
    expect(box.completion).toMatchObject({ type: 'info', error: { code: 'connection-lost' } })
  })
})
