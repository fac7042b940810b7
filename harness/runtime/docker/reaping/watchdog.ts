/** Test runners kill their workers without warning, so a process of its own removes the cluster that a worker leaves. */
import { spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { entryPoint } from '../../../core/entry-points.ts'

/** Removes the clusters whose run names begin with `prefix` once this process has ended. The returned function cancels that. */
export function startWatchdog(prefix: string): () => void {
  const entry = fileURLToPath(entryPoint('harness/runtime/docker/reaping/watchdog-main'))
  // It is detached, so that Ctrl-C does not end it along with the test.
  const watchdog = spawn(process.execPath, [entry, prefix], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] })
  watchdog.on('error', () => {}) // Without a watchdog, the next run removes what is left.
  watchdog.unref()
  return () => void watchdog.kill()
}
