/** The kinds of step that the gate runs. Each reports its results and its time to the scoreboard. */
import { join } from 'node:path'
import { MAX_WORKERS } from '../../test/support/vitest-settings.ts'
import type { ProgramOptions, Programs } from './programs.ts'
import { MESSAGE_LINE, type Message } from './reporter.ts'
import { NO_TESTS, ONE_FAILURE, type Scoreboard } from './scoreboard.ts'

export type TestFile = { readonly name: string; readonly project: string }

export const VITEST = 'node_modules/vitest/vitest.mjs'
/** Unless the variable CI is set, vitest would let a forgotten `it.only` skip the other tests of its file. */
const FLAGS = ['--allowOnly=false', '--reporter=minimal', `--reporter=${join(import.meta.dirname, 'reporter.ts')}`]

export class Steps {
  readonly #programs: Programs
  readonly #board: Scoreboard

  constructor(programs: Programs, board: Scoreboard) {
    this.#programs = programs
    this.#board = board
  }

  /** Runs a script of package.json. It counts as one failure if it fails, and as no test otherwise. */
  async script(name: string): Promise<void> {
    const isOk = await this.#timed(name, 'npm', ['run', '--silent', name])
    if (isOk !== undefined) this.#board.count(name, isOk ? NO_TESTS : ONE_FAILURE)
  }

  /** Runs `npm test` as the README says, and returns the names of the files that have got a result. */
  async npmTest(): Promise<ReadonlySet<string>> {
    const title = 'npm test'
    const finished = new Set<string>()
    const onLine = (line: string): void => {
      const [text = '', json] = line.split(MESSAGE_LINE)
      if (json === undefined || text !== '') console.log(text)
      if (this.#programs.isInterrupted || json === undefined) return
      const message: Message = JSON.parse(json)
      if (message.type === 'file') finished.add(message.name)
      this.#take(message, title)
    }
    const isOk = await this.#timed(title, 'npm', ['test', '--', ...FLAGS], { onLine })
    if (isOk === false) this.#doubtUnlessExplained(title, [...finished], false)
    return finished
  }

  async installTools(): Promise<void> {
    const name = 'installing compose and a browser'
    const isOk = await this.#timed(name, process.execPath, ['scripts/prepare.js', '--tools'])
    if (isOk === false) this.#board.count(name, ONE_FAILURE)
  }

  /** Builds the named images, or without names the default one of each system. An image's time includes its missing bases. */
  async buildImages(title: string, names: readonly string[]): Promise<void> {
    let sinceMs = performance.now()
    const onLine = (tag: string): void => {
      this.#board.image(tag, performance.now() - sinceMs)
      sinceMs = performance.now()
    }
    const args = ['harness/cli/ordeal.js', 'images', 'build', ...names, '--get-images', 'build']
    const isOk = await this.#timed(title, process.execPath, args, { onLine })
    // On other machines, the tests that lack an image are skipped or fail by themselves.
    if (isOk === false && process.env['ORDEAL_CONTAINERS'] === 'required') this.#board.count(title, ONE_FAILURE)
  }

  /** Runs the files in one vitest. A file that ends without a result has failed. */
  async tests(title: string, files: readonly TestFile[], options: ProgramOptions = {}): Promise<void> {
    if (files.length === 0) return
    const names = files.map(({ name }) => name)
    const projects = [...new Set(files.map(({ project }) => `--project=${project}`))]
    const unfinished = new Set(names)
    const onMessage = (message: Message): void => {
      // The signal also reaches the tests' own child processes, so what fails after it proves nothing.
      if (this.#programs.isInterrupted) return
      if (message.type === 'file') unfinished.delete(message.name)
      this.#take(message, title)
    }
    // All workers in the background share one small part of the processor, so each further one would only slow the others.
    const workers = options.isBackground ? [`--maxWorkers=${MAX_WORKERS - 1}`] : []
    const args = [VITEST, 'run', ...FLAGS, ...workers, ...projects, ...names]
    const isOk = await this.#timed(title, process.execPath, args, { ...options, onMessage })
    if (isOk === undefined) return
    for (const name of unfinished) this.#board.count(name, ONE_FAILURE)
    if (!isOk) this.#doubtUnlessExplained(title, names, unfinished.size > 0)
  }

  /** If no file explains why vitest failed, any of them may be the cause, so none may count as passed. */
  #doubtUnlessExplained(title: string, names: readonly string[], hasOneDied: boolean): void {
    const { failures } = this.#board
    const isExplained = failures.includes(title) ? hasOneDied : names.some((name) => failures.includes(name))
    if (!isExplained) this.#board.doubt(title, names)
  }

  #take(message: Message, title: string): void {
    if (message.type === 'file') this.#board.file(message)
    else if (message.type === 'image') this.#board.image(message.name, message.timeMs)
    else if (message.type === 'error') this.#board.count(message.name ?? title, ONE_FAILURE)
    else this.#board.skipped(message.text)
  }

  /** Resolves with whether the program succeeded, or with undefined if the gate was interrupted. */
  async #timed(
    title: string,
    command: string,
    args: readonly string[],
    options: ProgramOptions = {},
  ): Promise<boolean | undefined> {
    const startMs = performance.now()
    const isOk = await this.#programs.run(command, args, options)
    if (this.#programs.isInterrupted) return undefined
    this.#board.step(title, performance.now() - startMs)
    return isOk
  }
}
