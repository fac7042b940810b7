import { expect, it } from 'vitest'
import { Overtime } from '../../../harness/run/drive/overtime.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { pause } from '../../../nemesis/families/pause.ts'
import { planFaults } from '../../../nemesis/schedule/plan-faults.ts'

function planned(intensity) {
  const scenario = scenarioFromOptions({ nemesis: 'kill,pause', time: '100s', pace: 'adaptive', intensity }, 1)
  return { scenario, schedule: planFaults(scenario, [{ family: kill }, { family: pause }], { hasLeader: true }) }
}

it('only a storm has windows that do not wait for single nodes, and its fifth window does', () => {
  const waitsForAll = (intensity) => planned(intensity).schedule.map(({ isInBurst }) => !isInBurst)
  expect(waitsForAll('storm').slice(0, 7)).toEqual([true, false, false, false, false, true, false])
  expect(waitsForAll('harsh')).not.toContain(false)
})

it('the spare of a fault in a burst waits for every node', () => {
  const { scenario, schedule } = planned('storm')
  const drawn = schedule.filter(({ isInBurst }) => isInBurst)
  const spares = new Overtime(scenario, drawn).schedule.slice(drawn.length)
  expect(spares.map(({ isInBurst }) => isInBurst)).toEqual([undefined, undefined, undefined, undefined])
})
