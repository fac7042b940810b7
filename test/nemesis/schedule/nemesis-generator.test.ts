import { describe, expect, it } from 'vitest'
import type { PlannedFault } from '../../../harness/core/faults/fault.ts'
import { nemesisGenerator } from '../../../nemesis/schedule/nemesis-generator.ts'
import { workersAndNemesis } from '../../support/generators.ts'
import { schedule, simulate } from '../../support/simulate-generator.ts'

const planned = (id: number, atNs: number, durationNs: number): PlannedFault => ({
  id,
  atNs,
  durationNs,
  fault: { type: 'kill', target: 'one', parameters: {} },
})

const operationsOf = (faults: readonly PlannedFault[], latencyNs: number) =>
  schedule(simulate(nemesisGenerator(faults), { workers: workersAndNemesis(2), latencyNs: () => latencyNs }))

describe('nemesisGenerator', () => {
  it('applies and heals each fault at its scheduled time', () => {
    expect(operationsOf([planned(0, 100, 50), planned(1, 120, 100)], 5)).toEqual([
      '100 nemesis apply 0',
      '120 nemesis apply 1',
      '150 nemesis heal 0',
      '220 nemesis heal 1',
    ])
  })

  it('orders simultaneous operations by fault id, so earlier faults are healed before a new one is applied', () => {
    expect(operationsOf([planned(0, 10, 90), planned(1, 20, 80), planned(2, 100, 10)], 1).slice(2)).toEqual([
      '100 nemesis heal 0',
      '101 nemesis heal 1',
      '102 nemesis apply 2',
      '110 nemesis heal 2',
    ])
  })

  it('applies a fault of zero duration before it heals it', () => {
    expect(operationsOf([planned(0, 10, 0)], 1)).toEqual(['10 nemesis apply 0', '11 nemesis heal 0'])
  })

  it('runs overdue operations at once, in the planned order', () => {
    expect(operationsOf([planned(0, 10, 10), planned(1, 30, 10)], 40)).toEqual([
      '10 nemesis apply 0',
      '50 nemesis heal 0',
      '90 nemesis apply 1',
      '130 nemesis heal 1',
    ])
  })

  it('is done after the last heal, or immediately if there are no faults', () => {
    expect(operationsOf([], 1)).toEqual([])
    expect(simulate(nemesisGenerator([planned(0, 10, 20)]), { workers: ['nemesis'] }).endNs).toBe(30)
  })
})
