/** Converts the response to a Kafka Fetch request into the value of a poll. */
import type { fetchV12 } from '@platformatic/kafka'
import type { Json } from '../../harness/core/json.ts'

/** This bit in a batch's attributes marks a control batch, which holds a transaction marker and no client records. */
const CONTROL = 0x20

export type Polled = {
  readonly from: number
  /** The offset at which the next poll continues. */
  readonly next: number
  /** The records as [offset, value], in the order of the response. */
  readonly records: readonly (readonly [number, Json])[]
}

/**
 * Extracts the records from offset `from` on. Kafka returns whole batches, so the first batch may hold earlier records,
 * which are skipped.
 */
export function polled(from: number, { records }: Pick<fetchV12.FetchResponsePartition, 'records'>): Polled {
  const found: [number, Json][] = []
  let next = from
  for (const batch of records ?? []) {
    const first = Number(batch.firstOffset)
    next = Math.max(next, first + batch.lastOffsetDelta + 1)
    if ((batch.attributes & CONTROL) !== 0) continue
    for (const { offsetDelta, value } of batch.records) {
      if (first + offsetDelta >= from) found.push([first + offsetDelta, writtenValue(value)])
    }
  }
  return { from, next, records: found }
}

/**
 * Parses the integer that a client sent. A value that no client can have sent is returned as text, so that the
 * conductor rejects it with an error.
 */
function writtenValue(bytes: Buffer | null): Json {
  const text = bytes === null ? 'null' : bytes.toString()
  const number = Number(text)
  return /^[1-9][0-9]*$/.test(text) && Number.isSafeInteger(number) ? number : text
}
