/**
 * Checks that a process exits by itself after a run. The test bypasses the command's shim, which calls exit at once and
 * would hide a leaked connection or timer.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'
import { describeWithEngine } from '../engine-gate.ts'

/**
 * This program runs main and, one event-loop turn later, prints its open handles to stderr. That includes handles that
 * do not keep a process alive, but not its standard streams.
 */
const PROGRAM = `
  const { main } = await import(${JSON.stringify(join(ROOT, 'harness/cli/main.ts'))})
  process.exitCode = await main(process.argv.slice(1))
  await new Promise(setImmediate)
  process.report.excludeNetwork = true
  const isOpen = ({ type, fd }) => /tcp|pipe|process|udp/.test(type) && fd > 2
  const open = process.report.getReport().libuv.filter(isOpen)
  process.stderr.write('\\nopen ' + JSON.stringify({ awake: process.getActiveResourcesInfo().filter((name) => name !== 'PipeWrap'), open }) + '\\n')
`

describeWithEngine('a process that has finished a run', () => {
  it('has no open connection and exits by itself', async () => {
    const run = ['run', '--system', 'etcd', '--nodes', '3', '--rate', '100', '--seed', '3', '--out', temporaryFolder()]
    const args = [...run, '--nemesis', 'kill,packet,client-stall,client-reset,wall-jump', '--time', '15s']
    const options = ['--conditions=ordeal-source', '--input-type=module', '-e', PROGRAM, '--', ...args]
    const child = spawn(process.execPath, options, { cwd: ROOT, stdio: ['ignore', 'ignore', 'pipe'] })
    onTestFinished(() => void child.kill('SIGKILL'))
    let output = ''
    child.stderr.on('data', (data) => (output += String(data)))
    const [exitCode, signal] = await once(child, 'close')
    expect([[0, 5].includes(exitCode as number), signal], output).toEqual([true, null])
    expect(JSON.parse(/^open (.*)$/m.exec(output)?.[1] ?? output)).toEqual({ awake: [], open: [] })
  })
})
