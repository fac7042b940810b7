/** Converts the response to a Kafka Fetch request into the value of a poll. */
import type { fetchV12, KafkaRecord } from '@platformatic/kafka'
import type { Json } from '../../harness/core/json.ts'
import type { KeyedRecord } from '../../harness/core/tables.ts'
import { writtenNumber } from '../../harness/core/unreadable.ts'

/** This bit in a batch's attributes marks a control batch, which holds a transaction marker and no client records. */
const CONTROL = 0x20
const TRANSACTIONAL = 0x10
/** The key of a control record is a version and a type, of two bytes each. This is the type of an abort marker. */
const ABORT = 0

type Answer = Pick<fetchV12.FetchResponsePartition, 'records'> &
  Partial<Pick<fetchV12.FetchResponsePartition, 'abortedTransactions'>>

export type Polled<Value = Json> = {
  readonly from: number
  /** The offset at which the next poll continues. */
  readonly next: number
  /** The records as [offset, value], in the order of the response. */
  readonly records: readonly (readonly [number, Value])[]
}

export const polled = (from: number, answer: Answer): Polled =>
  recordsFrom(from, answer, ({ value }) => writtenNumber(value))

/**
 * Extracts the records from offset `from` on. Kafka returns whole batches, so the first batch may hold earlier records,
 * which are skipped.
 *
 * With read_committed the broker sends aborted records too, and lists where each aborted transaction begins, in no
 * particular order. A producer's records are left out from there up to its next abort marker.
 */
export function recordsFrom<Value>(from: number, answer: Answer, read: (record: KafkaRecord) => Value): Polled<Value> {
  const { records, abortedTransactions } = answer
  const found: [number, Value][] = []
  const ahead = (abortedTransactions ?? []).toSorted((a, b) => Number(b.firstOffset - a.firstOffset))
  const aborting = new Set<bigint>()
  let next = from
  for (const batch of records ?? []) {
    const first = Number(batch.firstOffset)
    next = Math.max(next, first + batch.lastOffsetDelta + 1)
    for (let begun = ahead.at(-1); begun !== undefined && begun.firstOffset < next; begun = ahead.at(-1)) {
      aborting.add(begun.producerId)
      ahead.pop()
    }
    if ((batch.attributes & CONTROL) !== 0) {
      if (batch.records[0]?.key?.readInt16BE(2) === ABORT) aborting.delete(batch.producerId)
      continue
    }
    if ((batch.attributes & TRANSACTIONAL) !== 0 && aborting.has(batch.producerId)) continue
    for (const record of batch.records) {
      if (first + record.offsetDelta >= from) found.push([first + record.offsetDelta, read(record)])
    }
  }
  return { from, next, records: found }
}

/** A workload sends a value alone, or with a key. */
export type Payload = number | KeyedRecord

/** `usualKey` is the key of a payload that has none. */
export function textsOf(
  payload: Payload,
  usualKey?: string,
): { readonly key: string | null; readonly value: string | null } {
  if (typeof payload === 'number') return { key: usualKey ?? null, value: String(payload) }
  const [key, value] = payload
  return { key: String(key), value: value === null ? null : String(value) }
}

/** @platformatic/kafka sends a missing key or value as null. */
export function bytesOf(payload: Payload, usualKey?: string): { readonly key?: Buffer; readonly value?: Buffer } {
  const { key, value } = textsOf(payload, usualKey)
  return { ...(key !== null && { key: Buffer.from(key) }), ...(value !== null && { value: Buffer.from(value) }) }
}
