/**
 * Reads the log lines around each witness from the container logs in a run's folder. A log may be of any size, because
 * a binary search finds the moment and only a bounded part around it is read. A missing or unreadable file
 * gives no lines and no error, because the report is useful without them.
 */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { History } from '../harness/core/history/history.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { ScriptRecord } from '../harness/core/results/script-record.ts'
import { instancesOf } from '../harness/core/service.ts'
import { unlessThrown } from '../harness/core/unless-thrown.ts'
import {
  eventLines,
  isOfEvent,
  type LogLine,
  type LogWindow,
  linesAround,
  logMoments,
  type RunLog,
  type StepLines,
  shortLine,
  stampedLines,
  stampOf,
  variedLines,
  witnessEndingAt,
} from './log-window.ts'

const MOST_NODES = 16
/** The top of a stall's page has this many lines of each node, from this long before and after the outage began. */
const OUTAGE_LINES = 8
const OUTAGE_NS = { before: 1e9, after: 3e9 }
const PROBE_BYTES = 16_384
const WINDOW_BYTES = 400_000
/** The timeline reads at most RUN_BYTES of each node's log, and keeps at most RUN_LINES lines of all nodes together. */
const RUN_BYTES = 2_000_000
const RUN_LINES = 4000
const TAIL_LINES = 200
/** The page of a script reads SCRIPT_BYTES of each node's log, and keeps STEP_LINES of its lines for each step. */
const SCRIPT_BYTES = 16_000_000
const STEP_LINES = 30

/**
 * Returns the log lines around the end of each witness. The list is empty if the run was simulated, found no anomaly,
 * or has no recorded wall-clock start.
 */
export function readNodeLogs(directory: string, record: RunRecord, history: History): readonly LogWindow[] {
  const zeroMs = Date.parse(record.zeroAt ?? '')
  const moments = logMoments(record, history)
  // The witness of a service's loss ends only after its instances have.
  if (!Number.isFinite(zeroMs) || moments.length === 0 || record.app !== undefined) return []
  const nodes = nodesIn(join(directory, 'nodes'))
  if (nodes.length === 0) return []
  return moments.map((atNs) => {
    const start = witnessEndingAt(record, history, atNs)
    const linesOf = (node: string) => {
      const near = linesAround(textNear(directory, node, zeroMs, atNs, WINDOW_BYTES).text, zeroMs, atNs)
      const { text } = textNear(directory, node, zeroMs, start.fromNs, RUN_BYTES)
      const both = [...near, ...eventLines(stampedLines(text, zeroMs), start, atNs)]
      const distinct = new Map(both.map((line) => [`${line.timeNs} ${line.text}`, line]))
      return [...distinct.values()].sort((a, b) => a.timeNs - b.timeNs)
    }
    return { atNs, nodes: nodes.map((node) => ({ node, lines: linesOf(node) })) }
  })
}

/**
 * Returns the log lines of the whole run. Of a long log it keeps those about truncations and elections, and those nearest
 * to the first witness, or to the start if there is none. The result is undefined if the nodes kept no logs.
 */
export function readRunLog(directory: string, record: RunRecord, history: History): RunLog | undefined {
  const zeroMs = Date.parse(record.zeroAt ?? '')
  const nodes = Number.isFinite(zeroMs) ? nodesIn(join(directory, 'nodes')) : []
  if (nodes.length === 0) return undefined
  const [atNs = 0] = logMoments(record, history)
  const most = Math.floor(RUN_LINES / nodes.length)
  const logs = nodes.map((node) => {
    const { text, isWhole } = textNear(directory, node, zeroMs, atNs, RUN_BYTES)
    const all = stampedLines(text, zeroMs)
    const events = new Set(nearest(all.filter(isOfEvent), atNs, most >> 1))
    const others = all.filter((line) => !events.has(line))
    const kept = new Set([...events, ...nearest(others, atNs, most - events.size)])
    const lines = all.filter((line) => kept.has(line)).map((line) => ({ node, ...shortLine(line) }))
    return { lines, isWhole: isWhole && lines.length === all.length }
  })
  return {
    ...merged(logs),
    tails: instancesOf(record.scenario).map((node) => {
      const { text } = textNear(directory, node, zeroMs, Infinity, WINDOW_BYTES)
      return { node, lines: (stripVTControlCharacters(text).match(/.+/g) ?? []).slice(-TAIL_LINES) }
    }),
  }
}

/** Returns the lines of the start-up, of each step of a script, and of the time after it. A step's moment is its end. */
export function readStepLogs(directory: string, { zeroAt, story }: ScriptRecord): readonly StepLines[] {
  const logs = attemptLogs(directory, zeroAt, 0)
  if (logs.length === 0) return []
  const scenes = story.moments.filter(({ scene }) => scene)
  const steps = scenes.length > 0 ? scenes : story.moments.toSorted((a, b) => a.timeNs - b.timeNs)
  const ends = [
    { title: 'The cluster starts.', toNs: 0 },
    // A scene's sentence says what should happen, which a violation makes untrue.
    ...steps.map(({ name, sentence = name, scene, timeNs }, i) => ({
      title: scene ? `Step ${i + 1}. Expected: ${sentence}` : sentence,
      toNs: timeNs,
    })),
    { title: 'The rest of the attempt', toNs: Infinity },
  ]
  return ends.map(({ title, toNs }, i) => {
    const fromNs = ends[i - 1]?.toNs ?? -Infinity
    return { title, fromNs, toNs, ...linesBetween(logs, fromNs, toNs, STEP_LINES) }
  })
}

