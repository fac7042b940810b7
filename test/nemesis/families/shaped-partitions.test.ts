import { describe, expect, it } from 'vitest'
import type { FaultFamily } from '../../../harness/contracts/nemesis.ts'
import type { Grudge, Target } from '../../../harness/core/faults/fault.ts'
import { Random } from '../../../harness/core/random.ts'
import { bridge, halves, majoritiesRing, minorityThird, oneWay } from '../../../nemesis/families/shaped-partitions.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']
const random = Random.stream(1, 'shapes')

/** Plans 40 faults of the family, and returns their grudges, which say whose packets each node drops. */
function grudges(family: FaultFamily, target: Target, hit: readonly string[], nodes = NODES): readonly Grudge[] {
  return Array.from({ length: 40 }, () => {
    const applied = { id: 7, fault: family.plan(random, target), hit, nodes }
    const [step] = family.apply(applied)
    if (step === undefined || !('grudge' in step)) throw new Error('no drop')
    expect(step).toEqual({ port: 'links', do: 'drop', fault: 7, grudge: step.grudge })
    expect(family.verify(applied)).toEqual([{ port: 'links', grudge: step.grudge }])
    expect(family.heal(applied)).toEqual([{ port: 'links', do: 'restore', fault: 7 }])
    return step.grudge
  })
}

const different = (all: readonly Grudge[]) => new Set(all.map((grudge) => JSON.stringify(grudge))).size

describe('among the shaped partitions,', () => {
  it('halves:all splits the nodes in their order, and halves:leader puts the leader into the smaller half with a random node', () => {
    const bisected = { n1: ['n3', 'n4', 'n5'], n2: ['n3', 'n4', 'n5'], n3: ['n1', 'n2'] }
    for (const grudge of grudges(halves, 'all', NODES)) expect(grudge).toMatchObject(bisected)
    const around = grudges(halves, 'leader', ['n4'])
    for (const grudge of around) expect(grudge['n4']).toHaveLength(3)
    expect(different(around)).toBe(4)
  })

  it('bridge makes the hit node the one that connects both halves', () => {
    const all = grudges(bridge, 'leader', ['n2'])
    for (const grudge of all) {
      expect(grudge['n2']).toBeUndefined()
      expect(Object.values(grudge).flat()).not.toContain('n2')
    }
    expect(different(all)).toBeGreaterThan(2)
  })

  it('minority-third includes the hit node in the group that it cuts off', () => {
    for (const grudge of grudges(minorityThird, 'one', ['n3']))
      expect(grudge).toMatchObject({ n3: ['n1', 'n2', 'n4', 'n5'] })
    const seven = [...NODES, 'n6', 'n7']
    expect(different(grudges(minorityThird, 'leader', ['n3'], seven))).toBe(6)
  })

  it('majorities-ring involves every node', () => {
    const all = grudges(majoritiesRing, 'all', NODES)
    for (const grudge of all) expect(Object.keys(grudge).sort()).toEqual(NODES)
  })

  it('one-way cuts inbound about as often as outbound', () => {
    const all = grudges(oneWay, 'one', ['n1'])
    const inbound = all.filter((grudge) => grudge['n1'] !== undefined)
    expect(inbound.length).toBeGreaterThan(8)
    expect(inbound.length).toBeLessThan(32)
    expect(inbound[0]).toEqual({ n1: ['n2', 'n3', 'n4', 'n5'] })
    expect(different(all)).toBe(2)
  })

  it('halves rejects an order parameter that is out of range', () => {
    const fault = { type: 'halves', target: 'one', parameters: { order: -1 } } as const
    expect(() => halves.apply({ id: 1, fault, hit: ['n1'], nodes: NODES })).toThrow(
      expect.objectContaining({ code: 'FAULT_PARAMETERS' }),
    )
  })
})
