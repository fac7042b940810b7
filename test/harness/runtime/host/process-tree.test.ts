import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { killTree, pauseTree, resumeTree, treeOf } from '../../../../harness/runtime/host/process-tree.ts'
import { needs, workingPs } from '../../../support/prerequisites.ts'

it('a server and its child are paused, resumed and killed without /proc, as on macOS', needs(workingPs()), async () => {
  const { platform } = process
  const server = spawn('sh', ['-c', 'sleep 60 & echo; wait'], { detached: true })
  await once(server.stdout, 'data')
  Object.defineProperty(process, 'platform', { value: 'darwin' })
  onTestFinished(() => {
    Object.defineProperty(process, 'platform', { value: platform })
    return killTree(server.pid)
  })
  const stopped = () => treeOf(server.pid).map(({ isStopped }) => isStopped)
  await pauseTree(server.pid)
  expect(stopped()).toEqual([true, true])
  resumeTree(server.pid)
  await expect.poll(stopped, { timeout: 30_000 }).toEqual([false, false])
  await killTree(server.pid)
  expect(stopped()).toEqual([])
})
