/** Words the crashes in the servers' logs, for every kind of report. It says what came before a crash, and never that this caused it. */
import { type Crash, EXPECTED, type ExpectedKind, whatCrashed } from '../harness/core/crash.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { faultViews } from './fault-view.ts'
import { count, counted, listed, seconds } from './format.ts'
import type { Row } from './labelled-rows.ts'

/** The record of a run, or that of an attempt, which has no list of faults. */
export type WithCrashes = RunRecord | Pick<RunRecord, 'crashes'>

/** A text report describes this many crashes, and names the others. */
const DESCRIBED_MAX = 5

/** Returns the crashes in order of time, with those that can fail nothing last. */
export function crashesOf({ crashes }: WithCrashes): readonly Crash[] {
  return (crashes?.found ?? []).toSorted((a, b) => Number(a.isOfObservation ?? 0) - Number(b.isOfObservation ?? 0))
}

/** Returns the words that follow a valid verdict, such as ', with a crash'. */
export function withCrashes(record: WithCrashes): string {
  const { length } = crashesOf(record)
  return length === 0 ? '' : `, with ${length === 1 ? 'a crash' : counted(length, 'crash', 'crashes')}`
}

/** Says where, when and how often the crash came: 'n1 at 9.8 s, once: cannot_extend in ra_range:extend (ra_log_wal). It came …' */
export function crashText(crash: Crash, record: WithCrashes): string {
  const { first, counts, process, isOfObservation } = crash
  const total = Object.values(counts).reduce((sum, each) => sum + each, 0)
  const nodes = Object.keys(counts)
  const often = total === 1 ? 'once' : `${count(total)} times${nodes.length > 1 ? ` on ${listed(nodes)}` : ''}`
  const { timeNs } = first
  const when = timeNs === undefined ? '' : timeNs < 0 ? ' before the history began' : ` at ${seconds(timeNs, 1)}`
  return [
    `${first.node}${total > 1 && when !== '' ? ' first' : ''}${when}, ${often}: ${process === undefined ? '' : `${process}, `}${whatCrashed(crash)}.`,
    'faults' in record && timeNs !== undefined && timeNs >= 0 && timingOf(first.node, timeNs, total, record),
    isOfObservation && 'Ordeal calls this code only to observe or manage the cluster, so the crash fails nothing.',
  ]
    .filter(Boolean)
    .join(' ')
}

/** Names the last start or end of any fault, and that of a fault on the crash's own node. */
function timingOf(node: string, timeNs: number, total: number, record: RunRecord): string {
  const subject = total === 1 ? 'It' : 'The first'
  const changes = faultViews(record).flatMap(({ label, startNs, summary: { phases, nodes } }) => [
    { atNs: startNs ?? Infinity, nodes, what: `the start of the fault ${label}` },
    { atNs: phases.healed ?? Infinity, nodes, what: `the end of the fault ${label}` },
  ])
  const earlier = changes.filter(({ atNs }) => atNs <= timeNs).sort((a, b) => b.atNs - a.atNs)
  if (earlier.length === 0) return record.faults.length === 0 ? '' : `${subject} came before any fault was in force.`
  const ofNode = earlier.find(({ nodes }) => nodes.includes(node))
  const named = earlier.filter((change, i) => i === 0 || change === ofNode)
  return `${subject} came ${named.map(({ atNs, what }) => `${seconds(timeNs - atNs, 1)} after ${what}`).join(', and ')}.`
}

export function crashPlace({ first }: Crash): string {
  return `nodes/${first.node}/server.log:${first.lineNumber}`
}

/** `folder` is put before the path of each log. */
export function crashRows(record: WithCrashes, folder = ''): readonly Row[] {
  const all = crashesOf(record)
  const described = all.slice(0, DESCRIBED_MAX).flatMap((crash) => [
    { label: crash.isOfPattern ? 'logged' : 'crashed', text: crashText(crash, record) },
    { label: '', text: `${crash.name} ${folder}${crashPlace(crash)}` },
  ])
  const others = all.slice(DESCRIBED_MAX).map(({ name }, i) => ({ label: i === 0 ? 'crashed' : '', text: name }))
  return [...described, ...others, ...unlistedRows(record)]
}

export function unlistedRows({ crashes }: WithCrashes): readonly Row[] {
  if (crashes?.unlisted === undefined) return []
  const text = `The logs have ${counted(crashes.unlisted, 'more report')} of other crashes, which are not listed.`
  return [{ label: 'crashed', text }]
}

/** Like `crashRows`, for a report that has no column of labels. */
export function crashLines(record: WithCrashes, folder?: string): readonly string[] {
  return crashRows(record, folder).map(({ label, text }) => (label === '' ? `  ${text}` : `${label}: ${text}`))
}

/** Counts the reports that are no findings: 'the logs have 42 reports of a lost connection and 1 of a timeout'. */
export function expectedRows({ crashes }: WithCrashes): readonly Row[] {
  const parts = Object.entries(crashes?.expected ?? {}).map(
    ([kind, number], i) =>
      `${i === 0 ? counted(number, 'error report') : count(number)} ${EXPECTED[kind as ExpectedKind]}`,
  )
  if (parts.length === 0) return []
  // A fault beyond the promises or a pattern may hide a real crash, so even a short result says that.
  const hides = (crashes?.expected?.['beyond-promises'] ?? crashes?.expected?.ignored) !== undefined
  return [{ label: 'expected', text: `the servers logged ${listed(parts)}`, isOptional: true, isDetail: !hides }]
}
