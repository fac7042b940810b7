import { expect, it } from 'vitest'
import { commandClient, defineSystem } from '../../../harness/index.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'

const mine = defineSystem({ name: 'mine', image: 'mine', port: 1, client: commandClient(['true']) })
const scenarioOf = (options) => scenarioFromOptions({ system: 'mine', ownSystems: [mine], ...options }, 1)

it('a run with weak reads checks only durability', () => {
  expect(scenarioOf({}).settings.check).toBeUndefined()
  expect(scenarioOf({ weakReads: true }).settings.check).toBe('durability')
})

it.each([{ workload: 'counter' }, { set: ['check=linearizability'] }])('weak reads are refused with %o', (options) => {
  expect(() => scenarioOf({ weakReads: true, ...options })).toThrow('which this run cannot have')
})
