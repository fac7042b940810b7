/**
 * Reads the Raft log of each quorum queue from the files of Ra, RabbitMQ's Raft library. Ra never cuts a file: it appends
 * the new entry of an index that it overwrites. So the files show both, until a start moves the WAL into segments.
 */
import { join } from 'node:path'
import type { RaftLogReader } from '../../../harness/contracts/raft-log-reader.ts'
import { EnvironmentError, messageOf } from '../../../harness/core/errors.ts'
import type { LogCorruption, LogEnd, LogEntry, LogSnapshot, RaftLogEvent } from '../../../harness/core/raft/log.ts'
import { FileWindow } from '../../etcd/wal/file-window.ts'
import { quorumFolder } from '../container.ts'
import { PROBE } from '../probe-queue.ts'
import { meaningOf } from './entry.ts'
import { NotATerm } from './erlang-term.ts'
import { COPIED, membersIn, type RaMember } from './members.ts'
import { type RaRecord, segmentRecords, walRecords } from './records.ts'

/**
 * One member's log may have this many events, about 150 MB. The limit on all logs of a run comes too late for this reader,
 * which holds a whole log before it returns any of it.
 */
const EVENTS_MAX = 500_000

export const raLog: RaftLogReader = {
  path: quorumFolder,
  copies: (file) => COPIED.test(file),
  logs: (directory) =>
    readable(directory, () => membersIn(directory))
      .flatMap(({ queue }) => (queue.startsWith(PROBE) ? [] : [queue]))
      .sort(),
  read: (directory, queue) => readable(directory, () => queueEvents(directory, queue, EVENTS_MAX)),
  // A message published through an exchange is not looked up in the logs, because the request does not name its queues.
  logged: ({ f, key, value }) =>
    f === 'publish' && key !== undefined ? { key, value: JSON.stringify(value) } : undefined,
}

function readable<Result>(directory: string, read: () => Result): Result {
  try {
    return read()
  } catch (cause) {
    if (!(cause instanceof Error && 'syscall' in cause)) throw cause
    throw new EnvironmentError('LOG_UNREADABLE', `${directory} cannot be read: ${messageOf(cause)}`, { cause })
  }
}

/** The events are collected and not yielded, because a later record may show that the earlier ones must be dropped. */
export function queueEvents(directory: string, queue: string | undefined, eventsMax: number): readonly RaftLogEvent[] {
  const member = membersIn(directory).find((each) => each.queue === queue)
  let end: LogEnd | LogCorruption = { type: 'end', state: 'clean', place: { file: 'names.dets', offset: 0 } }
  if (member === undefined) return [end]
  const { identity, files, snapshot, state } = member
  const log = new QueueLog(eventsMax)
  for (const file of files) {
    end = readFile(directory, file, member, log)
    if (end.type === 'corruption') break
  }
  if (end.type === 'corruption') return [...(identity ? [identity] : []), ...log.events, end]
  if (snapshot !== undefined) log.finishWith(snapshot)
  return [...(identity ? [identity] : []), ...log.events, ...(state ? [state] : []), end]
}

function readFile(directory: string, file: string, { uid, queue }: RaMember, log: QueueLog): LogEnd | LogCorruption {
  const window = new FileWindow(join(directory, file))
  try {
    const records = file.endsWith('.wal') ? walRecords(window, file, uid) : segmentRecords(window, file)
    for (;;) {
      const next = records.next()
      if (next.done === true) return next.value
      // Each log begins with a placeholder at index 0.
      if (next.value.index > 0) log.add(entryOf(next.value, queue))
    }
  } finally {
    window.close()
  }
}

/** An entry that has a valid checksum but cannot be decoded is not corruption, so the error is LOG_UNREADABLE. */
function entryOf({ index, term, data, place }: RaRecord, queue: string): LogEntry {
  try {
    const { kind, request } = meaningOf(data, queue)
    // An object literal takes less memory than an object that is built with a spread.
    return request ? { type: 'entry', term, index, kind, request, place } : { type: 'entry', term, index, kind, place }
  } catch (cause) {
    if (!(cause instanceof NotATerm)) throw cause
    const message = `ordeal does not understand the entry at ${place.file}:${place.offset}: ${cause.message}`
    throw new EnvironmentError('LOG_UNREADABLE', message, { cause })
  }
}

/**
 * Turns a member's entries into events. A member that receives a snapshot gives up its log, but its WAL keeps the old
 * entries. Some of them may never have been committed, so they must not appear as the beginning of the new log.
 */
class QueueLog {
  events: RaftLogEvent[] = []
  /** The member's entries since the last gap. The first has the index `#first`. */
  #entries: LogEntry[] = []
  #first = 1
  readonly #eventsMax: number

  constructor(eventsMax: number) {
    this.#eventsMax = eventsMax
  }

  /** Throws LOG_UNREADABLE if the log gets too many events. */
  add(entry: LogEntry): void {
    const { index, term, kind, place } = entry
    // A node that is killed between writing its segments and deleting its WAL has entries in both.
    if (this.#at(index)?.term === term) return
    const before = this.#at(index - 1)
    // Every term begins with a no-op. If the term changes at another kind of entry, a snapshot must have replaced the log.
    const continues = before === undefined ? index === this.#first : before.term === term || kind === 'no-op'
    if (!continues) this.#restart({ type: 'snapshot', index: index - 1, term: 0, place })
    for (const old of this.#entries.splice(index - this.#first))
      this.events.push({
        type: 'truncation',
        index: old.index,
        oldTerm: old.term,
        newTerm: term,
        from: index,
        ...(old.request && { oldRequest: old.request }),
        oldPlace: old.place,
        place,
      })
    this.#entries.push(entry)
    this.events.push(entry)
    if (this.events.length > this.#eventsMax)
      throw new EnvironmentError('LOG_UNREADABLE', `the queue's log has more than ${this.#eventsMax} events`)
  }

  /** If the log's entries do not lead up to the snapshot, the snapshot came from the leader and replaced those entries. */
  finishWith(snapshot: LogSnapshot): void {
    if (snapshot.index >= this.#first && this.#at(snapshot.index)?.term !== snapshot.term) this.#restart(snapshot)
  }

  #restart(snapshot: LogSnapshot): void {
    // Replaying `events` clears the log only at a snapshot beyond its last entry. For an earlier snapshot, clear the old entries here.
    if (snapshot.index < this.#first + this.#entries.length) this.events = []
    if (snapshot.index > 0) this.events.push(snapshot)
    this.#entries = []
    this.#first = snapshot.index + 1
  }

  #at(index: number): LogEntry | undefined {
    return this.#entries[index - this.#first]
  }
}
