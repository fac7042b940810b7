/**
 * Renders a campaign for a terminal: its verdict, the faults and coverage marks that it hit or missed, and the seeds
 * that were not valid. The caller supplies the elapsed time.
 */

import { headlineOf, severityOf } from '../../harness/core/results/anomaly-kinds.ts'
import type { CampaignRecord, FailingSeed } from '../../harness/core/results/campaign-record.ts'
import { count, counted, wrapped } from '../format.ts'
import { VERDICT_SYMBOL } from '../run-sentences.ts'
import { visibleLine } from '../visible.ts'

const MISSED_SHOWN = 4

const FAILING_SHOWN = 10
/** The sentence about a failing seed is cut to this length, which is six lines. */

const LABEL_WIDTH = 12
const WIDTH = 80
const NS_PER_S = 1e9

/**
 * `seconds` is the time that the campaign took. `seedsWanted` is the planned number of seeds, and is given only if the
 * campaign was cut short.
 */
export function campaignText(record: CampaignRecord, seconds: number, seedsWanted?: number): string {
  const { system, seeds, firstSeed, verdicts, failing, verdict } = record
  const last = firstSeed + seeds - 1
  const settings = Object.entries(record.settings).map(([name, value]) => `${name}=${value}`)
  const all = seedsWanted === undefined ? [] : [`cut off: ${count(seedsWanted)} were wanted`]
  const facts = [
    system,
    ...settings,
    ...(record.standard ? ['standard cases'] : []),
    counted(seeds, 'seed'),
    ...(seeds === 0 ? [] : [`${firstSeed} to ${last}`]),
    ...all,
  ].join(' · ')
  const [worst, ...others] = failing.toSorted(
    (a, b) => Number(a.folder === undefined) - Number(b.folder === undefined) || severity(a) - severity(b),
  )
  const word = `${VERDICT_SYMBOL[verdict]} ${verdict.toUpperCase()}`
  return [
    ...(worst?.anomaly === undefined ? [`${word}  ${facts}`] : [`${word}  ${headline(worst)}`, ...rows('', facts)]),
    ...(worst === undefined ? [] : failingLines(worst)),
    ...otherLines(others, verdicts.invalid + verdicts.unknown - 1),
    ...rows('verdicts', tallyOf(verdicts)),
    ...rows('workloads', tallyOf(record.workloads)),
    ...rows('simulated', simulatedText(record, seconds)),
    ...rows('operations', tallyOf(mapped(record.operations, ({ ok, fail, info }) => ok + fail + info))),
    ...rows('in force', tallyOf(record.faults)),
    ...coverageRows(record),
    ...rows('hash', record.hash),
  ]
    .map((line) => `${line}\n`)
    .join('')
}

/** A failure must stay on the screen, so an invalid campaign names only a few missed coverage marks. `--json` has them all. */
function coverageRows(record: CampaignRecord): readonly string[] {
  const missed = neverMade(record)
  const all = Object.keys(record.marks).length
  const isShort = record.verdict === 'invalid' && all > 0
  const more = isShort ? missed.length - MISSED_SHOWN : 0
  const shown = more > 1 ? [...missed.slice(0, MISSED_SHOWN), `and ${count(more)} more`] : missed
  return [
    ...rows('coverage', isShort ? `${count(all - missed.length)} of ${counted(all, 'mark')}` : tallyOf(record.marks)),
    ...(missed.length === 0 ? [] : rows('never hit', shown.join(', '))),
  ]
}

/** Returns the coverage marks that no case hit. The campaign says nothing about those code paths. */
function neverMade({ marks }: Pick<CampaignRecord, 'marks'>): readonly string[] {
  return Object.entries(marks).flatMap(([mark, times]) => (times === 0 ? [mark] : []))
}

/**
 * Formats a failing seed on one line while the campaign is still running, such as 'seed 151  A client read an old
 * value'.
 */
export function failingText(failing: FailingSeed): string {
  return visibleLine(`seed ${failing.seed}  ${headline(failing)}`)
}

function headline({ verdict, anomaly, reason, cause }: FailingSeed): string {
  return cause?.headline ?? (anomaly === undefined ? (reason ?? verdict) : headlineOf(anomaly.name))
}

function severity({ anomaly }: FailingSeed): number {
  return anomaly === undefined ? Number.MAX_SAFE_INTEGER : severityOf(anomaly.name)
}

/** Lists the other failing seeds. `total` also counts those that the record does not list. */
function otherLines(others: readonly FailingSeed[], total: number): readonly string[] {
  if (others.length === 0) return []
  const seeds = others
    .slice(0, FAILING_SHOWN)
    .map(({ seed }) => seed)
    .sort((a, b) => a - b)
  return rows(
    'more seeds',
    `${seeds.join(', ')}${total > seeds.length ? `, and ${count(total - seeds.length)} more` : ''}`,
  )
}

function failingLines({ seed, verdict, anomaly, reason, folder, cause }: FailingSeed): readonly string[] {
  const what = anomaly === undefined ? (reason ?? verdict) : (cause?.what ?? anomaly.sentence)
  return [
    ...(cause?.totals === undefined ? [] : rows('totals', cause.totals)),
    ...rows(`seed ${seed}`, visibleLine(what)),
    ...(cause?.why === undefined ? [] : rows('why', visibleLine(cause.why))),
    ...(anomaly === undefined ? [] : rows('anomaly', visibleLine(cause?.anomalies?.join(', ') ?? anomaly.name))),
    ...(folder === undefined ? [] : rows('report', `${folder}/report.html`)),
  ]
}

function simulatedText({ seeds, simulatedNs, events }: CampaignRecord, seconds: number): string {
  const simulated = simulatedNs / NS_PER_S
  const speeds =
    seconds > 0 ? ` · ${(seeds / seconds).toFixed(1)} runs/s, ${count(Math.round(simulated / seconds))} s/s` : ''
  return `${count(Math.round(simulated))} s, ${count(events)} events, in ${seconds.toFixed(1)} s${speeds}`
}

function rows(label: string, text: string): readonly string[] {
  return wrapped(text, WIDTH - LABEL_WIDTH - 2).map(
    (line, i) => `  ${(i === 0 ? label : '').padEnd(LABEL_WIDTH - 1)} ${line}`,
  )
}

function tallyOf(counts: { readonly [name: string]: number }): string {
  const seen = Object.entries(counts).filter(([, times]) => times > 0)
  return seen.length === 0 ? 'none' : seen.map(([name, times]) => `${name} ${count(times)}`).join(', ')
}

function mapped<From, To>(values: { readonly [name: string]: From }, to: (value: From) => To): { [name: string]: To } {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, to(value)]))
}
