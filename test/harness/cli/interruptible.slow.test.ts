/**
 * These tests send signals while the event loop is blocked, as it is while histories are checked and reports are
 * written.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { lookAt } from '../../../harness/runtime/host/process-identity.ts'
import { SHIM, temporaryFolder } from '../../support/ordeal-command.ts'

const SOURCE = new URL('../../../harness/cli/terminal/interruptible.ts', import.meta.url).href
const BUSY_MS = 1_500

/** Runs `work` in a child process inside `interruptible`, and sends it SIGTERM once it prints 'busy'. */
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
  let output = ''
  child.stdout.on('data', (text) => {
    if (output === '') child.kill('SIGTERM')
    output += String(text)
  })
  const [exitCode, signal] = await once(child, 'close')
  return { end: exitCode ?? signal, output }
}

it('a signal during synchronous work is handled when the work ends, and the exit code is not 0', async () => {
  expect(await interrupted('busy()')).toEqual({ end: 143, output: 'busy\nover\n' })
})

it('a signal during a check ends the process at once if nothing has to be cleaned up', async () => {
  expect(await interrupted('await killable(busy)')).toEqual({ end: 'SIGTERM', output: 'busy\n' })
})

it.each([
  ['SIGKILL', [null, 'SIGKILL']],
  ['SIGTERM', [143, null]],
] as const)(
  'on an old Node, a %s to the parent also ends the child process that runs the command',
  async (signal, end) => {
    const pretend = `data:text/javascript,Object.defineProperty(process, 'version', { value: 'v20.1.0' })`
    const args = ['run', '--system', 'raft-kv', '--time', '2000s', '--out', temporaryFolder()]
    const child = spawn(process.execPath, ['--import', pretend, SHIM, ...args], {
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
  },
)
