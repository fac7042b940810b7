/**
 * Lets `check` and `report` work on a large history in a child process. No program can catch the end of its own heap, and no estimate
 * knows every format and model. So the child tries, and if it runs out of memory, this process explains that.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { EnvironmentError } from '../core/errors.ts'
import { END_SIGNALS, exitCodeAfter } from '../runtime/host/cleanup.ts'
import { heapLimit, heapUsed, largerHeap } from '../runtime/host/heap.ts'
import { packageRoot } from '../runtime/host/package-root.ts'
import { relay } from './terminal/output.ts'

const IS_CHILD = 'ORDEAL_APART'
/** No check is known to need more bytes of heap for each byte of its input. */
const FACTOR_MAX = 64
const GZIP_FACTOR = 30
const OUT_OF_MEMORY = /^<--- Last few GCs|^FATAL ERROR: .*out of memory|^# Fatal .*(?:out of memory|invalid size)/

/**
 * Resolves with the exit code of the command `argv`, or with undefined if the files and folders are so small that the caller should do
 * the work itself. Rejects with EnvironmentError HISTORY_TOO_LARGE.
 */
export async function apartIfLarge(paths: readonly string[], argv: readonly string[]): Promise<number | undefined> {
  const bytes = [...new Set(paths)].reduce((sum, path) => sum + bytesAt(path), 0)
  if (process.env[IS_CHILD] !== undefined || FACTOR_MAX * bytes < heapLimit() - heapUsed()) return undefined
  const child = spawn(process.execPath, [...process.execArgv, join(packageRoot(), 'harness/cli/ordeal.js'), ...argv], {
    env: { ...process.env, [IS_CHILD]: '1' },
    stdio: ['inherit', 'inherit', 'pipe'],
  })
  for (const signal of END_SIGNALS) process.once(signal, () => child.kill(signal))
  let isOutOfMemory = false
  createInterface(child.stderr).on('line', (line) => {
    isOutOfMemory ||= OUT_OF_MEMORY.test(line)
    if (!isOutOfMemory) relay('stderr', `${line}\n`)
  })
  const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals]
  if (!isOutOfMemory && signal !== 'SIGKILL') return code ?? exitCodeAfter(signal)
  const why = isOutOfMemory
    ? `is too large for Node's heap of ${Math.round(heapLimit() / 1e6)} MB`
    : 'was being checked when the process was killed, most likely because this machine ran out of memory'
  throw new EnvironmentError('HISTORY_TOO_LARGE', `the history in ${paths[0]} ${why}`, {
    hint: isOutOfMemory
      ? `If this machine has the memory, put ${largerHeap()} before the command.`
      : 'Check it on a machine with more memory.',
  })
}

/** Counts a file, or the files directly in a folder. The command itself reports what cannot be read. */
function bytesAt(path: string, isInFolder = false): number {
  try {
    const stats = statSync(path)
    if (!stats.isDirectory()) return stats.size * (path.endsWith('.gz') ? GZIP_FACTOR : 1)
    return isInFolder ? 0 : readdirSync(path).reduce((sum, name) => sum + bytesAt(join(path, name), true), 0)
  } catch {
    return 0
  }
}
