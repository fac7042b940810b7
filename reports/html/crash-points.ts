/** Builds the section that lists the crash points of a run with their outcomes. */
import { itemOfPoint } from '../../harness/core/crash-points.ts'
import { damageCount } from '../../harness/core/results/crash-points.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import {
  type BlamedPoint,
  blindSpotRows,
  NO_DAMAGE_TEXT,
  pointOutcome,
  pointsSummary,
  pointTitle,
} from '../crash-points.ts'
import { capitalized, seconds } from '../format.ts'
import { clipped } from '../visible.ts'
import { card, note, scrollable, tag } from './blocks.ts'
import { type Content, html, ownLines } from './markup.ts'
import { type Column, table } from './table.ts'

const MOST_POINTS = 500

/** Sets the parts of a sentence that stand between backticks as code. */
export function withCode(sentence: string): Content {
  return sentence.split('`').map((part, i) => (i % 2 === 0 ? part : html`<code>${part}</code>`))
}

const columns = (record: RunRecord): readonly Column<BlamedPoint>[] => [
  { head: 'Point', isNumber: true, cell: ({ number }) => number },
  { head: 'What it does', isRowHeader: true, cell: (point) => withCode(clipped(pointTitle(point), 300)) },
  {
    head: 'Outcome',
    cell: (point) => [
      tag(toneOf(point, record), pointOutcome(point, record)),
      point.why !== undefined && html`<div class="soft small">${clipped(point.why, 300)}</div>`,
    ],
  },
  { head: 'When', title: 'From the stall until the application worked again', cell: whenCell },
  { head: 'To run it alone', cell: (point) => html`<code>${clipped(itemOfPoint(point), 200)}</code>` },
]

export function crashPointSection(record: RunRecord): Content {
  const { points = [] } = record.crashPoints ?? {}
  if (points.length === 0) return undefined
  const body = ownLines(
    html`<p>${capitalized(pointsSummary(record) ?? '')}.</p>`,
    scrollable('Table of the crash points', table(columns(record), points.slice(0, MOST_POINTS)), 'flowing'),
    points.length > MOST_POINTS && note('The other points are in record.json.'),
    note(html`To run one point alone, give its name to <code>--nemesis</code> in the command of this run.`),
    ...blindSpotRows(record).map(({ text }) => note(text)),
  )
  return card('crash-points', 'Crash points', body)
}

function whenCell({ stalledNs, recoveredNs }: BlamedPoint): Content {
  if (stalledNs === undefined) return undefined
  return recoveredNs === undefined
    ? `from ${seconds(stalledNs, 1)}`
    : `${seconds(stalledNs, 1)} to ${seconds(recoveredNs, 1)}`
}

function toneOf(point: BlamedPoint, record: RunRecord): string {
  if (damageCount(point) > 0) return 'invalid'
  return pointOutcome(point, record) === NO_DAMAGE_TEXT ? 'valid' : 'unknown'
}
