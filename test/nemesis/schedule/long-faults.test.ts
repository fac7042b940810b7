import { expect, it } from 'vitest'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { pause } from '../../../nemesis/families/pause.ts'
import { planFaults } from '../../../nemesis/schedule/plan-faults.ts'

const plan = (time: string) =>
  planFaults(scenarioFromOptions({ time }, 1), [{ family: kill }, { family: pause }], {
    hasLeader: true,
    failsOver: true,
    faultMs: 20_000,
  })

it('families with long faults take turns, with one fault at a time', () => {
  const schedule = plan('90s')
  const firstNs = schedule[0]?.atNs ?? 0
  expect(schedule.map(({ fault, atNs, durationNs }) => [fault.type, atNs - firstNs, durationNs])).toEqual([
    ['kill', 0, 20e9],
    ['pause', 30e9, 20e9],
    ['kill', 60e9, 20e9],
  ])
})

it('long faults begin with two on the leader', () => {
  expect(
    plan('90s')
      .slice(0, 2)
      .map(({ fault }) => fault.target),
  ).toEqual(['leader', 'leader'])
})

it('a run that is too short for one long fault of each family is refused', () => {
  expect(() => plan('40s')).toThrow(expect.objectContaining({ hint: expect.stringContaining('--time 56s') }))
  expect(plan('56s')).toHaveLength(2)
})
