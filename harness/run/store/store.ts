/**
 * The store writes each run into its own folder, `ROOT/SCENARIO/TIME-SEED/`, while the run is in progress.
 *
 * Ops are collected in batches of 64 KB. A batch is written when it is full and whenever the driver calls `flush`. Each
 * write ends with a whole line, so after a SIGKILL the file holds every op up to the last flush. A full disk or a crash
 * of the machine can cut the last line, which readers report as torn. The store never calls fsync, because a power cut
 * of this machine loses only a test run.
 */
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { onNewSecret } from '../../core/hide-secrets.ts'
import { beginsAppendix } from '../../core/history/before-closing.ts'
import { encodeOp } from '../../core/history/history-file.ts'
import type { Op } from '../../core/history/op.ts'
import type { Json } from '../../core/json.ts'
import type { Scenario } from '../../core/scenario.ts'
import { BESIDE_RUNS, LATEST_LINK, refuseForeignFiles } from './own-files.ts'
import { storeError } from './store-error.ts'

export const HISTORY_FILE = 'history.jsonl'
/** The epilogue continues the history in this file, so that history.jsonl ends with the final reads, as other checkers expect. */
export const CLOSING_FILE = 'closing.jsonl'
export const SCENARIO_FILE = 'scenario.json'
/** An attempt of a directed scenario has this file in place of scenario.json. */
export const SCRIPT_FILE = 'script.json'
/** The file that defines one randomly generated simulator test. The scenario.json beside it is only a description. */
export const CASE_FILE = 'case.json'
export const SCHEDULE_FILE = 'schedule.json'
export const PLAN_FILE = 'plan.yaml'
export const SHRUNK_FILE = 'shrunk.yaml'
export const RECORD_FILE = 'record.json'

/** A batch of ops is written once it has this many characters. */
const BATCH_LENGTH = 65_536

/**
 * This function writes some of the bytes and returns their number, as node:fs.writeSync does. Tests pass one that
 * fails.
 */
export type WriteBytes = (file: number, bytes: Uint8Array) => number

export class RunStore {
  /** The run's folder. */
  readonly directory: string
  /** The size of the history so far. */
  historyBytes = 0
  #file: number
  readonly #write: WriteBytes
  #batch = ''
  #failure: Error | undefined
  #closed = false
  readonly #listening: (() => void)[] = []
  #isInAppendix = false

  private constructor(directory: string, file: number, write: WriteBytes) {
    this.directory = directory
    this.#file = file
    this.#write = write
  }

  /**
   * Creates the folder with scenario.json and an empty history, and points `ROOT/latest` and `ROOT/SCENARIO/latest` at
   * it. Two runs with the same seed in the same second get separate folders. All methods throw EnvironmentError
   * STORE_FULL or STORE_UNWRITABLE if a write fails, and leave earlier files in place.
   */
  static create(root: string, scenario: Scenario, startedAt: Date, write: WriteBytes = writeSync): RunStore {
    const store = RunStore.createNamed(root, scenario.name, String(scenario.seed), startedAt, write)
    store.writeJson(SCENARIO_FILE, scenario as Json)
    return store
  }

  /**
   * Creates `ROOT/NAME/TIME-SUFFIX/` with an empty history and no scenario.json, as an attempt of a directed scenario
   * needs. Throws UsageError FOREIGN_FILES if the links or the index of runs would replace a file of the user.
   */
  static createNamed(
    root: string,
    name: string,
    suffix: string,
    startedAt: Date,
    write: WriteBytes = writeSync,
  ): RunStore {
    const parent = join(root, folderName(name))
    refuseForeignFiles(root, BESIDE_RUNS)
    refuseForeignFiles(parent, LATEST_LINK)
    const directory = guarded(parent, () => {
      makeFolders(parent)
      return makeNew(join(parent, `${folderTime(startedAt)}-${folderName(suffix)}`))
    })
    const path = join(directory, HISTORY_FILE)
    const file = guarded(path, () => openSync(path, 'wx'))
    pointLatest(join(root, 'latest'), directory)
    pointLatest(join(parent, 'latest'), directory)
    return new RunStore(directory, file, write)
  }

