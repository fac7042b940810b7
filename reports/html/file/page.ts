/**
 * Renders the page of a history that belongs to no run. It has the views and the timeline of a run's page, but says
 * nothing of a system, nodes or times, which such a file does not show. Its size is bounded for a file of any size.
 */
import { headlineOf } from '../../../harness/core/results/anomaly-kinds.ts'
import { count, counted } from '../../format.ts'
import { VERDICT_SYMBOL } from '../../run-sentences.ts'
import { clipped } from '../../visible.ts'
import { bulletList, card, definition, keyFigure, note, scrollable, totalFigures, verdictCard } from '../blocks.ts'
import { SCRIPT } from '../browser/script-text.ts'
import { CHART_STYLE } from '../charts/chart-style.ts'
import { htmlDocument } from '../document.ts'
import { type Content, constantMarkup, html, lines, type Markup } from '../markup.ts'
import { STYLE } from '../style.ts'
import { type Column, table } from '../table.ts'
import { STILL_NOTE, timelineLink } from '../timeline/controls.ts'
import { TRANSACTION_STYLE, witnessFigure } from '../transactions.ts'
import { inViews } from '../views.ts'
import type { DrawnFile, DrawnOperation, FileContents, FileFault, FileFinding } from './drawn-file.ts'
import { fileLanes, witnessName } from './lanes.ts'
import { faultsAround, faultText, keyed, witnessPicture } from './witness-picture.ts'

const MOST_FINDINGS = 10
const MOST_DRAWN = 12
const MOST_ROWS = 200
/** The table of faults also shows this many rows from after the anomaly's last operation. */
const ROWS_AFTER = 10
const MOST_FAULTS_NAMED = 2
const SENTENCE_LENGTH = 1000

const HEADLINES = {
  valid: 'Valid: no violation was found',
  invalid: 'Invalid: a guarantee is broken',
  unknown: 'Unknown: there is no verdict',
} as const

const LIST_TITLES = { valid: 'Allowed at this isolation level', invalid: 'More anomalies', unknown: 'Anomalies' }

const FILE_STYLE = constantMarkup(`
.lead + .lead { margin-top: 6px; } h3 + .cause { margin-top: 8px; } .cause + pre { margin-top: 14px; }
.flowing td.mono { overflow-wrap: anywhere; }
`)

export function filePage(file: DrawnFile): string {
  const { path, verdict, contents, findings } = file
  const isInvalid = verdict === 'invalid'
  const notes = isInvalid ? [...file.reasons, ...file.notes] : file.notes
  const listed = findingList(file, isInvalid ? 1 : 0)
  const faults = faultExcerpt(contents?.faults ?? [], findings[0])
  const summary = [
    banner(file),
    listed !== undefined && card('findings', LIST_TITLES[verdict], listed),
    notes.length > 0 && card('notes', 'Notes', bulletList(notes.map(shortened), 'reasons')),
  ]
  return htmlDocument({
    title: `${VERDICT_SYMBOL[verdict]} ${verdict} · ${path}`,
    brand: ['check', 'a recorded history'],
    styles: [STYLE, CHART_STYLE, TRANSACTION_STYLE, FILE_STYLE],
    ...inViews([
      { id: 'summary', title: 'Summary', sections: summary },
      { id: 'timeline', title: 'Timeline', sections: [timelineCard(file, faults.rows)] },
      { id: 'nemesis', title: 'Faults', sections: [faultTable(faults)] },
    ]),
    footer: 'This page was made from the recorded history alone.',
    script: SCRIPT,
  })
}

function timelineCard(
  { verdict, contents, findings, orders, damages }: DrawnFile,
  faults: readonly FileFault[],
): Content {
  if (contents?.hasRealTime !== true || contents.operations.length === 0) return undefined
  // A valid history may have anomalies that the checked guarantee allows. The timeline does not mark those.
  const marked = verdict === 'valid' ? [] : findings.slice(0, MOST_FINDINGS)
  return card('run', 'Timeline', [
    fileLanes({ operations: contents.operations, faults, findings: marked, orders, damages }),
    faults.length < contents.faults.length && note('Only the faults that the table of faults lists are drawn.'),
    html`<div class="still">${STILL_NOTE}</div>`,
  ])
}

function shortened(text: string): string {
  return clipped(text, SENTENCE_LENGTH)
}

function banner(file: DrawnFile): Markup {
  const { path, verdict, checked, level, reasons, findings, contents } = file
  const [first] = verdict === 'invalid' ? findings : []
  const headline = first === undefined ? HEADLINES[verdict] : first.headline || headlineOf(first.name)
  const { ok, fail, info } = file.counts
  const names = level === undefined ? ['Operations', 'Ok', 'Failed'] : ['Transactions', 'Committed', 'Aborted']
  const figures = [
    [ok + fail + info, ok, fail].map((number, nth) => keyFigure(names[nth] as string, count(number))),
    keyFigure('Unknown', count(info), level === undefined ? 'may have happened' : 'may have committed'),
  ]
  return verdictCard(verdict, clipped(headline, 200), `${path} · checked for ${checked}`, [
    file.totals && totalFigures(file.totals),
    first && finding(first, contents, true, 1),
    verdict === 'valid' &&
      html`<p class="lead">This history shows no violation; another history of the same system may.</p>`,
    verdict !== 'invalid' && reasons.map((text) => html`<p class="lead">${shortened(text)}</p>`),
    html`<dl class="figures">${figures}</dl>`,
  ])
}

