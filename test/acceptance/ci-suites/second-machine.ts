/**
 * Provides a second container engine whose containers the host cannot reach. machine/start describes the isolation. It
 * needs root.
 */

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { runnerImage } from '../../../harness/runtime/docker/images/runner-image.ts'
import { etcd as ETCD } from '../../../systems/etcd/system.ts'
import { buildImages } from '../support/records.ts'

export const JOB_ID = 'acceptance'

const WAIT_MS = 600_000

/**
 * Calls `use` with a second machine that has the images of etcd and of the runner. The machine's logs stay in the
 * folder `out`.
 */
export async function withSecondMachine(out, use) {
  buildImages(['etcd', 'runner'], out)
  const images = [LINKS_IMAGE, ETCD.image(ETCD.versions[0]), runnerImage()].map((recipe) => imageTag(recipe))
  const folder = mkdtempSync(join(out, 'm'))
  const child = spawn(join(import.meta.dirname, 'machine/start'), [folder], { stdio: ['pipe', 'inherit', 'inherit'] })
  const ended = once(child, 'exit')
  const host = `unix://${folder}/docker.sock`
  const runner = images.at(-1)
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
    return await use({ folder, host, runner, docker })
  } finally {
    child.stdin.end()
    await ended
    rmSync(join(folder, 'root', 'var', 'lib'), { recursive: true, force: true })
  }
}

/** Polls `ask` every second and resolves with its first truthy result. Throws after ten minutes. */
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