  /** Adds one op to the history. The op reaches the file when its batch is written. */
  append(op: Op): void {
    if (!this.#isInAppendix && beginsAppendix(op)) this.#continueIn(this.path(CLOSING_FILE))
    const line = encodeOp(op)
    this.historyBytes += line.length
    this.#batch += line
    if (this.#batch.length >= BATCH_LENGTH) this.flush()
  }

  #continueIn(path: string): void {
    this.#isInAppendix = true
    this.flush()
    const finished = this.#file
    this.#file = guarded(path, () => openSync(path, 'wx'))
    closeSync(finished)
  }

  /**
   * Writes all buffered ops to the file, and is cheap if there are none. The driver calls it every 100 ms and at the
   * end.
   */
  flush(): void {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#batch === '') return
    const bytes = Buffer.from(this.#batch)
    this.#batch = ''
    try {
      for (let done = 0; done < bytes.length; ) done += this.#write(this.#file, bytes.subarray(done))
    } catch (error) {
      this.#failure = storeError(this.path(HISTORY_FILE), error)
      throw this.#failure
    }
  }

  /** Writes a file of the run atomically, as indented JSON. */
  writeJson(name: string, value: Json): void {
    this.writeText(name, `${JSON.stringify(value, null, 2)}\n`)
  }

  /** Writes a file of the run atomically. `name` may include subfolders. */
  writeText(name: string, text: string): void {
    const path = this.path(name)
    const unfinished = `${path}.unfinished`
    guarded(path, () => {
      makeFolders(dirname(path))
      try {
        writeFileSync(unfinished, text)
        renameSync(unfinished, path)
      } catch (error) {
        rmSync(unfinished, { force: true })
        throw error
      }
    })
  }

  /** Calls `write` now, and again whenever a further secret becomes known before the store is closed. Returns its first result. */
  writeAtEachSecret<Result>(write: () => Result): Result {
    const result = write()
    this.#listening.push(onNewSecret(() => existsSync(this.directory) && write()))
    return result
  }

  /** Returns the path of a file in the run's folder. */
  path(name: string): string {
    return join(this.directory, name)
  }

  /**
   * Writes the remaining ops and closes the history file. A second call does nothing. After a failed write, it only
   * closes.
   */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    for (const stop of this.#listening) stop()
    try {
      if (this.#failure === undefined) this.flush()
    } finally {
      closeSync(this.#file)
    }
  }
}

/** Turns a scenario's name into a single safe path segment, which cannot clash with the link `latest`. */
function folderName(name: string): string {
  const safe = name.replace(/[^A-Za-z0-9._-]+/g, '-').replace(/^\.+/, '')
  return safe === '' || safe === 'latest' ? `${safe}-` : safe
}

/** Formats a time such as 20260805T141312Z, which sorts chronologically and needs no quoting. */
function folderTime(at: Date): string {
  return `${at.toISOString().slice(0, 19).replace(/[-:]/g, '')}Z`
}

/**
 * Creates the folders one by one. Node 24's recursive mkdir loops forever if a file system such as /proc refuses a name
 * with ENOENT.
 */
function makeFolders(path: string): void {
  if (existsSync(path)) return
  makeFolders(dirname(path))
  try {
    mkdirSync(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
}

/** Creates `path`, or `path`-2, -3 and so on if it exists. mkdir is atomic, so two processes never share a folder. */
function makeNew(path: string): string {
  for (let i = 1; ; i++) {
    const candidate = i === 1 ? path : `${path}-${i}`
    try {
      mkdirSync(candidate)
      return candidate
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
  }
}

/**
 * Replaces the link by renaming, so that `latest` never disappears. Errors are ignored, because a file system without
 * symbolic links must not prevent a run.
 */
function pointLatest(link: string, directory: string): void {
  const fresh = `${link}.${process.pid}`
  const target = relative(dirname(link), directory)
  try {
    rmSync(fresh, { force: true })
    symlinkSync(target, fresh)
    renameSync(fresh, link)
  } catch {
    rmSync(fresh, { force: true })
  }
}

function guarded<Result>(path: string, write: () => Result): Result {
  try {
    return write()
  } catch (error) {
    throw storeError(path, error)
  }
}

export type StoredKind = 'run' | 'attempt' | 'case'

/** Returns what the folder holds, or undefined if it is no stored folder. */
export function storedKind(directory: string): StoredKind | undefined {
  if (existsSync(join(directory, SCRIPT_FILE))) return 'attempt'
  if (existsSync(join(directory, CASE_FILE))) return 'case'
  return isRun(directory) ? 'run' : undefined
}

/** Returns true if the folder has the files of a run. The folder of a campaign's case has them too. */
export function isRun(directory: string): boolean {
  return existsSync(join(directory, SCENARIO_FILE))
}
