/**
 * Stores which checks and test files have passed on which tree. Each tree has a file in .vitest/results/, with one line for
 * each result. Lines are only appended, so an interrupted run keeps what it has finished.
 */
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { readTree, type Tree } from './tree.ts'

/** A file counts as skipped if one of its tests lacked a prerequisite, so it runs again when the machine may have that. */
export type State = 'passed' | 'failed' | 'skipped'

const KEPT_TREES = 20
/** Looking at all files of the tree takes too long to do it for each quick test file. */
const SAVE_AFTER_MS = 5_000

export class Results {
  readonly #folder: string
  readonly #tree: Tree | undefined
  /** This map has the last result that earlier runs stored for each check and test file on this tree. */
  readonly #here = new Map<string, State>()
  /** This map has the same for all trees. */
  readonly #anywhere = new Map<string, State>()
  #unsaved: string[] = []
  #timer: NodeJS.Timeout | undefined
  #whyNotSaved: string | undefined

  constructor(root: string) {
    this.#folder = join(root, '.vitest', 'results')
    this.#tree = readTree(root)
    if (this.#tree === undefined) this.#whyNotSaved = 'No result was stored, because git cannot list the files here.'
    mkdirSync(this.#folder, { recursive: true })
    const oldestFirst = readdirSync(this.#folder)
      .map((name) => join(this.#folder, name))
      .sort((a, b) => statSync(a).mtimeMs - statSync(b).mtimeMs)
    for (const file of oldestFirst) this.#read(file)
    for (const file of oldestFirst.slice(0, -KEPT_TREES)) if (file !== this.#file) rmSync(file)
  }

  get #file(): string {
    return join(this.#folder, this.#tree?.hash ?? '')
  }

  /** If results are not being stored, this sentence says why. */
  get whyNotSaved(): string | undefined {
    return this.#whyNotSaved
  }

  hasPassedHere(name: string): boolean {
    return this.#here.get(name) === 'passed'
  }

  /** A fix changes the tree, so a failure on an earlier tree counts too. */
  hasFailedLast(name: string): boolean {
    return (this.#here.get(name) ?? this.#anywhere.get(name)) === 'failed'
  }

  add(name: string, state: State): void {
    this.#unsaved.push(`${state} ${name}\n`)
    this.#timer ??= setTimeout(() => this.save(), SAVE_AFTER_MS).unref()
  }

  /** Writes the new results. After an edit nobody knows which content a test has seen, so only failures are then written. */
  save(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    if (this.#tree === undefined) return
    if (this.#whyNotSaved === undefined && !this.#tree.isUntouched())
      this.#whyNotSaved = 'A file changed during this run, so what passed after that will run again.'
    const lines = this.#unsaved.filter((line) => this.#whyNotSaved === undefined || line.startsWith('failed '))
    this.#unsaved = []
    // The first line break ends a line that a killed run has left incomplete.
    if (lines.length > 0) appendFileSync(this.#file, `\n${lines.join('')}`)
  }

  #read(file: string): void {
    for (const [, state, name = ''] of readFileSync(file, 'utf8').matchAll(/^(passed|failed|skipped) (.+)$/gm)) {
      this.#anywhere.set(name, state as State)
      if (file === this.#file) this.#here.set(name, state as State)
    }
  }
}
