/** Reports the log lines, starts and exits of local servers to the triggers of a plan. */
import { statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { setTimeout as later } from 'node:timers/promises'
import type { WatchCluster } from '../../contracts/watch.ts'
import { LogLines, matchesLine } from '../host/log-lines.ts'
import type { LocalServer } from './local-server.ts'

const POLL_MS = 20
const CHUNK_BYTES = 65_536

export function localWatch(
  servers: readonly Pick<LocalServer, 'name' | 'log' | 'listeners'>[],
  stopped: AbortSignal,
): WatchCluster {
  return (watched, notify) => {
    if (watched.on === 'message' || watched.on === 'mark') return false
    for (const { name: node, log, listeners } of servers) {
      if (watched.on === 'log') {
        const onLine = (text: string, agoNs: number) => {
          if (!stopped.aborted && matchesLine(watched.pattern, text)) notify({ node, text, agoNs })
        }
        // If somebody removes the run's folder, the trigger does not fire, which the run reports.
        followFile(log, onLine, stopped).catch(() => {})
      } else
        listeners.push((change, ending) => {
          if (change === watched.on && !stopped.aborted) notify({ node, ...(ending && { ending }) })
        })
    }
    return true
  }
}

/**
 * Reports the lines that are appended from now on, until the signal aborts. Every start of a server appends to
 * the same file. The file has no time for each line, so a line counts as written when the file was last changed.
 */
async function followFile(
  path: string,
  onLine: (text: string, agoNs: number) => void,
  signal: AbortSignal,
): Promise<void> {
  let position = statSync(path).size
  const lines = new LogLines()
  const buffer = Buffer.alloc(CHUNK_BYTES)
  const file = await open(path)
  try {
    while (!signal.aborted) {
      const { size, mtimeMs } = await file.stat()
      if (size < position) position = 0 // A server that opens /dev/stdout anew truncates the file.
      if (size === position) await later(POLL_MS)
      else {
        const { bytesRead } = await file.read(buffer, 0, Math.min(CHUNK_BYTES, size - position), position)
        position += bytesRead
        const agoNs = Math.max(0, Math.round((Date.now() - mtimeMs) * 1e6))
        for (const line of lines.add(buffer.subarray(0, bytesRead))) onLine(line, agoNs)
      }
    }
  } finally {
    await file.close()
  }
}
