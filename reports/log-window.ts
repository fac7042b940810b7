/**
 * Selects the few log lines that nodes wrote around a moment of a run, shortens them, and converts their times to the
 * run's clock. Each line of a node's log begins with the container engine's timestamp (RFC 3339, in nanoseconds). JSON
 * lines, such as etcd's, are rewritten as 'warn · message · name=value'.
 */
import type { History } from '../harness/core/history/history.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { Anomaly } from '../harness/core/verdict.ts'
import { operationsOf } from './operation-view.ts'
import { distinctAnomalies } from './run-sentences.ts'
import { withFoldedFrames } from './stack-frames.ts'
import { clipped, visibleLine } from './visible.ts'

/** Logs are read for as many witnesses as the page shows in full. */
const MOST_MOMENTS = 5
const MOST_BEFORE = 8
const MOST_AFTER = 4
const LINE_LENGTH = 200
const FIELD_LENGTH = 60
/** A log line is shown only if it lies within this distance of the end of the witness. */
const REACH_NS = 10e9
const OPS_LOOKED_AT = 64
/** An excerpt has up to this many further lines of each of the `EVENTS`, for each node. */
const MOST_OF_EVENT = 3
/** These match the words in which servers say that they have cut their logs short, and that the leader has changed. */
const EVENTS = [
  /\b(truncat(ed?|ing|ion)|overwrit(e|ing|ten)|found conflict|term mismatch|clearing log suffix|roll(ed|ing) back)\b(?!.*no effect)/i,
  /\b(elected|election won|starting (a new )?election|stepping down|at leader epoch)\b|(became|entering|new|lost|changed|->|transition to) leader\b/i,
]

export type LogLine = { readonly timeNs: number; readonly text: string }

/** `lines` holds the node's nearest log lines and its `eventLines`, in order of time. It is empty if the node logged nothing then. */
export type NodeLines = { readonly node: string; readonly lines: readonly LogLine[] }

export type LogWindow = { readonly atNs: number; readonly nodes: readonly NodeLines[] }

/** The log lines of all nodes for the timeline, in order of time. `isWhole` is false if some did not fit. */
export type RunLog = {
  readonly lines: readonly (LogLine & { readonly node: string })[]
  readonly isWhole: boolean
  /** The last lines of each instance of a service. They need no timestamps. */
  readonly tails?: readonly { readonly node: string; readonly lines: readonly string[] }[]
}

/** The lines of one step of a script. */
export type StepLines = RunLog & { readonly title: string; readonly fromNs: number; readonly toNs: number }

/** Keeps the first and last lines of each kind, so that heartbeats do not crowd out an election. Lines of a kind differ only in numbers. */
export function variedLines(lines: readonly LogLine[], most: number): readonly LogLine[] {
  return [...Map.groupBy(lines, ({ text }) => text.replaceAll(/[\da-f]+/g, '')).values()]
    .flatMap((same) => same.map((line, i) => ({ line, rank: Math.min(i, same.length - i - 0.5) })))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, most)
    .map(({ line }) => shortLine(line))
}

/** Returns the time at which an anomaly's witness ends, or undefined if none of its operations is in the history. */
export function caughtAt(history: History, { ops, assertion }: Anomaly): number | undefined {
  if (assertion !== undefined) return assertion.timeNs
  const { operations } = operationsOf(history, ops.slice(-OPS_LOOKED_AT))
  // An unknown operation counts with its start, because its end is only the time at which the harness stopped waiting.
  const ends = operations.map(({ startNs, endNs, outcome }) => (outcome === 'info' ? startNs : (endNs ?? startNs)))
  return ends.length === 0 ? undefined : Math.max(...ends)
}

/** Returns the time at which the first of the witnesses that end at `atNs` begins, and its key. */
export function witnessEndingAt(record: RunRecord, history: History, atNs: number): WitnessStart {
  const anomaly = distinctAnomalies(record).find((each) => caughtAt(history, each.anomaly) === atNs)?.anomaly
  const [first] = operationsOf(history, anomaly?.ops.slice(0, 1) ?? []).operations
  return { fromNs: first?.startNs ?? atNs, key: anomaly?.key }
}

type WitnessStart = { readonly fromNs: number; readonly key: string | undefined }

