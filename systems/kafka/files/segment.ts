/**
 * Reads the records of a partition from its segment files. A segment is a row of record batches without a header
 * (kafka.apache.org/documentation, "Message Format"; DefaultRecordBatch). A batch has these fields, by their first byte:
 *
 *     0 first offset    8 length of the rest    12 leader epoch    16 magic    17 CRC-32C of all from byte 21 on
 *     21 attributes    43 producer id    51 producer epoch    57 number of records    61 the records
 */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { EnvironmentError, messageOf } from '../../../harness/core/errors.ts'
import type { LogCorruption, LogEnd, LogPlace } from '../../../harness/core/raft/log.ts'
import { crc32c } from '../../crc32c.ts'
import { Cursor } from './cursor.ts'

export type SegmentRecord = {
  readonly type: 'record'
  readonly offset: number
  /** The epoch of the leader that appended the record. */
  readonly epoch: number
  /** The id is -1 for a producer that is neither idempotent nor transactional. */
  readonly producer: { readonly id: number; readonly epoch: number }
  readonly isTransactional: boolean
  /** The type of a record that Kafka wrote for itself, such as 'commit', 'abort' or 'leader-change'. */
  readonly control?: string
  readonly key: Buffer | null
  readonly value: Buffer | null
  /** The position of the record's batch, as DumpLogSegments prints it. */
  readonly place: LogPlace
}

/** Says that the records before `offset` were deleted. */
type Deleted = { readonly type: 'deleted'; readonly offset: number; readonly place: LogPlace }
type Ending = LogEnd | LogCorruption

const HEADER = 61
const BEFORE_LENGTH = 12
const [COMPRESSION, TRANSACTIONAL, CONTROL] = [0x07, 0x10, 0x20]
/** The names of control records, by their number in ControlRecordType. */
const CONTROLS = ['abort', 'commit', 'leader-change', 'snapshot-header', 'snapshot-footer', 'version', 'voters']

/**
 * Yields the records in the partition's `folder` below `directory`, and then one `end` or `corruption`. A partition that
 * the node does not have is empty. Throws EnvironmentError LOG_UNREADABLE if files cannot be read or are compressed.
 */
export function* readPartition(directory: string, folder: string): Generator<SegmentRecord | Deleted | Ending> {
  const names = namesIn(directory).includes(folder) ? namesIn(join(directory, folder)) : []
  const segments = names.filter((name) => /^\d{20}\.log$/.test(name)).sort()
  const start = Number.parseInt(segments[0] ?? '0', 10)
  if (start > 0) yield { type: 'deleted', offset: start, place: { file: `${folder}/${segments[0]}`, offset: 0 } }
  const last = { offset: start - 1, epoch: 0 }
  let ending: Ending = { type: 'end', state: 'clean', place: { file: folder, offset: 0 } }
  for (const name of segments) {
    if (ending.type === 'corruption') break
    ending =
      ending.state === 'torn'
        ? corrupt('a batch is incomplete, and another segment follows', ending.place)
        : yield* readSegment(directory, `${folder}/${name}`, last)
  }
  yield ending
}

/** Throws EnvironmentError LOG_UNREADABLE. */
export function namesIn(directory: string): readonly string[] {
  return reading(directory, () => readdirSync(directory))
}

/** Turns an error of the file system into EnvironmentError LOG_UNREADABLE. */
export function reading<Result>(path: string, read: () => Result): Result {
  try {
    return read()
  } catch (cause) {
    throw new EnvironmentError('LOG_UNREADABLE', `${path} cannot be read: ${messageOf(cause)}`, {
      facts: { path },
      cause,
    })
  }
}

/** `last` holds the offset and epoch of the record before the segment, and is updated as records are read. */
function* readSegment(
  directory: string,
  file: string,
  last: { offset: number; epoch: number },
): Generator<SegmentRecord, Ending> {
  const path = join(directory, file)
  const descriptor = reading(path, () => openSync(path, 'r'))
  const bytesAt = (at: number, length: number) => {
    const bytes = Buffer.alloc(length)
    reading(path, () => readSync(descriptor, bytes, 0, length, at))
    return bytes
  }
  try {
    const { size } = fstatSync(descriptor)
    for (let at = 0; ; ) {
      const place = { file, offset: at }
      if (at + HEADER > size) return { type: 'end', state: at === size ? 'clean' : 'torn', place }
      const length = BEFORE_LENGTH + bytesAt(at + 8, 4).readInt32BE()
      if (length < HEADER) return corrupt(`a batch has the length ${length}`, place)
      if (at + length > size) return { type: 'end', state: 'torn', place }
      const records = recordsOf(bytesAt(at, length), place)
      if (typeof records === 'string') return corrupt(records, place)
      for (const record of records) {
        // The checksum covers neither the offset nor the epoch, so only their order can show damage there.
        if (record.offset <= last.offset || record.epoch < last.epoch)
          return corrupt(`${named(record)} follows ${named(last)}`, place)
        last.offset = record.offset
        last.epoch = record.epoch
        yield record
      }
      at += length
    }
  } finally {
    closeSync(descriptor)
  }
}

/** Returns the records of a batch, or a description of its damage. */
function recordsOf(batch: Buffer, place: LogPlace): readonly SegmentRecord[] | string {
  if (batch[16] !== 2) return `a batch has the magic byte ${batch[16]}`
  if (batch.readUInt32BE(17) !== crc32c(0, batch.subarray(21))) return 'the checksum of a batch is wrong'
  const attributes = batch.readInt16BE(21)
  if ((attributes & COMPRESSION) !== 0)
    throw new EnvironmentError('LOG_UNREADABLE', `${place.file} has a compressed batch at byte ${place.offset}`)
  const first = Number(batch.readBigInt64BE(0))
  const epoch = batch.readInt32BE(12)
  const producer = { id: Number(batch.readBigInt64BE(43)), epoch: batch.readInt16BE(51) }
  const isTransactional = (attributes & TRANSACTIONAL) !== 0
  const rest = new Cursor(batch.subarray(HEADER))
  const records: SegmentRecord[] = []
  try {
    for (let left = batch.readInt32BE(57); left > 0; left--) {
      const fields = new Cursor(rest.take(rest.signed()))
      fields.take(1) // A record's own attributes are unused.
      fields.signed() // Skip the record's timestamp.
      const [offset, key, value] = [first + fields.signed(), fields.field(), fields.field()]
      const control = (attributes & CONTROL) === 0 ? {} : { control: CONTROLS[key?.readInt16BE(2) ?? -1] ?? 'control' }
      records.push({ type: 'record', offset, epoch, producer, isTransactional, ...control, key, value, place })
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    return 'the records of a batch do not fit its length'
  }
  return records
}

function named({ offset, epoch }: Pick<SegmentRecord, 'offset' | 'epoch'>): string {
  return `offset ${offset} of epoch ${epoch}`
}

function corrupt(what: string, place: LogPlace): LogCorruption {
  return { type: 'corruption', what, place }
}
