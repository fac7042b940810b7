/**
 * Renders the HTML page of a suite. Failures and problems come first, followed by every tested configuration and its
 * runs. Links are relative, so the folder can be moved.
 */

import type { CellResult, SuiteResult } from '../../harness/core/results/suite-result.ts'
import { counted, dateText } from '../format.ts'
import { bulletList, card, cardFrame, note, scrollable } from '../html/blocks.ts'
import { startCommands } from '../html/browser/commands.ts'
import { suiteFilters } from '../html/browser/suite-filters.ts'
import { htmlDocument } from '../html/document.ts'
import { type Content, constantMarkup, html, type Markup, ownLines } from '../html/markup.ts'
import { STEPPER_SCRIPT } from '../html/script/stepper.ts'
import { STYLE } from '../html/style.ts'
import { type Column, table } from '../html/table.ts'
import { commitFacts } from '../run-sentences.ts'
import { explorationHeadline } from './exploration/sentences.ts'
import { failureCard } from './failure-card.ts'
import { type KeptFiles, PICTURE_STYLES, pictureIfKept } from './failure-picture.ts'
import {
  analysesOf,
  countText,
  type FailureRow,
  failureRows,
  LONG_OUTAGES,
  notRunRows,
  outcomeCounts,
  STATUS_SYMBOL,
  sentenceLists,
  splitAtLinks,
  suiteTitle,
} from './rows.ts'
import { addressOf, cellTable, linked, runTable, TONE, timeText, withLongestOutage } from './run-table.ts'

const SENTENCES_SHOWN = 200
const PICTURES_MAX = 10
const SCRIPT = constantMarkup(
  `${STEPPER_SCRIPT.text};(${suiteFilters})(document, window);\n(${startCommands})(document, window)\n`,
)

const SUITE_STYLE = constantMarkup(`
.stacked tbody tr > * { grid-column: 1 / -1; }
.headline { font-size: 20px; font-weight: 600; line-height: 1.3; } .finding .cause { margin: 10px 0; font-size: 15px; }
.finding + .finding { margin-top: 26px; padding-top: 22px; } .finding .replay { margin-top: 10px; } .finding > details { margin-top: 10px; }
.filtered button.live { display: inline-block; } .finding .cause dd { white-space: pre-line; }
.lines { white-space: pre-line; } .finding pre { white-space: pre-wrap; margin: 8px 0; } .finding summary { min-height: 24px; }
:is(.banner, #notes) h2 { font-size: 15px; margin: 14px 0 0; } :is(.banner, #notes) ul { padding-left: 20px; } .warned { color: var(--unknown); }
[hidden], html:not(.filtered) .filters, .card:has([data-results]):not(:has([data-results]:not([hidden]))) { display: none !important; }
.filters { margin: 18px 0 0; gap: 8px; font-size: 14px; } .filters [role=radiogroup] { display: flex; flex-wrap: wrap; gap: 8px; }
.filters :is(label, select, #search) { padding: 6px 10px; border: 1px solid var(--line); border-radius: 8px; background: var(--card); color: inherit; }
.filters #search { flex: 1 1 220px; max-width: none; } #search::placeholder { color: var(--soft); } #shown { flex-basis: 100%; }
.filters label { cursor: pointer; } .filters label:has(:checked) { border-color: var(--link); }
.filters [type=radio] { min-height: 0; margin: 0 6px 0 0; vertical-align: -1px; }
.runs .tag { white-space: nowrap; } .runs tbody th { width: 26%; overflow-wrap: anywhere; } .runs .down { width: 14%; } .runs .sums { width: 32%; }
.brief { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; overflow: hidden; } th .brief { -webkit-line-clamp: 4; }
.runs .spark svg { display: block; width: 100px; height: 38px; } .runs a { padding: 4px 0; }
@media screen and (max-width: 900px) {
  .scroll.runs > table { width: 100%; } .runs thead, .runs td:empty { display: none; }
  .runs tr { display: flex; flex-wrap: wrap; gap: 2px 12px; padding: 10px 0; border-bottom: 1px solid var(--line); }
  .scroll.runs tr > * { border: 0; max-width: none; padding: 0; } .scroll.runs :is(th, .sums, .down, .spark, .spark svg) { width: 100%; }
  .runs [data-label]::before { content: attr(data-label) " "; color: var(--soft); font-size: 12px; }
}
`)

