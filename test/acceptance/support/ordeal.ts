/** Runs the command as a user would, for the cases of all suites. */
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'

export const ROOT = join(import.meta.dirname, '../../..')
/** A file of JSON lines for each suite, and the tables made of them. */
export const RESULTS = join(ROOT, 'docs', 'measured', 'results')
export const SHIM = join(ROOT, 'harness', 'cli', 'ordeal.js')
export const COMMIT = execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: ROOT, encoding: 'utf8' }).trim()

/** Runs ordeal in an own folder for its files; the record it scriptCase, its exit code, and how long it took. */
export function ordeal(args, out, environment = {}) {
  const started = performance.now()
  const { status, stdout, stderr } = spawnSync(process.execPath, [SHIM, ...args.split(' ')], {
    cwd: out,
    encoding: 'utf8',
    env: { ...process.env, ...environment },
    maxBuffer: 1 << 28,
  })
  const record = /^[{[]/.test(stdout) ? JSON.parse(stdout) : undefined
  return { status, stdout, stderr, record, seconds: Number(((performance.now() - started) / 1000).toFixed(1)) }
}
