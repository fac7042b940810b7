import { describe, expect, it } from 'vitest'
import type { AppliedFault } from '../../../harness/contracts/nemesis.ts'
import { TARGETS } from '../../../harness/core/faults/fault.ts'
import { Random } from '../../../harness/core/random.ts'
import { partition } from '../../../nemesis/families/partition.ts'

const applied = (hit: readonly string[], nodes: readonly string[], direction: string): AppliedFault => ({
  id: 7,
  fault: { type: 'partition', target: 'one', parameters: { direction } },
  hit,
  nodes,
})

describe('the fault family partition', () => {
  it('plans a third of its faults as one-way, half of them inbound and half outbound', () => {
    const random = Random.stream(1, 'partition')
    const drawn = Array.from({ length: 3000 }, () => partition.plan(random, 'one').parameters['direction'])
    const share = (direction: string) => drawn.filter((one) => one === direction).length / drawn.length
    expect(share('both')).toBeCloseTo(2 / 3, 1)
    expect(share('inbound')).toBeCloseTo(1 / 6, 1)
    expect(share('outbound')).toBeCloseTo(1 / 6, 1)
  })

  it('always cuts both directions if it targets all nodes', () => {
    const random = Random.stream(1, 'partition')
    for (let i = 0; i < 50; i++) expect(partition.plan(random, 'all').parameters).toEqual({ direction: 'both' })
  })

  it('consumes the same number of random draws for every target', () => {
    const after = TARGETS.map((target) => {
      const random = Random.stream(1, 'partition')
      partition.plan(random, target)
      return random.integer(0, 1_000_000)
    })
    expect(new Set(after).size).toBe(1)
  })

  it('drops packets under its fault id, verifies the same grudge, and heals by that id', () => {
    const fault = applied(['n1'], ['n1', 'n2', 'n3'], 'inbound')
    const grudge = { n1: ['n2', 'n3'] }
    expect(partition.apply(fault)).toEqual([{ port: 'links', do: 'drop', fault: 7, grudge }])
    expect(partition.verify(fault)).toEqual([{ port: 'links', grudge }])
    expect(partition.heal(fault)).toEqual([{ port: 'links', do: 'restore', fault: 7 }])
  })

  it.each([
    ['all of three', ['n1', 'n2', 'n3'], 'both', { n1: ['n2', 'n3'], n2: ['n1', 'n3'], n3: ['n1', 'n2'] }],
    ['a majority that is all', ['n1', 'n2'], 'inbound', { n1: ['n2'], n2: ['n1'] }],
  ])('isolates every node from all others if all are hit: %s', (_, nodes, direction, grudge) => {
    expect(partition.verify(applied(nodes, nodes, direction))).toEqual([{ port: 'links', grudge }])
  })

  it('rejects an invalid direction parameter', () => {
    expect(() => partition.apply(applied(['n1'], ['n1', 'n2'], 'sideways'))).toThrow(
      expect.objectContaining({ code: 'FAULT_PARAMETERS' }),
    )
  })
})
