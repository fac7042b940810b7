/** Finds the crash reports among the lines of a log. It keeps only the lines within a reader's reach, so a log may have any size. */

import { outOfMemory, signal, workerTimeout } from './deaths.ts'
import { elixir, erlang } from './erlang.ts'
import { go, goRace } from './go.ts'
import { jvm, jvmItself } from './jvm.ts'
import { abort, assertion, redisPanic, sanitizer } from './native.ts'
import { node, nodeItself } from './node.ts'
import { python, pythonItself } from './python.ts'
import { anyOf, type CrashReader, type CrashReport, LINES_AFTER, LINES_BEFORE, type Lines } from './report.ts'
import { rust } from './rust.ts'
import { fatalLine, fieldOf, PACKED_REPORT, recoveredPanic, unpacked } from './structured.ts'

/** `stamp` is the container engine's timestamp, or empty. `number` counts from 1. */
export type StampedLine = { readonly stamp: string; readonly text: string; readonly number: number }

/** `first` is the line at which the report begins in the log, and `lines` is its text. */
export type FoundReport = CrashReport & { readonly first: StampedLine; readonly lines: readonly string[] }

const packed: CrashReader = {
  opening: PACKED_REPORT,
  read(lines) {
    const line = lines(0) as string
    const inner = unpacked(line).map((text) => ({ stamp: '', text, number: 0 }))
    const [report] = reportsBy(RUNTIMES, inner)
    if (report === undefined) return undefined
    const reason = report.reason && `${report.reason}: ${fieldOf(line, 'code')}`
    return { ...report, reason, from: 0, to: 0 }
  },
}

const RUNTIMES = setOf(
  [erlang, elixir, jvm, jvmItself, node, nodeItself, python, pythonItself],
  [go, goRace, rust, assertion, sanitizer, abort, redisPanic, outOfMemory],
)
const ALL = setOf([packed], RUNTIMES.readers, [workerTimeout, fatalLine, recoveredPanic, signal])

/** `openings` spares most lines the tests of the single readers. */
type Readers = { readonly readers: readonly CrashReader[]; readonly openings: RegExp }

function setOf(...groups: readonly (readonly CrashReader[])[]): Readers {
  const readers = groups.flat()
  return { readers, openings: anyOf(...readers.map(({ opening }) => opening)) }
}

/** At most this many summaries wait for their full reports. */
const WAITING_MAX = 200

/** A summary counts only if no full report of the same error follows it. */
export function* readReports(log: Iterable<StampedLine>): Generator<FoundReport> {
  const waiting: FoundReport[] = []
  for (const report of withWorkerTimeouts(withStacksOfStarts(reportsBy(ALL, log)))) {
    const summary = report.form === 'full' ? waiting.findIndex(({ error }) => error === report.error) : -1
    if (summary !== -1) waiting.splice(summary, 1)
    if (report.form === 'summary') waiting.push(report)
    else yield report
    if (waiting.length > WAITING_MAX) yield waiting.shift() as FoundReport
  }
  yield* waiting
}

/** OTP reports every failed start of an application with this one frame, which would give them all one name. */
const APPLICATION_MASTER = 'application_master:init'

/** The stack that an application has logged is no crash of its own. It only says where the error of OTP's next report came from. */
function* withStacksOfStarts(reports: Iterable<FoundReport>): Generator<FoundReport> {
  let start: FoundReport | undefined
  for (const report of reports) {
    if (report.form === 'start') start = report
    else if (start?.error === report.error && report.frames[0] === APPLICATION_MASTER) {
      const { form: _, ...stack } = start
      start = undefined
      yield { ...report, ...stack }
    } else yield report
  }
}

/** Gunicorn aborts a worker that has timed out, and then kills it. So the worker's stack and its death get the timeout as their reason. */
function* withWorkerTimeouts(reports: Iterable<FoundReport>): Generator<FoundReport> {
  const timedOut = new Set<string | undefined>()
  for (const report of reports) {
    const { error, frames, first } = report
    const pid = /\b(?:WORKER TIMEOUT|Worker) (?:\(pid:|with pid )(\d+)/.exec(first.text)?.[1]
    if (pid !== undefined && workerTimeout.opening.test(first.text)) timedOut.add(pid)
    const isAborted = timedOut.size > 0 && frames[0]?.includes('handle_abort') === true
    const isKilled = /^SIG(ABRT|KILL)$/.test(error) && timedOut.delete(pid)
    yield isAborted || isKilled ? { ...report, reason: 'worker timeout' } : report
  }
}

/** A report keeps this many of its lines, at this length. */
const KEPT = { lines: 40, length: 2_000 }

function* reportsBy({ readers, openings }: Readers, log: Iterable<StampedLine>): Generator<FoundReport> {
  const window = new LineWindow(log[Symbol.iterator]())
  const lines: Lines = (offset) => window.at(offset)?.text
  const read = (text: string): CrashReport | undefined => {
    for (const reader of readers) {
      const report = reader.opening.test(text) ? reader.read(lines) : undefined
      if (report !== undefined) return report
    }
    return undefined
  }
  for (let text = lines(0); text !== undefined; text = lines(0)) {
    const report = openings.test(text) ? read(text) : undefined
    if (report !== undefined) {
      const length = Math.min(KEPT.lines, report.to - report.from + 1)
      const own = Array.from({ length }, (_, i) => (lines(report.from + i) ?? '').slice(0, KEPT.length))
      yield { ...report, first: window.at(report.from) as StampedLine, lines: own }
    }
    window.advance(Math.max(0, report?.to ?? 0) + 1)
  }
}

/** A ring of the lines around the current one, which reads on only when it is asked for a later line. */
class LineWindow {
  static readonly #SIZE = LINES_BEFORE + 1 + LINES_AFTER
  readonly #source: Iterator<StampedLine>
  readonly #ring: (StampedLine | undefined)[] = []
  #current = 0
  #read = 0

  constructor(source: Iterator<StampedLine>) {
    this.#source = source
  }

  at(offset: number): StampedLine | undefined {
    const index = this.#current + offset
    if (index < 0 || offset < -LINES_BEFORE || offset > LINES_AFTER) return undefined
    while (this.#read <= index) {
      const { done, value } = this.#source.next()
      if (done) return undefined
      this.#ring[this.#read++ % LineWindow.#SIZE] = value
    }
    return this.#ring[index % LineWindow.#SIZE]
  }

  advance(lines: number): void {
    // A line that stayed in the ring would outlive the young generation of the heap, which would then grow for a long time.
    const oldest = this.#current - LINES_BEFORE
    for (let index = Math.max(0, oldest); index < oldest + lines; index++)
      this.#ring[index % LineWindow.#SIZE] = undefined
    this.#current += lines
  }
}
