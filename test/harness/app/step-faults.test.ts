import { expect, it } from 'vitest'
import { STEP_FAULTS } from '../../../harness/app/step-faults.ts'

/** Tries the one point of a service whose faults all take effect. Its gate has caught a request only if `hasCaught`. */
async function killAtPoint(hasCaught) {
  const app = {
    scenario: { stallMs: 0 },
    areResultsRelayed: true,
    instances: [{ name: 'app1', gate: { hasCaught, counts: {} }, database: {} }],
    points: [{ place: 'brokers', request: 1 }],
    trails: { requestsTo: new Map() },
    feeds: [],
    commitEveryMs: 0,
    count: (kind) => Number(kind === 'outputs'),
  }
  const step = {}
  const trial = { app, step, support: { holdMs: 0 }, stage: { act: async () => true }, notChecked: [], commitGapMs: 0 }
  const why = await STEP_FAULTS['kill-before-output']({ ...trial, recover: async () => true, announce() {} })
  return { why, outcomes: step.points.map(({ outcome }) => outcome) }
}

it('a point counts as reached only if its request was held', async () => {
  expect(await killAtPoint(true)).toEqual({ why: undefined, outcomes: ['reached'] })
  expect(await killAtPoint(false)).toEqual({
    why: 'no new input caused the request of point 1',
    outcomes: ['not-reached'],
  })
})
