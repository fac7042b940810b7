/** Collects the output of a command's image builds in a file, which is kept only if a build fails. */
import { appendFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { undoLater } from '../../runtime/host/cleanup.ts'
import { keepTemporaryFolder, makeTemporaryFolder } from '../../runtime/host/temporary-folders.ts'

const FILE = 'build.log'

export class BuildLog {
  readonly #folder: string | undefined
  #isWritten = false
  readonly remove: () => Promise<void>

  private constructor(folder: string | undefined) {
    this.#folder = folder
    this.remove = folder === undefined ? async () => {} : undoLater(() => rm(folder, { recursive: true, force: true }))
  }

  /**
   * Creates the log in a temporary folder. If that fails, for example on a full disk, the log discards its lines and
   * the build continues. A build's error still includes its last lines.
   */
  static async open(): Promise<BuildLog> {
    return new BuildLog(await makeTemporaryFolder('log').catch(() => undefined))
  }

  write(line: string): void {
    if (this.#folder === undefined) return
    try {
      appendFileSync(join(this.#folder, FILE), `${line}\n`, { mode: 0o600 })
      this.#isWritten = true
    } catch {
      // Ignore the error, because a log that cannot be written must not stop the build.
    }
  }

  /** Keeps the log for a week and resolves with its path, or with undefined if there is no log to read. */
  async keep(): Promise<string | undefined> {
    const kept =
      this.#folder !== undefined && this.#isWritten
        ? await keepTemporaryFolder(this.#folder).catch(() => undefined) // Ignore a failure, so that it does not hide the build's error.
        : undefined
    await this.remove()
    return kept === undefined ? undefined : join(kept, FILE)
  }
}
