import { describe, expect, it } from 'vitest'
import { faultFamily } from '../../nemesis/index.ts'
import { planFaults } from '../../nemesis/schedule/plan-faults.ts'
import { clockOffsets } from '../../reports/html/charts/clock-offsets.ts'
import { ran, withFiles } from '../support/plan-runs.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']

describe.each(['wall-jump', 'wall-drift', 'wall-strobe', 'clock', 'clock-jump'])('the random faults of %s', (type) => {
  const family = faultFamily(type)
  const drawn = (facts, target) =>
    planFaults({ nodes: 5, timeMs: 200_000, seed: 1 }, [{ family, target }], { hasLeader: true, ...facts }).map(
      ({ fault }) => fault,
    )
  const amountsOf = (fault) =>
    new Set(family.apply({ id: 0, fault, hit: NODES, nodes: NODES }).map(({ nodes, ...step }) => JSON.stringify(step)))
      .size

  it('give each node a different skew', () => {
    expect(new Set(drawn({}, 'all').map(amountsOf))).toEqual(new Set([5]))
  })

  it('hit the leader at every second turn, if there is one', () => {
    const seconds = (facts) => new Set(drawn(facts).flatMap(({ target }, turn) => (turn % 2 === 1 ? target : [])))
    expect(seconds({})).toEqual(new Set(['leader']))
    expect(seconds({ hasLeader: false })).not.toContain('leader')
  })
})

it('a plan sets clocks apart only with `spread`, and the chart shows each of them', async () => {
  const plan = `
- { at: 1s, skew: all, by: +1s }
- { at: 2s, wall-jump: all, offset: 6s, spread: true }
- { clock-jump: all, jump: 6ms, spread: true }`
  const file = withFiles({ 'plan.yaml': plan })('plan.yaml')
  const { record } = await ran('--nemesis', file, '--nodes', '3', '--time', '3s', '--rate', '20', '--seed', '1')
  expect(record.verdict).toBe('valid')
  const atTwo = clockOffsets(record, 3e9).map(({ corners }) => corners.findLast(([timeNs]) => timeNs < 2.5e9)[1] / 1000)
  expect(atTwo).toEqual([7000, -2000, 3000, 6, 3, 2])
})
