/** Signals that come while the event loop stands still, as it does when histories are checked and reports are written. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { lookAt } from '../../../harness/runtime/docker/process-identity.ts'
import { SHIM, temporaryFolder } from '../../support/ordeal-command.ts'

const SOURCE = new URL('../../../harness/cli/terminal/interruptible.ts', import.meta.url).href
const BUSY_MS = 1_500

/** Sends SIGTERM to a program that has `killable` and `interruptible`, when it says 'busy'. */
async function interrupted(work: string) {
  const code = `
    import { interruptible, killable } from ${JSON.stringify(SOURCE)}
    const busy = () => {
      console.log('busy')
      for (const end = performance.now() + ${BUSY_MS}; performance.now() < end; ) {}
      console.log('over')
    }
    await interruptible(async () => { ${work} }, () => 'nothing is left')
    console.log('a verdict')
    process.exit(0)`
  const options = ['--conditions=ordeal-source', '--input-type=module-typescript', '-e', code]
  const child = spawn(process.execPath, options, { stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  let said = ''
  child.stdout.on('data', (text) => {
    if (said === '') child.kill('SIGTERM')
    said += String(text)
  })
  const [exitCode, signal] = await once(child, 'close')
  return { end: exitCode ?? signal, said }
}

it('a signal during work is heard when that is over: the exit code is never 0', async () => {
  expect(await interrupted('busy()')).toEqual({ end: 143, said: 'busy\nover\n' })
})

it('a signal during a check, when nothing is to be removed, ends the process at once', async () => {
  expect(await interrupted('await killable(busy)')).toEqual({ end: 'SIGTERM', said: 'busy\n' })
})

it.each([
  ['SIGKILL', [null, 'SIGKILL']],
  ['SIGTERM', [143, null]],
] as const)('on an old Node, a %s ends the process that was handed over to', async (signal, end) => {
  const pretend = `data:text/javascript,Object.defineProperty(process, 'version', { value: 'v20.1.0' })`
  const words = ['run', '--system', 'raft-kv', '--time', '2000s', '--out', temporaryFolder()]
  const child = spawn(process.execPath, ['--import', pretend, SHIM, ...words], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const ended = once(child, 'exit')
  await once(child.stderr, 'data')
  const worker = Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').trim())
  onTestFinished(() => {
    for (const pid of [child.pid, worker]) if (pid && lookAt(pid) !== 'none') process.kill(pid, 'SIGKILL')
  })
  expect(lookAt(worker)).not.toBe('none')
  child.kill(signal)
  expect(await ended).toEqual(end)
  await expect.poll(() => lookAt(worker), { timeout: 10_000 }).toBe('none')
})
