import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { createServer } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import {
  connectionsOf,
  killTree,
  pauseTree,
  resumeTree,
  treeOf,
} from '../../../../harness/runtime/host/process-tree.ts'
import { LINUX, needs, workingPs } from '../../../support/prerequisites.ts'

it.for([
  ['twice', (table) => table + table],
  ['not at all in one reading', (table, reading) => (reading === 0 ? '' : table)],
])('a connection counts once if the kernel lists it %s', needs(LINUX), async ([, listed]) => {
  const server = createServer((socket) => socket.on('error', () => {}))
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  const program = `require('node:net').connect(${server.address().port}, '127.0.0.1', () => console.log())`
  const client = spawn(process.execPath, ['-e', program], { detached: true })
  await once(client.stdout, 'data')
  const { readFileSync } = fs
  let readings = 0
  const reader = vi.spyOn(fs, 'readFileSync').mockImplementation((path, ...rest) => {
    const text = readFileSync(path, ...rest)
    return path === '/proc/net/tcp' ? listed(text, readings++) : text
  })
  syncBuiltinESMExports()
  onTestFinished(() => {
    reader.mockRestore()
    syncBuiltinESMExports()
    server.close()
    return killTree(client.pid)
  })
  expect(connectionsOf(client.pid)).toBe(1)
})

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
