/**
 * A simulated node's disk, which tracks the durability of file contents and file names separately. A kill keeps
 * everything that was written. A power loss keeps what was synced and a random part of the rest. syncs.ts handles the
 * timing of syncs.
 */

import type { DiskImage, DiskRecord } from '../../contracts/sim-system.ts'
import type { FoundValue } from '../../core/found-value.ts'
import { shortList } from '../../core/short-list.ts'
import { DiskFile } from './disk-file.ts'
import { comesThrough, type PowerLoss } from './power-loss.ts'

/**
 * A change to a directory entry. `file` is undefined if the name was removed, and `inDoubt` is true if the change's
 * sync failed.
 */
type NameChange = { readonly name: string; readonly file: DiskFile | undefined; inDoubt: boolean }

/**
 * What one fsync makes durable: each file's contents up to the length that it had when the fsync began, and optionally
 * the pending creations and removals of files.
 */
export type Cover = {
  readonly files: readonly { readonly file: DiskFile; readonly to: number }[]
  readonly changes: readonly NameChange[]
}

const NO_CHANGES: readonly NameChange[] = []

export class Disk {
  readonly #files = new Map<string, DiskFile>()
  readonly #durableNames = new Map<string, DiskFile>()
  /** The creations and removals of files that are not yet durable, in order. */
  #changes: NameChange[] = []
  #writes = 0
  /** The number of records that each fault has corrupted. */
  readonly #flips = new Map<number, number>()

  append(name: string, records: readonly DiskRecord[]): void {
    let file = this.#files.get(name)
    if (file === undefined) {
      file = new DiskFile()
      this.#files.set(name, file)
      this.#changes.push({ name, file, inDoubt: false })
    }
    file.append(records)
    file.lastWrite = ++this.#writes
  }

  /** Removes a file, or returns false if there is no such file. */
  remove(name: string): boolean {
    const file = this.#files.get(name)
    if (file === undefined) return false
    this.#files.delete(name)
    this.#changes.push({ name, file: undefined, inDoubt: false })
    return true
  }

  /**
   * Returns what a sync of these files would make durable if it began now, or undefined if one of them does not exist.
   */
  cover(names: readonly string[], withNames: boolean): Cover | undefined {
    const files = new Array<{ file: DiskFile; to: number }>(names.length)
    for (let i = 0; i < names.length; i++) {
      const file = this.#files.get(names[i] as string)
      if (file === undefined) return undefined
      files[i] = { file, to: file.end }
    }
    return { files, changes: withNames ? [...this.#changes] : NO_CHANGES }
  }

  /**
   * Makes the file contents and directory changes of a finished fsync durable. If it failed, they are marked so that no
   * later fsync makes them durable.
   */
  synced({ files, changes }: Cover, failed: boolean): void {
    for (const { file, to } of files) file.synced(to, failed)
    if (failed) for (const change of changes) change.inDoubt = true
    else for (const change of changes) if (!change.inDoubt) this.#settle(change)
  }

  /**
   * Returns the values of the records that count as synced for the first time, now that this fsync has reported
   * success. Only observers need this.
   */
  newlySynced({ files, changes }: Cover): readonly unknown[] {
    const values = shortList<unknown>()
    for (const { file, to } of files) file.reportedTo = Math.max(file.reportedTo, to)
    for (const { file, inDoubt } of changes) {
      if (file === undefined || inDoubt) continue
      file.isNameReported = true
      file.takeSynced(values)
    }
    for (const { file } of files) file.takeSynced(values)
    return values
  }

  /** Corrupts the last `count` durable records, beginning with the most recently written file. */
  flip(fault: number, count: number): void {
    let left = count
    const files = [...this.#files.values()].sort((a, b) => b.lastWrite - a.lastWrite)
    for (const file of files) left -= file.flip(left)
    if (left < count) this.#flips.set(fault, count - left)
  }

  /** Describes the corruption that this fault caused, or returns undefined if there is none. */
  flipsOf(fault: number): string | undefined {
    const count = this.#flips.get(fault)
    return count === undefined ? undefined : `${count} records damaged`
  }

  /** Forgets that this fault corrupted records. The corruption itself stays. */
  forgetFlips(fault: number): void {
    this.#flips.delete(fault)
  }

  losePower(loss: PowerLoss): void {
    for (const name of new Set(this.#changes.map((change) => change.name))) this.#loseName(name, loss)
    this.#changes = []
    this.#files.clear()
    for (const [name, file] of this.#durableNames) this.#files.set(name, file)
    for (const file of this.#files.values()) file.losePower(loss)
  }

  copy(): ReadonlyMap<string, DiskFile> {
    return new Map([...this.#files].map(([name, file]) => [name, file.durableCopy()]))
  }

  replaceWith(files: ReadonlyMap<string, DiskFile>): void {
    this.#changes = []
    this.#files.clear()
    this.#durableNames.clear()
    for (const [name, file] of files) this.#files.set(name, file.durableCopy())
    for (const [name, file] of this.#files) this.#durableNames.set(name, file)
  }

  /** Returns a copy of the files as a node would read them now. */
  image(): DiskImage {
    return new Map([...this.#files].map(([name, file]) => [name, [...file.records]]))
  }

  find(values: readonly FoundValue['value'][]): readonly Omit<FoundValue, 'node'>[] {
    return [...this.#files].flatMap(([file, content]) =>
      [...content.offsetsOf(values)].map(([value, offset]) => ({ value, file, offset, encoding: 'record' })),
    )
  }

  /** Makes the creation or removal of a file durable, and discards earlier pending changes to the same file name. */
  #settle(change: NameChange): void {
    const at = this.#changes.indexOf(change)
    if (at < 0) return
    this.#changes = this.#changes.filter(({ name }, i) => i > at || name !== change.name)
    this.#setDurable(change)
  }

  #loseName(name: string, loss: PowerLoss): void {
    const changes = this.#changes.filter((change) => change.name === name)
    if (comesThrough(loss)) this.#setDurable(loss.random.pick(changes))
  }

  #setDurable({ name, file }: NameChange): void {
    if (file === undefined) this.#durableNames.delete(name)
    else this.#durableNames.set(name, file)
  }
}
