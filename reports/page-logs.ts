/** Gives a page its longer lists of log lines: those of each witness, of the timeline, and of each step of a script. */
import type { History } from '../harness/core/history/history.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { ScriptRecord } from '../harness/core/results/script-record.ts'
import { instancesOf } from '../harness/core/service.ts'
import { kindsIn, type RankedLine, rareLines } from './choose-lines.ts'
import { findingsOf } from './findings.ts'
import { caughtAt, type LogLine, type LogWindow, type RunLog, type StepLines, shortLine } from './log-window.ts'
import { choose, faultFreeEndOf, type LineSearch, searchOfWitness, serverLogs } from './quote-logs.ts'
import { type NodeLog, readLogs, readTail } from './read-node-logs.ts'

/** Logs are read for as many witnesses as the page shows in full. */
const MOST_WITNESSES = 5
/** A witness and a step get this many lines of each node, and the timeline this many of all nodes together. */
const MOST_LINES = { witness: 12, step: 30, timeline: 4000 }
/** Every run has a timeline, even a valid one, so it reads less of the logs than a finding does. */
const TIMELINE_BYTES = 8_000_000
/** The timeline keeps this many lines of each kind, even if they lie far from the witness. */
const MOST_OF_KIND = 20

/** Returns the lines of each witness that the page shows in full. The list is empty if the nodes kept no logs with timestamps. */
export function readWitnessLogs(directory: string, record: RunRecord, history: History): readonly LogWindow[] {
  // The witness of a service's loss ends only after its instances have.
  if (record.app !== undefined) return []
  const witnesses = witnessesOf(record, history)
  const logs = witnesses.length === 0 ? [] : stamped(serverLogs(directory, record, witnesses))
  if (logs.length === 0) return []
  const kinds = kindsIn(logs)
  return witnesses.map((witness) => {
    const { choices } = choose(kinds, witness, history)
    const nodes = logs.map(({ node }) => ({ node, lines: collapsed(choices, node, MOST_LINES.witness) }))
    return { atNs: witness.atNs, nodes }
  })
}

/**
 * Returns the log lines of the whole run. If a log is long, it keeps the rare ones, and those nearest to the first witness, or to
 * the start if there is none. The result is undefined if the nodes kept no logs.
 */
export function readRunLog(directory: string, record: RunRecord, history: History): RunLog | undefined {
  const atNs = witnessesOf(record, history)[0]?.atNs ?? 0
  const logs = readLogs(directory, record.zeroAt, [atNs], TIMELINE_BYTES)
  if (logs.length === 0) return undefined
  const most = Math.floor(MOST_LINES.timeline / logs.length)
  const focus = { fromNs: 0, toNs: Infinity, faultFreeEndNs: faultFreeEndOf(history) }
  const parts = logs.map((log) => {
    const all = log.lines.filter(({ timeNs }) => timeNs >= 0)
    const series = all.length > most ? rareLines(kindsIn([log]), focus) : []
    const places = series.flatMap(({ lines }) => lines.slice(0, MOST_OF_KIND)).slice(0, most >> 1)
    const rare = new Set(places.map(({ place }) => log.lines[place]))
    const others = all.filter((line) => !rare.has(line))
    const kept = new Set([...rare, ...nearest(others, atNs, most - rare.size)])
    const lines = all.filter((line) => kept.has(line)).map((line) => ({ node: log.node, ...shortLine(line) }))
    return { lines, isWhole: log.isWhole && lines.length === all.length }
  })
  const tails = instancesOf(record.scenario).map((node) => ({ node, lines: readTail(directory, node) }))
  return { ...merged(parts), tails }
}

/** Returns the lines of the start-up, of each step of a script, and of the time after it. A step's moment is its end. */
export function readStepLogs(
  directory: string,
  { zeroAt, story }: ScriptRecord,
  history: History,
): readonly StepLines[] {
  const logs = stamped(readLogs(directory, zeroAt, [0]))
  if (logs.length === 0) return []
  const [kinds, faultFreeEndNs] = [kindsIn(logs), faultFreeEndOf(history)]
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
    const choices = rareLines(kinds, { fromNs, toNs, faultFreeEndNs })
    const parts = logs.map(({ node, lines: all, isWhole }) => {
      const during = all.filter(({ timeNs }) => timeNs > fromNs && timeNs <= toNs)
      const fits = during.length <= MOST_LINES.step
      const lines = fits ? during.map(shortLine) : collapsed(choices, node, MOST_LINES.step)
      return { lines: lines.map((line) => ({ node, ...line })), isWhole: isWhole && fits }
    })
    return { title, fromNs, toNs, ...merged(parts) }
  })
}

function witnessesOf(record: RunRecord, history: History): readonly (LineSearch & { readonly atNs: number })[] {
  return findingsOf(record)
    .slice(0, MOST_WITNESSES)
    .flatMap(({ lead: { anomaly } }) => {
      const atNs = caughtAt(history, anomaly)
      return atNs === undefined ? [] : { ...searchOfWitness(history, anomaly), atNs }
    })
}

/** A table in order of time has no place for lines without timestamps. The list is empty if no node has any others. */
function stamped(logs: readonly NodeLog[]): readonly NodeLog[] {
  const timed = logs.map((log) => ({ ...log, lines: log.lines.filter(({ timeNs }) => !Number.isNaN(timeNs)) }))
  return timed.some(({ lines }) => lines.length > 0) ? timed : []
}

/** Returns one line for each of a node's best kinds, in order of time. */
function collapsed(choices: readonly RankedLine[], node: string, most: number): readonly LogLine[] {
  return choices
    .filter((choice) => choice.node === node)
    .slice(0, most)
    .map(({ line, lines }) => ({ ...shortLine(line), count: lines.length }))
    .sort((a, b) => a.timeNs - b.timeNs)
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
