/** Finds a client's write in the logs by its key and value, which the workloads make unique. */
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import type { LogEntry, LoggedWrite } from '../../../harness/core/raft/log.ts'

export function contentOf({ key, value }: LoggedWrite): string {
  return `${key}\n${value ?? ''}`
}

/**
 * Maps the key and value of a write to its entries on any member, including overwritten ones. Each (term, index)
 * appears once.
 */
export type Contents = ReadonlyMap<string, readonly LogEntry[]>

export function contentsOf(members: readonly MemberLog[]): Contents {
  const contents = new Map<string, LogEntry[]>()
  for (const { events } of members)
    for (const event of events) {
      if (event.type !== 'entry' || event.request === undefined) continue
      for (const write of event.request.writes) {
        const content = contentOf(write)
        const known = contents.get(content)
        if (known === undefined) contents.set(content, [event])
        else if (!known.some(({ term, index }) => term === event.term && index === event.index)) known.push(event)
      }
    }
  return contents
}
