/**
 * The contract of Raft log readers. A reader turns a copy of one member's log into events, in the order in which they
 * were written. Anything that the system does not log, such as votes or the member's identity, is missing from the
 * events.
 */
import type { LoggedWrite, RaftLogEvent } from '../core/raft/log.ts'
import type { ClientRequest } from './client.ts'

export type RaftLogReader = {
  /** The folder in the node's container that holds its log. It must lie below one of the data paths. */
  readonly path: string
  /**
   * Reads the log in `directory`, which is a copy of `path`. Yields the records as stored, including overwritten ones,
   * and ends with exactly one `end` or `corruption` event. It never throws because of a file's content, but throws
   * EnvironmentError LOG_UNREADABLE if the directory cannot be read. It must hold only a small part of the log in
   * memory.
   */
  read(directory: string): Iterable<RaftLogEvent>
  /**
   * Returns the write that the log contains for a client's request, or undefined for a request that is not logged, such
   * as a read.
   */
  logged(request: ClientRequest): LoggedWrite | undefined
}