const NOT_RUN_COLUMNS: readonly Column<ReturnType<typeof notRunRows>[number]>[] = [
  { head: 'Count', isRowHeader: true, class: 'plain', cell: (row) => counted(row.count, 'run') },
  { head: 'Why', class: 'lines', cell: ({ why }) => why },
  { head: 'Which', class: 'lines', cell: ({ runs }) => runs.join('\n') },
]

export type SuitePageOptions = {
  /** The words that start ordeal in the user's shell. */
  readonly command?: string
  /** Reads the files of a kept run, for its picture. */
  readonly filesOf?: (folder: string) => KeptFiles | undefined
}

export function suitePage(result: SuiteResult, { command = 'ordeal', filesOf }: SuitePageOptions = {}): string {
  const { status, cells, file } = result
  const rows = failureRows(result)
  const pictures = picturesOf(rows, filesOf)
  const failures = rows.map((row, i) => failureCard(row, { number: i + 1, file, command, picture: pictures.get(row) }))
  const notRun = notRunRows(result)
  const missing = table(NOT_RUN_COLUMNS, notRun, { rowAttributes: () => html` data-results="incomplete"` })
  const hasCharts = cells.some(({ runs }) => runs.some(({ figures }) => figures?.chart))
  const key =
    hasCharts &&
    note(
      'In a chart, successes are blue, lost writes are red, faults are shaded, and outages are the bars below. Outages are compared by their lower bounds.',
    )
  const remarks = remarksOf(result, command)
  return htmlDocument({
    title: [suiteTitle(result), status, ...commitFacts(result.commit)].join(' · '),
    brand: ['suite', file],
    styles: [STYLE, ...(pictures.size > 0 ? PICTURE_STYLES : []), SUITE_STYLE],
    main: ownLines(
      banner(result, failures.length === 0 && remarks),
      filters(cells),
      failures.length > 0 && card('failures', 'Failures', failures),
      failures.length > 0 && remarks.length > 0 && cardFrame({ id: 'notes' }, remarks),
      notRun.length > 0 && card('not-run', 'Not run', scrollable('Runs that were not run', missing, 'stacked')),
      cells.some(({ runs }) => runs.length > 1) && card('cells', 'Cells', [key, cellTable(cells)]),
      cells.some(({ runs }) => runs.length > 0) && card('runs', 'Runs', [key, runTable(cells)]),
    ),
    footer:
      'A name is a link if the files of its run were kept. Relative paths begin in the folder of this page. ' +
      'To repeat any other run, give the suite --only NAME --seeds SEED. result.json lists every run.',
    script: SCRIPT,
  })
}

function banner(result: SuiteResult, remarks: Content): Markup {
  const { status, cells, startedAt } = result
  const runs = cells.flatMap((cell) => cell.runs)
  const facts = [
    countText(cells),
    counted(cells.length, 'cell'),
    startedAt && dateText(startedAt),
    runs.length > 0 && `total time ${timeText(runs)}`,
  ]
  const symbol = html`<span class="symbol" aria-hidden="true">${STATUS_SYMBOL[status]}</span>`
  const text = html`<h1>${suiteTitle(result)}: ${status}</h1><p>${facts.filter(Boolean).join(' · ')}</p>`
  const verdict = html`<div class="verdict">${symbol}<div>${text}</div></div>`
  return cardFrame({ class: `banner ${TONE[status]}` }, [verdict, remarks])
}

