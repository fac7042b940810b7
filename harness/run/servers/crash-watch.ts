/** Reads the saved logs of a real cluster for crash reports. Tests may share a cluster, so each reading continues after the last one. */
import { CRASH, CRASHES_MAX, type Crash, type Crashes, type ExpectedKind, whatCrashed } from '../../core/crash.ts'
import { DISK_ERROR, expectedKind } from '../../core/crashes/expected.ts'
import { type FoundReport, readReports, type StampedLine } from '../../core/crashes/read-reports.ts'
import { CrashTally, type Sighted } from '../../core/crashes/tally.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { messageOf } from '../../core/errors.ts'
import { type LogPattern, regExpOf } from '../../core/log-pattern.ts'
import type { NodeRole } from '../../core/roles.ts'
import { linesOfLog } from '../store/log-file.ts'
import type { AwayPeriod } from './absences.ts'
import { isUnneeded, type WatchedServers } from './applications.ts'
import { CrashCauses, type EndedLife } from './crash-causes.ts'

export type CrashFindings = { readonly crashes?: Crashes | undefined; readonly doubts: readonly Doubt[] }

/** One node's log, with the rules that apply to it. */
type Reading = {
  readonly node: string
  readonly zeroMs: number
  readonly fail: ReadonlyMap<LogPattern, RegExp>
  readonly ignore: readonly RegExp[]
}

const OF_PATTERN = "Look for the cause in that server's log. If such a line is harmless, list it under `logs.ignore`"

export class CrashWatch {
  /** The caller records its faults here, so that a crash which one of them explains is excused. */
  readonly causes: CrashCauses = new CrashCauses()
  readonly #subject: WatchedServers
  readonly #nodes: readonly string[]
  readonly #linesRead = new Map<string, number>()

  constructor(subject: WatchedServers, nodes: readonly string[]) {
    this.#subject = subject
    this.#nodes = nodes
  }

  /**
   * `folder` has each node's log as NODE/server.log, and `zeroAt` is the wall clock time at which the history began. With
   * `whyUnsaved`, the logs may be incomplete.
   */
  read(
    folder: string,
    zeroAt: string | undefined,
    whyUnsaved?: string,
    exits: readonly EndedLife[] = [],
    away: readonly AwayPeriod[] = [],
  ): CrashFindings {
    const { scenario, system } = this.#subject
    const failsOnCrash = scenario.failsOnCrash !== false
    const tally = new CrashTally()
    const zeroMs = Date.parse(zeroAt ?? '')
    this.causes.settle(zeroMs, exits, away)
    const unread = new Set<string>()
    for (const [index, node] of this.#nodes.entries()) {
      const role = scenario.roles?.[index]
      if (!isTested(role)) continue
      const rules = [system?.logs, role?.logs]
      const fail = new Map(rules.flatMap((each) => each?.fail ?? []).map((given) => [given, regExpOf(given)]))
      const ignore = rules.flatMap((each) => each?.ignore ?? []).map(regExpOf)
      const isNeeded = failsOnCrash || fail.size > 0
      if (isNeeded && whyUnsaved !== undefined) unread.add(whyUnsaved)
      try {
        const log = linesOfLog(folder, node)
        this.#readLog(log, { node, zeroMs, fail, ignore }, tally)
      } catch (error) {
        if (!(error instanceof Error && 'syscall' in error)) throw error
        // Some nodes have no log at all, such as those of --servers. That makes the run unknown only if the user explicitly asked to check the logs.
        const hasNone = 'code' in error && error.code === 'ENOENT'
        const isAsked = scenario.failsOnCrash === true || fail.size > 0
        if (hasNone ? isAsked : isNeeded) unread.add(whyUnsaved ?? messageOf(error))
      }
    }
    const crashes = tally.result()
    const missing = [...unread].map((why) =>
      because('missing-evidence', `a crash may be in a log that was not read (${why})`),
    )
    return { crashes, doubts: [...doubtsOf(crashes, failsOnCrash), ...missing] }
  }

