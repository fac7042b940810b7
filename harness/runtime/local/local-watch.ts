/** Reports the log lines, starts and exits of local servers to the triggers of a plan. */
import { until } from '../../contracts/until.ts'
import type { WatchCluster } from '../../contracts/watch.ts'
import { FollowedFile } from '../host/followed-file.ts'
import { matchesLine } from '../host/log-lines.ts'
import type { LocalServer } from './local-server.ts'

const POLL_MS = 20

export function localWatch(
  servers: readonly Pick<LocalServer, 'name' | 'log' | 'listeners'>[],
  stopped: AbortSignal,
): WatchCluster {
  return (watched, notify) => {
    if (watched.on === 'message' || watched.on === 'mark' || watched.on === 'held-line') return false
    for (const { name: node, log, listeners } of servers) {
      if (watched.on === 'log') {
        const onLine = (text: string, agoNs: number) => {
          if (!stopped.aborted && matchesLine(watched.pattern, text)) notify({ node, text, agoNs })
        }
        // This rejects when the cluster stops. If somebody removes the run's folder, the trigger does not fire, which the run reports.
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
  const file = new FollowedFile(path, 'end')
  const read = () => file.read((line, atMs) => onLine(line, Math.max(0, Math.round((Date.now() - atMs) * 1e6))))
  await until({ withinMs: Infinity, everyMs: POLL_MS, signal }, read).finally(() => file.close())
}
