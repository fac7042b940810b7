/**
 * Renders the page of a suite. Failures and problems come first, followed by every cell. Links are relative, so the
 * folder can be moved.
 */

import type { CellResult, Status, SuiteResult } from '../../harness/core/results/suite-result.ts'
import { count, counted } from '../format.ts'
import { cardFrame, scrollable, tag } from '../html/blocks.ts'
import { htmlDocument } from '../html/document.ts'
import { type Content, constantMarkup, html, type Markup, NEWLINE } from '../html/markup.ts'
import { STYLE } from '../html/style.ts'
import { type Column, table } from '../html/table.ts'
import {
  countText,
  type FailureRow,
  failureRows,
  failureTitle,
  notRunRows,
  STATUS_SYMBOL,
  secondsOf,
  sentenceLists,
  suiteTitle,
} from './rows.ts'

const TONE: Readonly<Record<Status, string>> = {
  failed: 'invalid',
  unknown: 'unknown',
  incomplete: 'unknown',
  passed: 'valid',
}
const SENTENCES_SHOWN = 200
const SEEDS_SHOWN = 12

const SUITE_STYLE = constantMarkup(`
.stacked tbody tr > * { grid-column: 1 / -1; }
.lines { white-space: pre-line; } .finding pre { white-space: pre-wrap; margin: 8px 0; }
.finding .replay { margin-top: 10px; }\
 .seed { display: inline-block; min-height: 24px; margin-right: 12px; white-space: nowrap; }
`)

const NOT_RUN_COLUMNS: readonly Column<ReturnType<typeof notRunRows>[number]>[] = [
  { head: 'Count', isRowHeader: true, class: 'plain', cell: (row) => counted(row.count, 'run') },
  { head: 'Why', class: 'lines', cell: ({ why }) => why },
  { head: 'Which', class: 'lines', cell: ({ runs }) => runs.join('\n') },
]

const CELL_COLUMNS: readonly Column<CellResult>[] = [
  { head: 'Result', cell: ({ status }) => statusTag(status) },
  { head: 'Cell', isRowHeader: true, cell: ({ name }) => name },
  { head: 'Runs', cell: (cell) => [countText([cell]), cell.drawsSeeds && ' (drawn)'] },
  { head: 'Seeds', cell: seedLinks },
  { head: 'Time', class: 'plain', cell: ({ runs }) => runs.length > 0 && `${secondsOf(runs).toFixed(1)} s` },
]

export function suitePage(result: SuiteResult): string {
  const { status, cells, file } = result
  const failures = failureRows(result).map((row) => finding(row, file))
  const notRun = notRunRows(result)
  return htmlDocument({
    title: `${suiteTitle(result)} · ${status}`,
    brand: ['suite', file],
    styles: [STYLE, SUITE_STYLE],
    main: [
      banner(result),
      failures.length > 0 && section('Failures', failures),
      notRun.length > 0 &&
        section('Not run', scrollable('Runs that were not run', table(NOT_RUN_COLUMNS, notRun), 'stacked')),
      sentenceLists(result, SENTENCES_SHOWN).map(({ title, lines }) =>
        section(title, html`<ul class="reasons">${lines.map((line) => html`<li class="lines">${line}</li>`)}</ul>`),
      ),
      section('Cells', scrollable('All cells', table(CELL_COLUMNS, cells, { lineBreaks: 'rows' }), 'stacked')),
    ],
    footer: 'A seed is a link if the files of its run were kept. result.json lists every run.',
  })
}

function banner(result: SuiteResult): Markup {
  const { status, cells } = result
  const symbol = html`<span class="symbol" aria-hidden="true">${STATUS_SYMBOL[status]}</span>`
  const text = html`<h1>${suiteTitle(result)}: ${status}</h1><p>${countText(cells)} · ${counted(cells.length, 'cell')}</p>`
  return cardFrame({ class: `banner ${TONE[status]}` }, html`<div class="verdict">${symbol}<div>${text}</div></div>`)
}

function section(title: string, content: Content): Content {
  return [cardFrame({}, html`<h2>${title}</h2>${content}`), NEWLINE]
}

function statusTag(status: Status): Markup {
  return tag(TONE[status], `${STATUS_SYMBOL[status]} ${status}`)
}

function linked(text: string, folder: string | undefined): Content {
  if (folder === undefined) return text
  const path = folder.split('/').map((segment) => encodeURIComponent(segment.toWellFormed()))
  return html`<a href="./${path.join('/')}/report.html">${text}</a>`
}

function finding(row: FailureRow, file: string): Markup {
  const head = [
    statusTag(row.status),
    html`<h3>${linked(failureTitle(row), row.folder)}</h3>`,
    html`<span class="soft small">${file}:${row.cell.line}</span>`,
  ]
  return html`<div class="finding"><div class="finding-head">${head}</div>
<p class="sentence">${row.cause}</p>
${row.witness !== '' && html`<details><summary>Witness</summary><pre>${row.witness}</pre></details>`}
<div class="replay"><span class="soft small">Repeat</span><code>${row.repeat}</code></div></div>`
}

function seedLinks({ runs }: CellResult): Content {
  const rank = (run: (typeof runs)[number]) => 2 * Number(run.status === 'passed') + Number(run.folder === undefined)
  const shown = runs.toSorted((a, b) => rank(a) - rank(b)).slice(0, SEEDS_SHOWN)
  const seeds = shown.map(
    (run) => html`<span class="seed">${linked(`${STATUS_SYMBOL[run.status]} ${run.seed}`, run.folder)}</span>`,
  )
  const more =
    runs.length > shown.length && html`<span class="soft">and ${count(runs.length - shown.length)} more</span>`
  return [seeds, more]
}
