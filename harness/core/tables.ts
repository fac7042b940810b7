/**
 * A compacted log keeps only the last record of each key, so a consumer reads it as a table. These are the values of the operations on such
 * a log. The `key` of an operation names the log.
 */

export const PUT = 'put'
export const PUT_ATOMICALLY = 'put-atomically'
export const READ_TABLE = 'read-table'
/** The client's own node becomes the leader of the log. The answer is false if that node has no replica of it. */
export const TAKE_LEAD = 'take-lead'

/** No value is written twice. The value null is a tombstone, which deletes the key. */
export type KeyedRecord = readonly [key: number, value: number | null]

/** A broker may acknowledge a repeated batch without its offset. */
export type PlacedRecord = readonly [offset: number | null, record: KeyedRecord]

export type TableTransaction = {
  readonly records: readonly KeyedRecord[]
  /** Instead of committing, the client aborts, or drops its producer. */
  readonly ending?: 'abort' | 'abandon'
  /** Afterwards the client takes a new transactional id, so no later marker of this producer can end the transaction. */
  readonly isLast?: true
}

/** What a consumer with read_committed finds if it reads one replica from the beginning, as far as it can. */
export type Table = {
  readonly replica: string
  /** The offset at which the consumer would continue. */
  readonly next: number
  /** The replica's high watermark. It lies beyond `next` while a transaction is open. */
  readonly end: number
  /** The number of records that the consumer got, with the tombstones and the records that later ones replaced. */
  readonly records: number
  /** The keys that have a value, in ascending order. */
  readonly rows: readonly TableRow[]
}

/** If a record's bytes are corrupt, its key or its value is the number UNREADABLE. */
export type TableRow = readonly [key: number, value: number, offset: number]

/** A replica that holds consumers at one offset for this long, after all transactions have ended, is stuck. */
export const STUCK_NS = 30e9
