/**
 * One file of a simulated disk. It tracks its records, how far they are durable, and what a power loss leaves. The
 * whole file stands for the kernel's page cache, and only the synced part is on the disk.
 *
 *     0        durable        synced        writes since            end
 *     |===========|==doubtful==|-----|-----------|--------|----------|
 *
 * A range is doubtful if its sync failed. No later sync makes it durable.
 */
import type { DiskRecord, StoredRecord } from '../../contracts/sim-system.ts'
import { InternalError } from '../../core/errors.ts'
import type { FoundValue } from '../../core/found-value.ts'
import { valuesHeldBy } from './held-values.ts'
import { type ByteRange, type PowerLoss, unsyncedLosses } from './power-loss.ts'

/** A file with more records than this is taken to grow without bound, which is a bug. */
const RECORDS_MAX = 2_000_000

export class DiskFile {
  /** The disk-wide sequence number of the last write to this file. */
  lastWrite = 0
  /** The byte offset up to which fsyncs have reported success, whether or not the disk was honest. */
  reportedTo = 0
  /** True once an fsync has reported the file's directory entry as durable. */
  isNameReported = false
  /** The number of synced records that `takeSynced` has already returned, which is where its next call continues. */
  #taken = 0
  #records: StoredRecord[] = []
  /** The byte offset at which each record ends. */
  #ends: number[] = []
  /** The byte offset up to which the file has been fsynced, counting failed fsyncs too. */
  #syncedTo = 0
  /** The length of the file after each write since the last sync. */
  #writes: number[] = []
  #doubtful: ByteRange[] = []

  get end(): number {
    const count = this.#ends.length
    return count === 0 ? 0 : (this.#ends[count - 1] as number)
  }

  /** The number of records that lie wholly within the fsynced part of the file, counting failed fsyncs too. */
  get durableRecords(): number {
    let count = this.#ends.length
    while (count > 0 && (this.#ends[count - 1] as number) > this.#syncedTo) count--
    return count
  }

  get records(): readonly StoredRecord[] {
    return this.#records
  }

  /** Returns the offset of the first undamaged record that holds each value, whether it is synced or not. */
  offsetsOf(values: readonly FoundValue['value'][]): ReadonlyMap<FoundValue['value'], number> {
    const offsets = new Map<FoundValue['value'], number>()
    for (const [i, record] of this.#records.entries())
      for (const value of record.whole ? valuesHeldBy(record.value, values) : [])
        if (!offsets.has(value)) offsets.set(value, this.#ends[i - 1] ?? 0)
    return offsets
  }

  /** Appends the records as a single write. */
  append(records: readonly DiskRecord[]): void {
    let { end } = this
    for (const { value, bytes } of records) {
      this.#records.push({ value, whole: true })
      end += bytes
      this.#ends.push(end)
    }
    this.#writes.push(end)
    if (this.#records.length > RECORDS_MAX)
      throw new InternalError('DISK_FULL', `more than ${RECORDS_MAX} records in a file of a simulated disk`)
  }

  /**
   * Completes a sync that began when the file's length was `to`. The covered range becomes durable or, if the sync
   * failed, stays doubtful permanently.
   */
  synced(to: number, failed: boolean): void {
    if (to <= this.#syncedTo) return
    if (failed) this.#doubtful.push({ from: this.#syncedTo, to })
    this.#syncedTo = to
    if (to === this.end) while (this.#writes.length > 0) this.#writes.pop()
    else this.#writes = this.#writes.filter((end) => end > to)
  }

  /** Adds to `values` the records that were reported as synced since the last call. It stops at a damaged record or a failed fsync. */
  takeSynced(values: unknown[]): void {
    if (!this.isNameReported) return
    const to = Math.min(this.reportedTo, this.#doubtful[0]?.from ?? this.reportedTo)
    for (; this.#taken < this.#ends.length && (this.#ends[this.#taken] as number) <= to; this.#taken++) {
      const { value, whole } = this.#records[this.#taken] as StoredRecord
      if (!whole) return
      values.push(value)
    }
  }

  durableCopy(): DiskFile {
    const copy = Object.assign(new DiskFile(), {
      lastWrite: this.lastWrite,
      reportedTo: this.end,
      isNameReported: true,
    })
    copy.#records = [...this.#records]
    copy.#ends = [...this.#ends]
    copy.#syncedTo = this.end
    copy.#taken = this.#taken
    return copy
  }

  /** Corrupts the last `count` durable records, and returns how many it corrupted. */
  flip(count: number): number {
    const durable = this.durableRecords
    const first = Math.max(0, durable - count)
    for (let i = first; i < durable; i++) this.#records[i] = { value: this.#records[i]?.value, whole: false }
    return durable - first
  }

  /** Loses a random part of the data that is not durable. The rest becomes durable. */
  losePower(loss: PowerLoss): void {
    const losses = unsyncedLosses(this.#syncedTo, this.#writes, this.#doubtful, loss)
    if (losses.length > 0) this.#lose(losses, loss)
    this.#syncedTo = this.end
    this.reportedTo = this.end
    this.isNameReported = true
    this.#taken = Math.min(this.#taken, this.#records.length)
    this.#writes = []
    this.#doubtful = []
  }

  /**
   * Marks every record that overlaps one of the lost byte ranges as damaged. The ranges must be sorted and disjoint. If
   * the end of the file is lost, it is either truncated or left as garbage, at random.
   */
  #lose(losses: readonly ByteRange[], { random }: PowerLoss): void {
    const tail = losses.at(-1)
    const length = tail !== undefined && tail.to === this.end ? tail.from : this.end
    const keepsLength = random.integer(0, 1) === 1
    const ends: number[] = []
    const records: StoredRecord[] = []
    let start = 0
    let next = 0
    for (const [i, end] of this.#ends.entries()) {
      while ((losses[next]?.to ?? end) <= start) next++
      if (start >= length && !keepsLength) break
      const record = this.#records[i] as StoredRecord
      const isHit = (losses[next]?.from ?? end) < end
      records.push(isHit ? { value: record.value, whole: false } : record)
      ends.push(keepsLength ? end : Math.min(end, length))
      start = end
    }
    this.#records = records
    this.#ends = ends
  }
}
