import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { packageFile } from '../../../../harness/core/entry-points.ts'
import { haveEnded, treeOf } from '../../../../harness/runtime/host/process-tree.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { LINUX, needs } from '../../../support/prerequisites.ts'
import { eventually, hangingTree, pidIn } from './hanging-tree.ts'

/** Runs a module in a process that stands for ordeal. `next` waits for its next line. */
function ordealWith(source) {
  const imports = `import { runCommand } from '${packageFile('harness/runtime/host/command.ts')}'
    import { keep } from '${packageFile('harness/runtime/host/watchdog.ts')}'`
  const program = `${imports}\n${source}\nprocess.stdin.resume()`
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], { detached: true })
  onTestFinished(() => void child.kill('SIGKILL'))
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return { child, next: () => lines.next() }
}

const childrenOf = ({ pid }) => treeOf(pid).flatMap((each) => (each.parent === pid ? each.pid : []))

describe('the watchdog', { ...needs(LINUX), timeout: 30_000 }, () => {
  it('ends the tree of a running command when ordeal is killed, and spares what a finished command left running', async () => {
    const folder = temporaryFolder()
    const tree = hangingTree()
    const { child, next } = ordealWith(`
      await runCommand(['sh', '-c', 'sleep 100 & echo $! > server'], ${JSON.stringify({ folder, log: join(folder, 'log') })})
      runCommand(['sh', '-c', ${JSON.stringify(`echo started; ${tree.script}`)}], { onLine: console.log })`)
    await next()
    const server = await pidIn(join(folder, 'server'))
    const hanging = await tree.pids()
    const watchdogAndCommand = childrenOf(child)
    expect(watchdogAndCommand).toHaveLength(2)
    child.kill('SIGKILL')
    await eventually(() => haveEnded([...hanging, ...watchdogAndCommand]))
    expect(haveEnded([server])).toBe(false)
  })

  it('spares what a command left running even if ordeal is killed before it has noticed the exit', async () => {
    const folder = temporaryFolder()
    const script = 'sleep 100 & echo $! > server; echo $$ > shell; echo started; until [ -e go ]; do sleep 0.01; done'
    const { child, next } = ordealWith(`
      const onLine = () => {
        console.log('started')
        process.getBuiltinModule('fs').writeFileSync('${folder}/go', '')
        process.kill(process.pid, 'SIGSTOP')
      }
      runCommand(['sh', '-c', '${script}'], { folder: '${folder}', onLine })`)
    await next()
    const server = await pidIn(join(folder, 'server'))
    const shell = await pidIn(join(folder, 'shell'))
    await eventually(() => haveEnded([shell]))
    const watchdogs = childrenOf(child)
    expect(watchdogs).toHaveLength(1)
    child.kill('SIGKILL')
    await eventually(() => haveEnded(watchdogs))
    expect(haveEnded([server])).toBe(false)
  })

  it('is replaced if it was killed, and the new one knows all that is still kept', async () => {
    const [kept, released] = [temporaryFolder(), temporaryFolder()]
    const { child, next } = ordealWith(`
      keep({ folder: '${kept}' })
      keep({ folder: '${released}' })()
      console.log('kept')
      process.stdin.on('data', () => setImmediate(() => console.log(keep({}) && 'kept again')))`)
    await next()
    const [first] = childrenOf(child)
    process.kill(first, 'SIGKILL')
    await eventually(() => !existsSync(`/proc/${first}`))
    child.stdin.write('again')
    await next()
    const watchdogs = childrenOf(child)
    child.kill('SIGKILL')
    await eventually(() => haveEnded(watchdogs))
    expect([kept, released].map((folder) => existsSync(folder))).toEqual([false, true])
  })
})