  #readLog(log: Iterable<StampedLine>, reading: Reading, tally: CrashTally): void {
    const observed = this.#subject.system?.isCrashOfObservation
    const add = (sighted: Sighted, expected?: ExpectedKind): void => {
      const isIgnored = reading.ignore.some((pattern) => sighted.first.lines.some((line) => pattern.test(line)))
      const excuse = isIgnored ? 'ignored' : expected
      if (excuse === undefined) tally.add(sighted)
      else tally.addExpected(excuse)
    }
    const matchRules = (line: StampedLine): void => {
      for (const [given, pattern] of reading.fail) {
        if (!pattern.test(line.text)) continue
        const error = typeof given === 'string' && !given.startsWith('/') ? `"${given}"` : String(pattern)
        // The user has asked that such a line fail the run, whatever came before it.
        add({ error, frames: [], first: firstOf(line, [line.text], reading), isOfPattern: true })
      }
    }
    let diskError: FoundReport | undefined
    for (const report of readReports(this.#newLines(log, reading.node, matchRules))) {
      const { error, frames, process, first, lines } = report
      const isOfObservation = observed?.(process, frames) === true
      const sighted = { error, frames, first: firstOf(first, lines, reading) }
      const excuse = this.#excuseOf(report, reading.node)
      const isSequel = diskError !== undefined && this.#givesUpAfter(diskError, report, reading.node)
      if (excuse === 'io' && DISK_ERROR.test(report.reason ?? '')) diskError = report
      add(
        { ...sighted, ...(process && { process }), ...(isOfObservation && { isOfObservation }) },
        excuse ?? (isSequel ? 'io' : undefined),
      )
    }
  }

  *#newLines(log: Iterable<StampedLine>, node: string, onLine: (line: StampedLine) => void): Generator<StampedLine> {
    const readBefore = this.#linesRead.get(node) ?? 0
    let last = readBefore
    for (const line of log) {
      if (line.number <= readBefore) continue
      last = line.number
      onLine(line)
      yield line
    }
    this.#linesRead.set(node, last)
  }

  /** A server may give up because of a disk error without naming it: in the very next line, or with an error that its system declares. */
  #givesUpAfter(diskError: FoundReport, { error, reason, first }: FoundReport, node: string): boolean {
    const isNextLine = first.number === diskError.first.number + diskError.to - diskError.from + 1
    const givesUp = (isNextLine && reason !== undefined) || this.#subject.system?.givesUpWith?.test(error) === true
    return givesUp && this.causes.followsPromptly(node, diskError.first.stamp, first.stamp)
  }

  #excuseOf({ reason, isHandled, first }: FoundReport, node: string): ExpectedKind | undefined {
    const kind = expectedKind(reason ?? '')
    if (kind !== undefined && this.causes.explains(kind, node, first.stamp)) return kind
    if (isHandled) return 'handled'
    // A server that exits on purpose says why, often in a fatal line. A programming error has no such reason.
    if (reason !== undefined && this.causes.isNear('exit', node, first.stamp)) return 'exit'
    return this.causes.isNear('damage', node, first.stamp) ? 'beyond-promises' : undefined
  }
}

/** A service such as a dashboard is not under test, and may also exit at any time. Its own patterns show that the user cares. */
function isTested(role: NodeRole | undefined): boolean {
  return role?.logs !== undefined || !isUnneeded(role)
}

/** Podman 4 stamps whole seconds, which cannot say whether a report came before a fault or after it. */
function firstOf({ stamp, number }: StampedLine, lines: readonly string[], { node, zeroMs }: Reading): Crash['first'] {
  const timeNs = stamp.includes('.') ? (Date.parse(stamp.trim()) - zeroMs) * 1e6 : Number.NaN
  return { node, ...(Number.isFinite(timeNs) && { timeNs }), lineNumber: number, lines }
}

function adviceFor(name: string): string {
  const lines = `\`--known ${name}=REASON\`, or in a suite or a test \`known: { '${name}': 'REASON' }\``
  return `Read the crash's report in the server's log. To accept this crash, add ${lines}`
}

function doubtsOf(crashes: Crashes | undefined, failsOnCrash: boolean): readonly Doubt[] {
  const { found = [], unlisted } = crashes ?? {}
  const failing = found.filter(({ isOfPattern, isOfObservation }) => isOfPattern || (failsOnCrash && !isOfObservation))
  const named = failing.map((crash): Doubt => {
    const { name, first, isOfPattern } = crash
    const sentence = `${first.node} logged ${isOfPattern ? '' : 'a crash: '}${whatCrashed(crash)}`
    return { ...because(CRASH, sentence, isOfPattern ? OF_PATTERN : adviceFor(name)), name }
  })
  if (!failsOnCrash || unlisted === undefined) return named
  return [...named, because(CRASH, `the servers logged more than ${CRASHES_MAX} different crashes`)]
}
