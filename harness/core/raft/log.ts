/**
 * Defines the events that a Raft member writes to its log, which is evidence that no client can give. A log has no
 * timestamps, so events are ordered within one log, and across logs only by their terms. Terms and indexes are integers
 * below 2^53.
 */

/** The location of a log record. `offset` is the byte position of the record's frame in the file. */
export type LogPlace = { readonly file: string; readonly offset: number }

/** One key that a request writes, as text in the system's own notation. A null `value` deletes the key. */
export type LoggedWrite = { readonly key: string; readonly value: string | null }

/** Formats a logged write, for example as 'r/k3=17' or 'delete l/m'. */
export function writeText({ key, value }: LoggedWrite): string {
  return value === null ? `delete ${key}` : `${key}=${value}`
}

/**
 * A client's request as it is stored in the log. A `conditional` request takes effect only if its comparison succeeds,
 * so being in the log is not enough.
 */
export type LogRequest = {
  /** The system's name for the kind of request, such as 'put', 'txn' or 'compaction'. */
  readonly kind: string
  readonly writes: readonly LoggedWrite[]
  readonly conditional: boolean
  /**
   * The id of the command, if the system applies it only once however often it is in the log (client sessions, Raft
   * paper section 8).
   */
  readonly once?: string
  /** The id and epoch of the producer that wrote the entry, such as '1000/2', if the system records them. */
  readonly producer?: string
}

/**
 * A Raft log entry. A `no-op` is the empty entry that a new leader appends, and `membership` is a configuration change.
 */
export type LogEntry = {
  readonly type: 'entry'
  readonly term: number
  readonly index: number
  readonly kind: 'command' | 'no-op' | 'membership'
  readonly request?: LogRequest
  readonly place: LogPlace
  /** The log lacks the entries from this index up to this entry, and no snapshot stands for them. */
  readonly skipsFrom?: number
}

/**
 * Raft's persistent state (Figure 2 of the paper). The stored `commit` may lag behind the node's commit index, but is
 * never ahead of it. `vote` is a member's id.
 */
export type HardState = {
  readonly type: 'hard-state'
  readonly term: number
  readonly vote?: string
  readonly commit: number
  readonly place: LogPlace
}

/**
 * Records that the entry (`oldTerm`, `index`) was overwritten, either directly or because an earlier entry was. This
 * event precedes the overwriting entry.
 */
export type Truncation = {
  readonly type: 'truncation'
  readonly index: number
  readonly oldTerm: number
  readonly newTerm: number
  /**
   * The first log index that was overwritten. All later entries were discarded with it. The new entry for this index
   * follows in the log.
   */
  readonly from: number
  readonly oldRequest?: LogRequest
  readonly oldPlace: LogPlace
  readonly place: LogPlace
}

/** Records that a snapshot covers the log up to this index, so earlier entries may be missing. */
export type LogSnapshot = {
  readonly type: 'snapshot'
  readonly index: number
  readonly term: number
  readonly place: LogPlace
}

/** Identifies the member and cluster that wrote the log, with ids as the system prints them. */
export type LogIdentity = {
  readonly type: 'identity'
  readonly member: string
  readonly cluster: string
  readonly place: LogPlace
}

/**
 * The last event of a log that is readable to its end. `torn` means that the last record is incomplete, as after a
 * crash.
 */
export type LogEnd = { readonly type: 'end'; readonly state: 'clean' | 'torn'; readonly place: LogPlace }

/**
 * The last event of a log with damage that no crash explains. It is a finding about the system, not an error of the
 * harness.
 */
export type LogCorruption = { readonly type: 'corruption'; readonly what: string; readonly place: LogPlace }

export type RaftLogEvent = LogEntry | HardState | Truncation | LogSnapshot | LogIdentity | LogEnd | LogCorruption
