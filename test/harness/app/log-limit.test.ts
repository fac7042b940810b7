import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { App } from '../../../harness/app/app.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { needs, workingPs } from '../../support/prerequisites.ts'

it('ends an instance whose log has reached the limit, and the run with it', needs(workingPs()), async () => {
  const app = new App({ scenario: { limits: { logBytes: 100 } }, servers: { nodes: [] }, logs: temporaryFolder() })
  onTestFinished(() => app.stop())
  const { lost } = app.addedTo({ ports: { names: [] } })
  const [instance] = await app.add({ command: 'seq 100; sleep 100', addresses: [], placeholders: () => ({}) }, 'app', 1)
  await Promise.all([once(lost, 'abort'), instance.start()])
  expect([lost.reason.code, app.signal.reason.code]).toEqual(['NODE_LOG_FULL', 'NODE_LOG_FULL'])
  await expect.poll(() => instance.state(), { timeout: 30_000 }).toBe('dead')
})
