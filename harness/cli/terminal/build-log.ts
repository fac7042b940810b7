/** All that the builds of one command print, in a file that stays only if one of them fails. */
import { appendFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { undoLater } from '../../runtime/docker/cleanup.ts'
import { keepTemporaryFolder, makeTemporaryFolder } from '../../runtime/docker/temporary-folders.ts'

const FILE = 'build.log'

export class BuildLog {
  readonly #folder: string | undefined
  #isWritten = false
  readonly remove: () => Promise<void>

  private constructor(folder: string | undefined) {
    this.#folder = folder
    this.remove = folder === undefined ? async () => {} : undoLater(() => rm(folder, { recursive: true, force: true }))
  }

  /** A log that cannot be written, on a full disk say, must not stop a build: the error of the build has its last lines. */
  static async open(): Promise<BuildLog> {
    return new BuildLog(await makeTemporaryFolder('log').catch(() => undefined))
  }

  write(line: string): void {
    if (this.#folder === undefined) return
    try {
      appendFileSync(join(this.#folder, FILE), `${line}\n`, { mode: 0o600 })
      this.#isWritten = true
    } catch {
      // see open()
    }
  }

  /** Resolves with the path at which a person can read it for a week; undefined if there is nothing to read. */
  async keep(): Promise<string | undefined> {
    const kept =
      this.#folder !== undefined && this.#isWritten
        ? await keepTemporaryFolder(this.#folder).catch(() => undefined) // see open()
        : undefined
    await this.remove()
    return kept === undefined ? undefined : join(kept, FILE)
  }
}
