/**
 * Implements the write-ahead log. Its files are numbered and each begins with a checkpoint, so nothing is ever appended
 * after a torn record.
 */
import type { DiskImage, SimEffect } from '../../harness/contracts/sim-system.ts'
import type { KeyVersion } from './rules.ts'

/** A record of the write-ahead log. `calls` holds the ids of the calls that must not run again. */
export type CommitRecord = { readonly calls: readonly string[]; readonly versions: readonly KeyVersion[] }

const RECORDS_PER_FILE = 100_000
const BYTES_PER_ITEM = 24

/** Recovers the records up to the first torn one, from the newest file with an intact checkpoint. */
export function recover(disk: DiskImage): CommitRecord {
  const files = [...disk].sort(([a], [b]) => Number(a) - Number(b)).map(([, records]) => records)
  const stored = files.findLast(([checkpoint]) => checkpoint?.whole) ?? []
  const torn = stored.findIndex(({ whole }) => !whole)
  const records = (torn < 0 ? stored : stored.slice(0, torn)).map(({ value }) => value as CommitRecord)
  return { calls: records.flatMap(({ calls }) => calls), versions: records.flatMap(({ versions }) => versions) }
}

export class WriteAheadLog {
  readonly #checkpoint: () => CommitRecord
  /** The effects that wait for each pending sync, oldest first. */
  readonly #waiting: (readonly SimEffect[])[] = []
  #files: readonly string[]
  #records = 0

  constructor(disk: DiskImage, checkpoint: () => CommitRecord) {
    this.#files = [...disk.keys()]
    this.#checkpoint = checkpoint
  }

  /**
   * Appends a record and requests a sync, after which `synced` returns the effect `whenDurable`. The checkpoint must
   * already include the record's changes, because it may be written instead of the record.
   */
  append(record: CommitRecord, whenDurable: SimEffect): readonly SimEffect[] {
    const isFirst = this.#records++ % RECORDS_PER_FILE === 0
    const obsolete = isFirst ? this.#files : []
    const file = String(Math.max(0, ...this.#files.map(Number)) + (isFirst ? 1 : 0))
    const value = isFirst ? this.#checkpoint() : record
    const bytes = (value.calls.length + value.versions.length) * BYTES_PER_ITEM
    this.#files = [file]
    this.#waiting.push([whenDurable, ...obsolete.map((old): SimEffect => ({ type: 'remove', file: old }))])
    return [
      { type: 'append', file, records: [{ value, bytes }] },
      { type: 'sync', files: [file], names: isFirst, ticket: this.#records },
    ]
  }

  synced(): readonly SimEffect[] {
    return this.#waiting.shift() ?? []
  }
}
