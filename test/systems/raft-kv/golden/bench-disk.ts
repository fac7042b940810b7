/**
 * Simulates the disk of a node on the test bench. It holds the records of each file and tracks how many of them are
 * durable.
 */
import type { DiskImage, DiskRecord, StoredRecord } from '../../../../harness/contracts/sim-system.ts'

export class BenchDisk {
  #files = new Map<string, StoredRecord[]>()
  /** The number of records in each file that survive a power loss. A file that is not listed here is lost entirely. */
  #durable = new Map<string, number>()

  /** Creates a disk with the given files, all of them durable. */
  constructor(image: DiskImage = new Map()) {
    for (const [file, records] of image) {
      this.#files.set(file, [...records])
      this.#durable.set(file, records.length)
    }
  }

  get image(): DiskImage {
    return this.#files
  }

  append(file: string, records: readonly DiskRecord[]): void {
    const stored = records.map(({ value }) => ({ value, whole: true }))
    this.#files.set(file, [...(this.#files.get(file) ?? []), ...stored])
  }

  remove(file: string): void {
    this.#files.delete(file)
    this.#durable.delete(file)
  }

  sync(files: readonly string[]): void {
    for (const file of files) this.#durable.set(file, this.#files.get(file)?.length ?? 0)
  }

  /**
   * Simulates a power loss. Each file keeps its synced records and the first `more` unsynced ones. A file that was
   * never synced is lost.
   */
  losePower(more: number): void {
    const kept = [...this.#files].flatMap(([file, records]) => {
      const length = this.#durable.get(file)
      return length === undefined ? [] : [[file, records.slice(0, length + more)] as const]
    })
    this.#files = new Map(kept)
  }
}
