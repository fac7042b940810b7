/** These tests cover the messages that a starting run prints about the leftovers of dead runs. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { afterEach, expect, it, vi } from 'vitest'
import { runLabels } from '../../../harness/runtime/docker/labels.ts'
import { ownIdentity } from '../../../harness/runtime/host/process-identity.ts'
import { removeDeadRuns } from '../../../harness/runtime/start.ts'
import { FakeEngine } from '../../support/fake-engine.ts'

const engine = new FakeEngine()
afterEach(() => {
  engine.close()
  vi.unstubAllEnvs()
})

it('a starting run prints a line with the reason for each leftover that it could not remove', async () => {
  const child = spawn('true')
  await once(child, 'exit')
  const maker = { ...ownIdentity(), pid: child.pid ?? 0, start: '1' }
  const labels = runLabels('r', maker, new Date().toISOString())
  engine.containers = [
    { name: 'ordeal-r-n1', labels, state: 'exited' },
    { name: 'foreign', labels: {}, state: 'running', network: 'ordeal-r', volume: 'ordeal-r-n1-data0' },
  ]
  engine.networks = [{ name: 'ordeal-r', labels }]
  engine.volumes = [{ name: 'ordeal-r-n1-data0', labels }]
  vi.stubEnv('DOCKER_HOST', await engine.listen())
  const output: string[] = []
  await removeDeadRuns((text) => output.push(text))
  expect(output).toEqual([
    'removed 1 containers that dead runs left',
    'not removed, left by a dead run: ordeal-r: network ordeal-r has active endpoints',
    'not removed, left by a dead run: ordeal-r-n1-data0: remove ordeal-r-n1-data0: volume is in use - [c1]',
  ])
})