function findingList({ findings, verdict, contents }: DrawnFile, from: number): Content {
  if (findings.length <= from) return undefined
  const articles = findings.slice(from, MOST_FINDINGS).map((each, nth) => {
    const body = finding(each, contents, verdict === 'invalid', from + nth + 1)
    return html`<article class="finding"><h3>${clipped(each.title, 200)}</h3>${body}</article>`
  })
  return [
    articles,
    findings.length > MOST_FINDINGS && note(`--json lists ${count(findings.length - MOST_FINDINGS)} more.`),
  ]
}

function finding(found: FileFinding, contents: FileContents | undefined, isViolation: boolean, number: number): Markup {
  const { name, sentence, meaning, operations, transactions } = found
  const called = transactions === undefined && `This is called ${name}${meaning === undefined ? '' : `: ${meaning}`}.`
  const why = [found.why, called].filter(Boolean).join(' ')
  const quoted = transactions === undefined && operations.length === 0 ? found.proof : undefined
  const faults = isViolation && contents?.hasRealTime === true ? faultsAround(contents.faults, operations) : []
  const named = faults.slice(-MOST_FAULTS_NAMED).map((fault) => faultText(fault, 120))
  const more = faults.length > named.length ? `; and ${count(faults.length - named.length)} earlier` : ''
  const sentences = [
    html`<dt>What</dt><dd class="witness-sentence">${shortened(sentence)}</dd>`,
    why !== '' && definition('Why', shortened(why)),
    named.length > 0 && definition('Nemesis', `${named.join('; ')}${more}.`),
  ]
  return lines(
    html`<dl class="cause">${sentences}</dl>`,
    transactions === undefined
      ? witness(found, contents, number)
      : witnessFigure(transactions.witness, transactions.all, 'that --json lists'),
    quoted !== undefined && html`<pre>${quoted.slice(0, MOST_ROWS).map(shortened).join('\n')}</pre>`,
    quoted !== undefined && quoted.length > MOST_ROWS && note(`--json lists ${count(quoted.length - MOST_ROWS)} more.`),
    contents?.hasRealTime === true && html`<p>${timelineLink(witnessName(found, number - 1))}</p>`,
  )
}

function witness({ operations, misfit }: FileFinding, contents: FileContents | undefined, number: number): Content {
  if (operations.length === 0 || contents === undefined) return undefined
  const all = operations.toSorted((a, b) => a.call - b.call)
  // A long witness is cut in the middle, because its first and last operations show the anomaly.
  const isKept = (each: DrawnOperation, nth: number) =>
    each === misfit || nth < MOST_DRAWN / 2 || nth >= all.length - MOST_DRAWN / 2
  const shown = all.filter(isKept)
  const isWrong = (operation: DrawnOperation) => operation === (misfit ?? operation)
  const steps = shown.map(
    (each) => html`<li><b>${each.place}${byProcess(each)}</b> ${keyed(each)}${each === misfit && ' ✗'}</li>`,
  )
  return [
    contents.hasRealTime
      ? [
          witnessPicture(shown, contents.faults, isWrong, `Timeline of anomaly ${number}`),
          html`<ol class="steps">${steps}</ol>`,
        ]
      : scrollable(`Operations of anomaly ${number}`, table(columnsOf(shown), shown), 'witness-table flowing'),
    shown.length < all.length &&
      note(`These are ${shown.length} of the ${count(all.length)} operations of the witness.`),
  ]
}

function byProcess({ process }: DrawnOperation): string {
  return process === undefined ? '' : `, process ${process}`
}

function columnsOf(operations: readonly DrawnOperation[]): readonly Column<DrawnOperation>[] {
  const process: Column<DrawnOperation> = { head: 'Process', cell: (each) => each.process && `process ${each.process}` }
  return [
    { head: 'In the file', class: 'plain', cell: ({ place }) => place },
    ...(operations.some((each) => each.process !== undefined) ? [process] : []),
    { head: 'Operation', class: 'mono', cell: keyed },
  ]
}

/** Returns at most MOST_ROWS operations of the nemesis, up to the witness, and a caption that says which they are. */
function faultExcerpt(all: readonly FileFault[], found: FileFinding | undefined) {
  const end = found?.operations.reduce((most, { call }) => Math.max(most, call), -1) ?? -1
  const last = all.findLastIndex(({ at }) => at <= end)
  const from = Math.max(0, Math.min(last + ROWS_AFTER, all.length) - MOST_ROWS)
  const rows = all.slice(from, from + MOST_ROWS)
  const part = rows.length === all.length ? '' : `Numbers ${count(from + 1)} to ${count(from + rows.length)} of `
  return { rows, caption: `${part}${counted(all.length, 'nemesis operation')}` }
}

const FAULT_COLUMNS: readonly Column<FileFault>[] = [
  { head: 'In the file', class: 'plain', cell: ({ line }) => `line ${line}` },
  { head: 'Function', cell: ({ f }) => f },
  { head: 'Value', class: 'mono', cell: ({ value }) => value },
  { head: 'Until', class: 'plain', cell: ({ endedBy }) => endedBy && `${endedBy.f} at line ${endedBy.line}` },
]

function faultTable({ rows, caption }: ReturnType<typeof faultExcerpt>): Content {
  if (rows.length === 0) return undefined
  return card('faults', 'Faults', [
    note(
      'These are as the file records them. The check does not use them, and the end of a fault is inferred from the names.',
    ),
    scrollable('Table of faults', table(FAULT_COLUMNS, rows, { caption }), 'witness-table flowing'),
  ])
}
