import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { haveEnded } from '../../../../harness/runtime/host/process-tree.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

/** Waits in real time, also while a test fakes the global timers. */
export async function eventually(holds) {
  for (const endMs = Date.now() + 20_000; !holds(); await sleep(10))
    if (Date.now() > endMs) throw new Error(`this never held: ${holds}`)
}

/** Waits until a process has written its id to this file. The process is killed at the end of the test if it still runs. */
export async function pidIn(file) {
  await eventually(() => existsSync(file) && readFileSync(file, 'utf8').endsWith('\n'))
  const pid = Number(readFileSync(file, 'utf8'))
  onTestFinished(() => void (haveEnded([pid]) || process.kill(pid, 'SIGKILL')))
  return pid
}

/** The script hangs with three descendants: an orphan, one in a session of its own, and one in the foreground. */
export function hangingTree() {
  const folder = temporaryFolder()
  const files = ['orphan', 'session', 'foreground'].map((name) => join(folder, name))
  const [orphan, session, foreground] = files.map((file) => `sh -c 'echo $$ > ${file}; exec sleep 100'`)
  return {
    script: `(${orphan} &); setsid ${session} & ${foreground} && echo done`,
    pids: () => Promise.all(files.map(pidIn)),
  }
}
