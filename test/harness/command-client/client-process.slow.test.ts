/**
 * Tests that a client's child processes end with the client, and that all of them end with the process that started the
 * client.
 */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { commandClients } from '../../../harness/command-client/command-client.ts'
import { lookAt } from '../../../harness/runtime/host/process-identity.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { processIdsIn } from '../../support/process-ids.ts'

/** Clients that write their own and their children's process ids to a file, and do not exit when their input closes. */
const STUBBORN = {
  'a shell that started programs': `
    sleep 300 & echo $! >> "$PIDS"
    (sleep 300; true) & echo $! >> "$PIDS"
    echo $$ >> "$PIDS"; wait`,
  'programs that ignore signals and the end of input': `
    trap '' TERM HUP INT
    sh -c 'while true; do sleep 300; done' & echo $! >> "$PIDS"
    echo $$ >> "$PIDS"; while true; do sleep 300; done`,
  'a program in a session of its own, whose parent has ended': `
    (setsid sh -c 'echo $$ >> "$PIDS"; exec sleep 300' &)
    echo $$ >> "$PIDS"; exec sleep 300`,
  'a program without our environment': `
    env -i sleep 300 & echo $! >> "$PIDS"
    echo $$ >> "$PIDS"; exec sleep 300`,
}
/** The processes normally end within half a second, but a machine under load may take longer. */
const WITHIN_MS = 5_000

async function processesIn(file: string, count: number): Promise<readonly number[]> {
  await expect.poll(() => processIdsIn(file).length, { timeout: 20_000 }).toBe(count)
  const pids = processIdsIn(file)
  onTestFinished(() => {
    for (const pid of pids.filter(isRunning)) process.kill(pid, 'SIGKILL')
  })
  expect(pids.every(isRunning)).toBe(true)
  return pids
}

const isRunning = (pid: number) => lookAt(pid) !== 'none'

async function stillRunning(pids: readonly number[]): Promise<readonly number[]> {
  const endMs = performance.now() + WITHIN_MS
  while (pids.some(isRunning) && performance.now() < endMs) await later(5)
  return pids.filter(isRunning)
}

describe.each(Object.entries(STUBBORN))('the processes of a client that consists of %s', (_, script) => {
  const count = script.split('>> "$PIDS"').length - 1

  it('are killed when the client is closed', async () => {
    const PIDS = join(temporaryFolder(), 'pids')
    const client = await commandClients(['sh', '-c', script], { PATH: process.env['PATH'], PIDS })('127.0.0.1:1')
    const pids = await processesIn(PIDS, count)
    void client.close()
    expect(await stillRunning(pids)).toEqual([])
  })

  it.each(['SIGKILL', 'SIGTERM'] as const)(
    'are killed when the process that started the client receives a %s',
    async (signal) => {
      const PIDS = join(temporaryFolder(), 'pids')
      const source = new URL('../../../harness/command-client/command-client.ts', import.meta.url).href
      const starter = `
      import { commandClients } from ${JSON.stringify(source)}
      await commandClients(['sh', '-c', ${JSON.stringify(script)}], process.env)('127.0.0.1:1')
      setInterval(() => {}, 1000)`
      const args = ['--input-type=module-typescript', '-e', starter]
      const child = spawn(process.execPath, args, { env: { PATH: process.env['PATH'], PIDS }, stdio: 'inherit' })
      const pids = await processesIn(PIDS, count)
      child.kill(signal)
      expect(await stillRunning(pids)).toEqual([])
    },
  )
})

it('a client closes in time even if an untraceable child process keeps its output open', async () => {
  const PIDS = join(temporaryFolder(), 'pids')
  const script = `env -i setsid sleep 300 & echo $! >> "$PIDS"; read line`
  const client = await commandClients(['sh', '-c', script], { PATH: process.env['PATH'], PIDS })('127.0.0.1:1')
  await processesIn(PIDS, 1)
  const closed = client.close().then(() => 'closed')
  expect(await Promise.race([closed, later(5_000, 'still open')])).toBe('closed')
})

it('the child processes of a client are killed when the client exits by itself', async () => {
  const PIDS = join(temporaryFolder(), 'pids')
  const script = `sleep 300 & echo $! >> "$PIDS"; (setsid sh -c 'echo $$ >> "$PIDS"; exec sleep 300' &); read line`
  const client = await commandClients(['sh', '-c', script], { PATH: process.env['PATH'], PIDS })('127.0.0.1:1')
  const pids = await processesIn(PIDS, 2)
  const answer = await client.invoke({ f: 'read', value: null }, 10_000)
  expect(answer).toMatchObject({ type: 'info', error: { code: 'CLIENT_DIED' } })
  expect(await stillRunning(pids)).toEqual([])
  await client.close()
})