function remarksOf(result: SuiteResult, command: string): readonly Content[] {
  const lists = sentenceLists(result, SENTENCES_SHOWN).map(({ title, lines }) => {
    if (title === LONG_OUTAGES) return undefined // The table of runs has these warnings.
    const items = lines.map((line) =>
      splitAtLinks(title, line).map((part, i) =>
        i % 2 === 0 ? withCommand(part, result, command) : html`<a href="${part}">${part}</a>`,
      ),
    )
    return html`<h2>${title}</h2>${bulletList(items, 'lines')}`
  })
  const analyses = analysesOf(result).map(
    ({ cell, exploration, page }) => html`<a href="${page}">${cell.name}</a>: ${explorationHeadline(exploration)}`,
  )
  return [
    analyses.length > 0 && html`<h2>Analyses</h2>${bulletList(analyses)}`,
    ...lists,
    longestOutage(result.cells),
  ].filter(Boolean)
}

/** A remark may end with a command. If that checks a run of the suite, its path is given from this page. */
function withCommand(text: string, { shard }: SuiteResult, command: string): Content {
  const [, sentence, rest] = /^(.*: )ordeal ((?:run|suite|check) .*)$/.exec(text) ?? []
  if (rest === undefined) return text
  // A run's folder lies two levels below that of its shard.
  const [, inShard, ofRun] = /^check .*?([\w-]+\/([\w.-]+\/[\w-]+))'?$/.exec(rest) ?? []
  const folder = shard === undefined ? inShard : ofRun
  if (folder === undefined) return html`${sentence}<code>${command} ${rest}</code>`
  return html`${sentence}<code data-folder="${addressOf(folder)}">${command} check ${folder}</code>`
}

function longestOutage(cells: readonly CellResult[]): Content {
  const runs = cells.flatMap((cell) => cell.runs)
  const run = withLongestOutage(runs.filter(({ figures }) => !figures?.lackedMajority || figures.warning))
  if (!run?.figures?.outage) return undefined
  const { length, cause } = run.figures.outage
  const where = linked(`${cells.find((cell) => cell.runs.includes(run))?.name}, seed ${run.seed}`, run.folder)
  const warned = runs.filter(({ figures }) => figures?.warning !== undefined).length
  const warning =
    warned > 0 &&
    ` Warning: ${counted(warned, 'run')} had a long outage although a majority of the nodes was connected.`
  const title =
    run === withLongestOutage(runs) ? 'Longest outage' : 'Longest outage, except in runs that lost their majority'
  return html`<p class="outage${warned > 0 && ' long'}"><b>${title}: ${length}</b> in ${where}: ${cause}.${warning}</p>`
}

function filters(cells: readonly CellResult[]): Markup {
  const choices = [{ outcome: '', text: 'All' }, ...outcomeCounts(cells)].map(
    ({ outcome, text }, i) =>
      html`<label><input type="radio" name="result" value="${outcome}"${i === 0 && html` checked=""`}>${text}</label>`,
  )
  return html`<div class="filters" role="search">
<input id="search" type="search" aria-label="Search" placeholder="Search: a name, an anomaly, seed 7">
<div role="radiogroup" aria-label="Result">${choices}</div>
<select id="order" aria-label="Order"><option value="">Worst result first</option>
<option value="outage">Longest outage first</option><option value="time">Slowest first</option></select>
<span id="shown" class="soft" role="status"></span></div>`
}

/** Draws the first failures whose files were kept. */
function picturesOf(
  rows: readonly FailureRow[],
  filesOf: SuitePageOptions['filesOf'],
): ReadonlyMap<FailureRow, Markup> {
  const pictures = new Map<FailureRow, Markup>()
  for (const [i, row] of rows.entries()) {
    const picture = pictures.size < PICTURES_MAX ? pictureIfKept(row, i + 1, filesOf) : undefined
    if (picture !== undefined) pictures.set(row, picture)
  }
  return pictures
}
