/** Returns true if the log entry contains this client write. */
import type { LogEntry, LoggedWrite } from '../../../harness/core/raft/log.ts'

export function isWrite({ request }: LogEntry, write: LoggedWrite | undefined): boolean {
  if (request === undefined || write === undefined) return false
  return request.writes.some(({ key, value }) => key === write.key && value === write.value)
}
