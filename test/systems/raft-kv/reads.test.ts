import { describe, expect, it } from 'vitest'
import type { Settings } from '../../../harness/contracts/options.ts'
import { RaftWorld } from './raft-world.ts'

const SEEDS = Array.from({ length: 10 }, (_, i) => i + 1)
const NO_CHECK_QUORUM: Settings = { 'check-quorum': 'off' }

/** Isolates the leader, writes at its successor, and then reads from the old leader. */
function readAtDeposed(seed: number, settings: Settings) {
  const world = new RaftWorld({ seed, settings })
  const old = world.leader
  world.call(old, 'write', 1)
  world.isolate(old)
  world.untilLeaderOtherThan(old)
  world.until(() => world.call(world.leader, 'write', 2).type === 'ok')
  return { world, old, read: world.call(old, 'read', null) }
}

describe('reads at an isolated raft-kv leader', () => {
  it.each(SEEDS)('get no answer with ReadIndex, but a stale value with the bug leader-local-read (seed %i)', (seed) => {
    const { world, old, read } = readAtDeposed(seed, NO_CHECK_QUORUM)
    expect(world.state(old).role.type).toBe('leader')
    expect(read).toMatchObject({ type: 'info', error: { code: 'deadline' } })
    const broken = readAtDeposed(seed, { ...NO_CHECK_QUORUM, bug: 'leader-local-read' })
    expect(broken.read).toEqual({ type: 'ok', value: [2, 1] })
  })

  it.each(SEEDS)('do not succeed with leases once a new leader has written (seed %i)', (seed) => {
    expect(readAtDeposed(seed, { reads: 'lease' }).read.type).not.toBe('ok')
  })

  it('fail definitely when the leader steps down for lack of a quorum', () => {
    const world = new RaftWorld()
    const old = world.leader
    world.isolate(old)
    const read = world.begin(old, 'read', null, 5000)
    world.until(() => read.completion !== undefined)
    expect(read.completion).toMatchObject({ type: 'fail', error: { code: 'leader-changed' } })
  })

  it('return a stale value with reads=serializable, which allows that', () => {
    expect(readAtDeposed(1, { ...NO_CHECK_QUORUM, reads: 'serializable' }).read).toEqual({ type: 'ok', value: [2, 1] })
  })

  it('are also stale at a follower on the same side with the bug leader-local-read', () => {
    const world = new RaftWorld({ settings: { ...NO_CHECK_QUORUM, bug: 'leader-local-read' } })
    const old = world.leader
    const companion = world.followers[0] as string
    world.call(old, 'write', 1)
    world.isolate(old, companion)
    world.untilLeaderOtherThan(old)
    world.until(() => world.call(world.leader, 'write', 2).type === 'ok')
    expect(world.call(companion, 'read', null)).toEqual({ type: 'ok', value: [2, 1] })
  })
})

describe('raft-kv’s lease reads under clock drift (Raft dissertation 6.4.1)', () => {
  /**
   * Slows the leader's clock, speeds up the others and isolates the leader. After a new leader has written, it reads
   * from the old one.
   */
  function readUnderSkew(settings: Settings, slowPpm: number, fastPpm: number) {
    const world = new RaftWorld({ nodes: 3, settings: { reads: 'lease', ...settings } })
    const { leader: old, followers } = world
    world.call(old, 'write', 1)
    world.clockRate(slowPpm, old)
    world.clockRate(fastPpm, ...followers)
    world.isolate(old)
    world.untilLeaderOtherThan(old)
    world.until(() => world.call(world.leader, 'write', 2).type === 'ok')
    return world.call(old, 'read', null, 300)
  }

  it('are safe while the drift stays within the bound', () => {
    expect(readUnderSkew({}, -500_000, 1_000_000).type).not.toBe('ok')
  })

  it('are stale under the same drift if the lease lasts a whole election timeout', () => {
    const read = readUnderSkew({ bug: 'lease-read-skew' }, -500_000, 1_000_000)
    expect(read).toEqual({ type: 'ok', value: [2, 1] })
  })
})
