/**
 * Steps that look into the nodes' log files while a script runs. A script waits for what the files show instead of for a
 * time, and its checks later cite the log copy that ended the wait.
 */
import { entryWith, whyUnreadable } from '../../checkers/raft/facts/copy-facts.ts'
import { NotReached } from '../../harness/contracts/script.ts'
import { now, type Step, sleep } from '../../harness/contracts/script-steps.ts'
import type { MemberLog } from '../../harness/core/raft/evidence.ts'
import type { LogEntry, LoggedWrite } from '../../harness/core/raft/log.ts'

const PAUSE_MS = 100

/** Copies the log files of these nodes under `name`, and returns one of their logs. The nodes may be running or dead. */
export function* copyLogs(name: string, log: string, nodes: readonly string[]): Step<readonly MemberLog[]> {
  const { logs } = yield { do: 'copy-logs', name, log, nodes }
  if (logs === undefined) throw new NotReached('the log files of these nodes cannot be copied')
  return logs
}

/**
 * Copies the logs again and again until `find` returns something other than undefined or false, and returns that.
 * Throws NotReached after the deadline, with `what` as the thing that was awaited.
 */
export function* awaitInLogs<Found>(
  name: string,
  log: string,
  nodes: readonly string[],
  what: string,
  find: (logs: readonly MemberLog[]) => Found | undefined | false,
  deadlineMs: number,
): Step<Found> {
  const endNs = (yield* now()) + deadlineMs * 1e6
  for (;;) {
    const logs = yield* copyLogs(name, log, nodes)
    // A file that changes while it is copied may be unreadable once.
    const [problem] = logs.flatMap((each) => whyUnreadable(each) ?? [])
    const found = problem === undefined ? find(logs) : undefined
    if (found !== undefined && found !== false) return found
    if ((yield* now()) >= endNs)
      throw new NotReached(`not within ${deadlineMs} ms: ${what}${problem === undefined ? '' : `; ${problem}`}`)
    yield* sleep(PAUSE_MS)
  }
}

/** Waits until each of the nodes has the write in its log, and returns the entry of the first node. */
export function awaitEntry(
  name: string,
  nodes: readonly string[],
  write: LoggedWrite,
  deadlineMs: number,
): Step<LogEntry> {
  const find = (logs: readonly MemberLog[]) => {
    const entries = logs.map((log) => entryWith(log, write))
    return !entries.includes(undefined) && entries[0]
  }
  return awaitInLogs(name, write.key, nodes, `${write.value} in the log of ${nodes.join(', ')}`, find, deadlineMs)
}
