/** Runs the `ordeal` command as a user would. */
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { rounded } from '../../bench/numbers.ts'
import { withoutOverridden } from '../../support/overriding.ts'

export const ROOT = join(import.meta.dirname, '../../..')
export const SHIM = join(ROOT, 'harness', 'cli', 'ordeal.js')

export function currentCommit() {
  return execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: ROOT, encoding: 'utf8' }).trim()
}

/**
 * Runs ordeal in the folder `out`, with `args` split at spaces. Returns the exit code, the duration, and as `record` the
 * JSON that the command printed, if any.
 */
export function ordeal(args, out, environment = {}) {
  const started = performance.now()
  const { status, stdout, stderr } = spawnSync(process.execPath, [SHIM, ...withoutOverridden(args.split(' '))], {
    cwd: out,
    encoding: 'utf8',
    env: { ...process.env, ...environment },
    maxBuffer: 1 << 28,
  })
  const record = /^[{[]/.test(stdout) ? JSON.parse(stdout) : undefined
  return { status, stderr, record, seconds: rounded((performance.now() - started) / 1000, 1) }
}
