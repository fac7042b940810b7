import { describe, expect, it } from 'vitest'
import { EVERY_TARGET, TARGETS, type Target } from '../../harness/core/faults/fault.ts'
import { Random } from '../../harness/core/random.ts'
import { isPossibleTarget, resolveTarget, targetsOf } from '../../nemesis/targets.ts'

const nodes = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`)

/**
 * Returns the distinct numbers of nodes that a fault's target, such as `minority`, selects in 200 draws, in ascending
 * order. Returns undefined if no draw is possible, and [-1] if only some are.
 */
function sizes(target: Target, count: number): number[] | undefined {
  const random = Random.stream(1, `${target} ${count}`)
  const drawn = Array.from({ length: 200 }, () => resolveTarget(target, nodes(count), 'n1', random)?.length)
  if (drawn.includes(undefined)) return drawn.every((size) => size === undefined) ? undefined : [-1]
  return [...new Set(drawn as number[])].sort()
}

describe('resolveTarget', () => {
  it.each([
    ['one', [[1], [1], [1], [1], [1]]],
    ['minority', [undefined, undefined, [1], [1], [1, 2]]],
    ['majority', [[1], [2], [2], [3], [3, 4]]],
    ['leader', [[1], [1], [1], [1], [1]]],
    ['follower', [undefined, [1], [1], [1], [1]]],
    ['all', [[1], [2], [3], [4], [5]]],
  ] as const)('resolves the target %s to the expected number of nodes in clusters of 1 to 5', (target, expected) => {
    expect([1, 2, 3, 4, 5].map((count) => sizes(target, count))).toEqual(expected)
  })

  it('always leaves a majority unharmed for the target minority, and never for the target majority', () => {
    for (let count = 3; count <= 9; count++) {
      for (const size of sizes('minority', count) ?? []) expect(count - size).toBeGreaterThan(count / 2)
      for (const size of sizes('majority', count) ?? []) expect(count - size).toBeLessThan(count / 2)
    }
  })

  it('returns distinct nodes in cluster order, and eventually picks every eligible node', () => {
    const random = Random.stream(1, 'order')
    for (const target of TARGETS) {
      const seen = new Set<string>()
      for (let i = 0; i < 100; i++) {
        const hit = resolveTarget(target, nodes(5), 'n4', random) ?? []
        expect(hit).toEqual(nodes(5).filter((node) => hit.includes(node)))
        for (const node of hit) seen.add(node)
      }
      expect(seen.size).toBe(target === 'leader' ? 1 : 5)
    }
  })

  it('resolves leader to the current leader, and to nothing while there is none', () => {
    const random = Random.stream(1, 'leader')
    expect(resolveTarget('leader', nodes(3), 'n2', random)).toEqual(['n2'])
    expect(resolveTarget('leader', nodes(3), undefined, random)).toBeUndefined()
    expect(resolveTarget('one', nodes(3), undefined, random)).toHaveLength(1)
  })

  it('resolves follower to any node but the leader, and to nothing while the leader is unknown', () => {
    const random = Random.stream(1, 'follower')
    const hit = Array.from({ length: 50 }, () => resolveTarget('follower', nodes(3), 'n2', random)?.[0])
    expect(new Set(hit)).toEqual(new Set(['n1', 'n3']))
    expect(resolveTarget('follower', nodes(3), undefined, random)).toBeUndefined()
  })

  it('throws LEADER_NOT_A_NODE if the system reports a leader that is not in the cluster', () => {
    expect(() => resolveTarget('leader', nodes(3), 'n9', Random.stream(1, 'leader'))).toThrow(
      expect.objectContaining({ code: 'LEADER_NOT_A_NODE' }),
    )
  })
})

describe('isPossibleTarget', () => {
  it('identifies the targets that a cluster of a given size, with or without a leader, can never have', () => {
    const impossible = (cluster: { nodes: number; hasLeader: boolean }) =>
      EVERY_TARGET.filter((target) => !isPossibleTarget(target, cluster))
    expect(impossible({ nodes: 1, hasLeader: true })).toEqual(['minority', 'follower'])
    expect(impossible({ nodes: 2, hasLeader: false })).toEqual(['minority', 'leader', 'follower'])
    expect(impossible({ nodes: 3, hasLeader: true })).toEqual([])
  })
})

describe('targetsOf', () => {
  it('adds follower to the targets of a family only if it can hit the leader', () => {
    expect(targetsOf({ targets: TARGETS })).toEqual(EVERY_TARGET)
    expect(targetsOf({ targets: ['leader'] })).toEqual(['leader', 'follower'])
    expect(targetsOf({ targets: ['one', 'all'] })).toEqual(['one', 'all'])
  })
})
