/** The calls that transactions and consumer groups need from a client library. Every call rejects with the library's error. */
import type { Json } from '../../harness/core/json.ts'
import type { Payload } from './records.ts'

/** For each topic, the offset of the next record to consume. */
export type Offsets = { readonly [log: string]: number }

export type PollAnswer = {
  /** The records as [offset, value], by log. A log without records is left out. */
  readonly records: { readonly [log: string]: readonly (readonly [number, Json])[] }
  /** The rebalances during the poll, before it returned the records. */
  readonly rebalances: readonly (readonly ['assigned' | 'revoked' | 'lost', readonly string[]])[]
}

export interface Producer {
  /** Begins a transaction. The first call takes a new epoch, which fences earlier producers of the transactional id. */
  begin(): Promise<void>
  /** Resolves with the record's offset. */
  send(log: string, value: Payload): Promise<number>
  sendOffsets?(offsets: Offsets, consumer: Consumer): Promise<void>
  end(how: 'commit' | 'abort'): Promise<void>
  /** Drops the connections without ending the transaction, and never rejects. */
  close(): Promise<void>
}

export interface Consumer {
  /** Assigns topics to the consumer. It keeps its position in a topic that it already had, and reads a new one from the beginning. */
  assign(logs: readonly string[]): Promise<void>
  subscribe?(logs: readonly string[]): Promise<void>
  poll(): Promise<PollAnswer>
  seek(offsets: Offsets): Promise<void>
  commit?(offsets: Offsets): Promise<void>
  /** Drops the connections without committing, and never rejects. */
  close(): Promise<void>
}

export type TransactionOptions = { readonly id: string; readonly timeoutMs: number }

export interface ClientMaker {
  /** Returns an idempotent producer with acks=all, which is transactional if it gets options for that. */
  producer(transactions?: TransactionOptions): Producer
  /** Only a consumer with a group can subscribe. */
  consumer(group?: string): Consumer
}

export type LibraryOptions = {
  /** The address and port of the node that is asked first. */
  readonly target: string
  readonly readCommitted: boolean
  /** The key of every record. By default records have none. */
  readonly recordKey?: string | undefined
}

/** The client library's request timeout. It is short enough for a retry to fit within an operation's usual deadline. */
export const REQUEST_MS = 1_000
/** A poll waits this long for records. */
export const POLL_MS = 50
