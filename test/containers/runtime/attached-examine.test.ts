import { expect, it, onTestFinished } from 'vitest'
import { UsageError } from '../../../harness/core/errors.ts'
import { attachCluster } from '../../../harness/runtime/docker/attached/attach-cluster.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun } from './listener-system.ts'
import { startUsersContainers } from './users-containers.ts'

describeWithEngine('a cluster that the user started', () => {
  it('is examined before the run only if its system asks for that', async () => {
    const users = await startUsersContainers(1)
    onTestFinished(() => users.remove())
    const refusal = new UsageError('ISOLATION_NOT_IN_FORCE', 'the server runs another level')
    const system = { ...LISTENER, examine: () => Promise.reject(refusal) }
    const options = () => ({ run: nextRun(), containers: users.names, settings: {} })
    await expect(attachCluster({ ...system, examinesAttached: true }, options())).rejects.toBe(refusal)
    await (await attachCluster(system, options())).stop()
  })
})
