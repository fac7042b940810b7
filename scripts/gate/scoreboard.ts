/** Prints and stores each result as it arrives, and writes the summary at the end of the gate. */
import { type Tally, tallyLine } from '../../test/support/plain-line-reporter.ts'
import type { FileResult } from './reporter.ts'
import type { Results, State } from './results.ts'

type Timed = { readonly name: string; readonly timeMs: number }

export const NO_TESTS: Tally = { passed: 0, failed: 0, skipped: 0 }
export const ONE_FAILURE: Tally = { ...NO_TESTS, failed: 1 }
const SLOWEST_SHOWN = 20

export class Scoreboard {
  readonly #results: Pick<Results, 'add'>
  readonly #print: (line: string) => void
  readonly #tallies = new Map<string, Tally>()
  readonly #files: Timed[] = []
  readonly #images: Timed[] = []
  readonly #steps: Timed[] = []
  #skippedText = ''

  constructor(results: Pick<Results, 'add'>, print: (line: string) => void) {
    this.#results = results
    this.#print = print
  }

  /** Adds to the counts of a check or a test file. An error outside of its tests may come before or after their counts. */
  count(name: string, more: Tally, withoutFailure: State = 'passed'): State {
    const tally = sum([this.#tallies.get(name) ?? NO_TESTS, more])
    this.#tallies.set(name, tally)
    const state = tally.failed > 0 ? 'failed' : withoutFailure
    this.#results.add(name, state)
    return state
  }

  file({ name, tally, timeMs, lacksPrerequisite }: FileResult): void {
    const state = this.count(name, tally, lacksPrerequisite ? 'skipped' : 'passed')
    this.#files.push({ name, timeMs })
    this.#print(timeLine({ name: state === 'passed' ? name : `${name} (${state})`, timeMs }))
  }

  image(name: string, timeMs: number): void {
    this.#images.push({ name, timeMs })
    this.#print(timeLine({ name: `image ${name}`, timeMs }))
  }

  step(name: string, timeMs: number): void {
    this.#steps.push({ name, timeMs })
    this.#print(timeLine({ name: `step: ${name}`, timeMs }))
  }

  skipped(text: string): void {
    this.#skippedText += text
  }

  /** Fails a step whose cause is unknown, and takes back the stored passes of its files. */
  doubt(title: string, names: readonly string[]): void {
    if (!this.failures.includes(title)) this.count(title, ONE_FAILURE)
    for (const name of names) this.#results.add(name, 'failed')
  }

  get failures(): readonly string[] {
    return [...this.#tallies].filter(([, { failed }]) => failed > 0).map(([name]) => name)
  }

  /** Returns the times, the failures, the notes, and as the last line `N passed, N failed`. */
  summary(notes: readonly string[]): string {
    const slowestFirst = (rows: readonly Timed[]) => rows.toSorted((a, b) => b.timeMs - a.timeMs).map(timeLine)
    return [
      section('Steps, some of which ran beside each other:', this.#steps.map(timeLine)),
      section('Images:', slowestFirst(this.#images)),
      section('The slowest test files, with loading and hooks:', slowestFirst(this.#files).slice(0, SLOWEST_SHOWN)),
      this.#skippedText,
      section(
        'Failed:',
        this.failures.map((name) => `  ${name}`),
      ),
      ...notes.map((note) => `${note}\n`),
      tallyLine(sum([...this.#tallies.values()])),
    ].join('')
  }
}

function sum(tallies: readonly Tally[]): Tally {
  const total = (key: keyof Tally) => tallies.reduce((count, tally) => count + tally[key], 0)
  return { passed: total('passed'), failed: total('failed'), skipped: total('skipped') }
}

function timeLine({ name, timeMs }: Timed): string {
  return `${(timeMs / 1000).toFixed(1).padStart(7)} s  ${name}`
}

function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : `${title}\n${lines.join('\n')}\n\n`
}