/** Returns the lines from just before the last write that a stalled cluster acknowledged, until the first seconds of its stall. */
export function readOutageLog(directory: string, record: ScriptRecord, history: History): StepLines | undefined {
  const { untilNs, seconds } = record.stall?.outage ?? {}
  if (untilNs === undefined || seconds === undefined) return undefined
  const beganNs = untilNs - seconds * 1e9
  const served = [...history.ops()].findLast(({ f, type, time }) => f === 'write' && type === 'ok' && time <= beganNs)
  const [fromNs, toNs] = [(served?.time ?? beganNs) - OUTAGE_NS.before, beganNs + OUTAGE_NS.after]
  const logs = attemptLogs(directory, record.zeroAt, fromNs)
  if (logs.length === 0) return undefined
  return { title: 'The start of the outage', fromNs, toNs, ...linesBetween(logs, fromNs, toNs, OUTAGE_LINES) }
}

type NodeLog = { readonly node: string; readonly isWhole: boolean; readonly all: readonly LogLine[] }

/** Reads each node's log around this time. The list is empty if no node logged anything. */
function attemptLogs(directory: string, zeroAt: string | undefined, atNs: number): readonly NodeLog[] {
  const zeroMs = Date.parse(zeroAt ?? '')
  const logs = (Number.isFinite(zeroMs) ? nodesIn(join(directory, 'nodes')) : []).map((node) => {
    const { text, isWhole } = textNear(directory, node, zeroMs, atNs, SCRIPT_BYTES)
    return { node, isWhole, all: stampedLines(text, zeroMs, -Infinity) }
  })
  return logs.every(({ all }) => all.length === 0) ? [] : logs
}

function linesBetween(logs: readonly NodeLog[], fromNs: number, toNs: number, most: number): RunLog {
  const parts = logs.map(({ node, all, isWhole }) => {
    const during = all.filter(({ timeNs }) => timeNs > fromNs && timeNs <= toNs)
    const lines = variedLines(during, most).map((line) => ({ node, ...line }))
    return { lines, isWhole: isWhole && lines.length === during.length }
  })
  return merged(parts)
}

/** Returns `most` consecutive lines around this time. */
function nearest(lines: readonly LogLine[], atNs: number, most: number): readonly LogLine[] {
  const middle = lines.findLastIndex(({ timeNs }) => timeNs <= atNs)
  const from = Math.max(0, Math.min(middle - (most >> 1), lines.length - most))
  return lines.slice(from, from + most)
}

function merged(logs: readonly RunLog[]): RunLog {
  const lines = logs.flatMap((log) => log.lines).sort((a, b) => a.timeNs - b.timeNs)
  return { lines, isWhole: logs.every(({ isWhole }) => isWhole) }
}

function nodesIn(folder: string): readonly string[] {
  return unlessThrown(() => readdirSync(folder), [])
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .slice(0, MOST_NODES)
}

/** Reads at most `bytes` of a node's log around the lines that were written at `atNs`. Infinity means the log's end. */
function textNear(directory: string, node: string, zeroMs: number, atNs: number, bytes: number) {
  let file: number | undefined
  try {
    file = openSync(join(directory, 'nodes', node, 'server.log'), 'r')
    const { size } = fstatSync(file)
    const from =
      size <= bytes ? 0 : Math.max(0, atNs === Infinity ? size - bytes : offsetOf(file, zeroMs, atNs) - bytes / 2)
    return { text: read(file, from, Math.min(size, bytes)), isWhole: size <= bytes }
  } catch {
    return { text: '', isWhole: true }
  } finally {
    if (file !== undefined) closeSync(file)
  }
}

/**
 * Finds the approximate byte offset of the lines written at `atNs`. It assumes that the lines are nearly in order of
 * time.
 */
function offsetOf(file: number, zeroMs: number, atNs: number): number {
  let low = 0
  let high = fstatSync(file).size
  while (high - low > WINDOW_BYTES / 4) {
    const middle = Math.floor((low + high) / 2)
    const lines = read(file, middle, PROBE_BYTES).split('\n').slice(1)
    const timeNs = lines.map((line) => stampOf(line, zeroMs)).find((time) => time !== undefined)
    if (timeNs === undefined || timeNs > atNs) high = middle
    else low = middle
  }
  return high
}

function read(file: number, from: number, length: number): string {
  const bytes = Buffer.allocUnsafe(length)
  return bytes.toString('utf8', 0, readSync(file, bytes, 0, length, from))
}
