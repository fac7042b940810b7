/** Runs each broker once from the command line, as test/real-runs.test.ts does with etcd. */
import { it } from 'vitest'
import { expectValidUnderKill } from '../../support/short-real-run.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('a real cluster', () => {
  it.for([
    // After a fall-back to 4.0.5, a kill of the leader sometimes meets the real bug rabbitmq/ra#508.
    { system: 'rabbitmq', workload: 'queue', role: 'follower' },
    { system: 'kafka', workload: 'log', role: 'leader' },
  ])('of $system is valid under the workload $workload when a $role is killed', async (run, context) => {
    await expectValidUnderKill(run, context)
  })
})