/** Returns true if the line is about a truncation or an election. */
export function isOfEvent({ text }: LogLine): boolean {
  return EVENTS.some((pattern) => pattern.test(text))
}

/**
 * Returns a few lines about truncations and elections during a witness. A write is often lost long before the read that
 * misses it. So the lines nearest to the witness's start come first, after those that name its key.
 */
export function eventLines(all: readonly LogLine[], { fromNs, key }: WitnessStart, atNs: number): readonly LogLine[] {
  const during = all.filter(({ timeNs }) => timeNs >= fromNs - REACH_NS && timeNs <= atNs + REACH_NS)
  const namesKey = ({ text }: LogLine) => Number(key !== undefined && text.split(/[^\w.]/).includes(key))
  const isEarly = ({ timeNs }: LogLine) => Number(timeNs < fromNs)
  const distance = ({ timeNs }: LogLine) => Math.abs(timeNs - fromNs)
  return EVENTS.flatMap((pattern) =>
    during
      .filter(({ text }) => pattern.test(text))
      .sort((a, b) => namesKey(b) - namesKey(a) || isEarly(a) - isEarly(b) || distance(a) - distance(b))
      .slice(0, MOST_OF_EVENT),
  ).map(shortLine)
}

/** Returns the distinct end times of the witnesses that the page shows in full. */
export function logMoments(record: RunRecord, history: History): readonly number[] {
  const shown = distinctAnomalies(record).slice(0, MOST_MOMENTS)
  return [...new Set(shown.flatMap(({ anomaly }) => caughtAt(history, anomaly) ?? []))]
}

/**
 * Returns the lines of `text` that are nearest to `atNs`. `zeroMs` is the wall-clock time at which the run started.
 * Lines without a timestamp are skipped.
 */
export function linesAround(text: string, zeroMs: number, atNs: number): readonly LogLine[] {
  const near = stampedLines(text, zeroMs).filter(({ timeNs }) => Math.abs(timeNs - atNs) <= REACH_NS)
  const before = near.filter(({ timeNs }) => timeNs <= atNs).slice(-MOST_BEFORE)
  const after = near.filter(({ timeNs }) => timeNs > atNs).slice(0, MOST_AFTER)
  return [...before, ...after].map(shortLine).sort((a, b) => a.timeNs - b.timeNs)
}

/** Returns the lines that have a timestamp, with their stack traces folded. By default those of the node's start-up, before time 0, are left out. */
export function stampedLines(text: string, zeroMs: number, fromNs = 0): readonly LogLine[] {
  const lines = text.split('\n').flatMap((line) => {
    const timeNs = stampOf(line, zeroMs)
    return timeNs === undefined || timeNs < fromNs ? [] : [{ timeNs, text: line.slice(line.indexOf(' ') + 1) }]
  })
  return withFoldedFrames(lines)
}

export function shortLine({ timeNs, text }: LogLine): LogLine {
  return { timeNs, text: clipped(visibleLine(logText(text)), LINE_LENGTH) }
}

/** Returns the time of a log line in nanoseconds since the run began, or undefined if it has no timestamp. */
export function stampOf(line: string, zeroMs: number): number | undefined {
  const stamp = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) /.exec(line)
  if (stamp === null) return undefined
  const [, second, fraction = '', zone] = stamp
  // Nanoseconds since 1970 exceed the precision of a double, so the run's start is subtracted first.
  return (Date.parse(`${second}${zone}`) - zeroMs) * 1e6 + Number(fraction.padEnd(9, '0'))
}

/**
 * Rewrites a JSON log line as its level, its message and its other fields, without the timestamp and the source
 * location.
 */
function logText(line: string): string {
  if (!line.startsWith('{') || line.length > 20_000) return line
  let json: unknown
  try {
    json = JSON.parse(line)
  } catch {
    return line
  }
  const { level, msg, ts: _ts, caller: _caller, ...others } = json as { readonly [name: string]: unknown }
  if (typeof msg !== 'string') return line
  const fields = Object.entries(others).map(
    ([name, value]) => `${name}=${clipped(typeof value === 'string' ? value : JSON.stringify(value), FIELD_LENGTH)}`,
  )
  return [...(typeof level === 'string' ? [level] : []), msg, ...(fields.length === 0 ? [] : [fields.join(' ')])].join(
    ' · ',
  )
}
