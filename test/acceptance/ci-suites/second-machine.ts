/** A second engine whose containers this machine cannot reach; machine/start says how it is separated. Needs root. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ordeal } from '../support/ordeal.ts'

export const JOB_ID = 'acceptance'
export const MACHINE_SCRIPTS = join(import.meta.dirname, 'machine')

const WAIT_MS = 600_000

/** Calls `use` with a machine that has the images of etcd and of the runner. Its logs stay in `out`. */
export async function withSecondMachine(out, use) {
  const built = ordeal('images build etcd runner', out)
  if (built.status !== 0) throw new Error(built.stderr)
  const images = built.stdout.trim().split('\n')
  const folder = mkdtempSync(join(out, 'm'))
  const child = spawn(join(MACHINE_SCRIPTS, 'start'), [folder], { stdio: ['pipe', 'inherit', 'inherit'] })
  const ended = once(child, 'exit')
  const host = `unix://${folder}/docker.sock`
  const [, etcd, runner] = images
  const run = (program, args, input) =>
    execFileSync(program, args, {
      cwd: out,
      encoding: 'utf8',
      input,
      stdio: 'pipe',
      env: { ...process.env, ORDEAL_IMAGE: runner, ORDEAL_JOB_ID: JOB_ID },
    }).trim()
  const docker = (line, input) => run('docker', ['--host', host, ...line.split(' ')], input)
  try {
    await until('the second engine', () => child.exitCode !== null || docker('version'))
    run('sh', ['-c', 'docker save "$@" | docker --host "$0" load', host, ...images])
    return await use({
      folder,
      host,
      etcd,
      runner,
      docker,
      start: (command) => child.stdin.write(`${command}\n`),
      inNetwork: (line, input) => run('nsenter', ['--target', String(child.pid), '--net', ...line.split(' ')], input),
    })
  } finally {
    child.stdin.end()
    await ended
    rmSync(join(folder, 'root', 'var', 'lib'), { recursive: true, force: true })
  }
}

/** Resolves with the first result of `ask` that is truthy. */
export async function until(what, ask) {
  console.error(`waiting for ${what}`)
  let why = ''
  for (const started = performance.now(); performance.now() - started < WAIT_MS; await sleep(1_000)) {
    try {
      const answer = ask()
      if (answer) return answer
    } catch (error) {
      why = error.message
    }
  }
  throw new Error(`waited in vain for ${what} ${why}`)
}
