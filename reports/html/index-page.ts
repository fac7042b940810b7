/**
 * Builds the index page of all runs. Runs that need attention come first, each with what broke and a link to its
 * report. Filtering by verdict works without the page's script, while the search and the comparison of two runs need
 * it. Links are relative, so the folder can be moved or sent as a whole.
 */

import { count, counted } from '../format.ts'
import { COMPARED, type IndexRow } from '../index-row.ts'
import { VERDICT_SYMBOL } from '../run-sentences.ts'
import { clipped } from '../visible.ts'
import { cardFrame, scrollable, tag } from './blocks.ts'
import { onCompared } from './browser/compare.ts'
import { onFilters } from './browser/filter.ts'
import { htmlDocument } from './document.ts'
import { type Content, constantMarkup, html, lines, type Markup, ownLines } from './markup.ts'
import { STYLE } from './style.ts'
import { type Column, table } from './table.ts'

const NAME_LENGTH = 80
/** Runs are listed in this order of verdicts, with the most urgent first. */
const VERDICTS = ['invalid', 'unknown', 'broken', 'valid'] as const
const SYMBOL = { ...VERDICT_SYMBOL, broken: '!' }
const TONE = { invalid: 'invalid', unknown: 'unknown', valid: 'valid', broken: 'not-applicable' }

/** Selects the rows whose verdict differs from that of the chosen filter. */
const FILTERED_OUT = VERDICTS.map(
  (verdict) => `main:has([value="${verdict}"]:checked) .index tr[data-verdict]:not([data-verdict="${verdict}"])`,
).join(', ')

const FILTERS = constantMarkup(
  `.choices { display: flex; flex-wrap: wrap; gap: 6px 16px; border: 0; padding: 0; margin: 10px 0; }
${FILTERED_OUT} { display: none; }
.index th .small { font-weight: 400; }
#comparison:not([hidden]) { position: sticky; bottom: 0; max-height: 50vh; overflow: auto; background: var(--card);\
 border-top: 2px solid var(--line); padding-top: 10px; }
#comparison table { table-layout: fixed; width: 100%; } #comparison th { width: 20%; }
`,
)

const RUN_COLUMNS: readonly Column<IndexRow>[] = [
  { head: 'Verdict', cell: ({ verdict }) => tag(TONE[verdict], `${SYMBOL[verdict]} ${verdict}`) },
  { head: 'Found', isRowHeader: true, cell: foundCell },
  { head: 'System', cell: ({ system, compared: [settings = ''] }) => [clipped(system, 160), subline(settings, 120)] },
  { head: 'Workload', cell: ({ workload }) => clipped(workload, 160) },
  { head: 'Faults', cell: ({ nemeses }) => clipped(nemeses, 160) },
  { head: 'Started', cell: startedText },
  { head: html`<span class="live">Compare</span>`, cell: compareBox },
]

/** The script of the page fills the two empty columns with the runs that the reader compares. */
const COMPARISON_COLUMNS: readonly Column<string>[] = [
  { isRowHeader: true, cell: (name) => name },
  { cell: () => '' },
  { cell: () => '' },
]

const SCRIPT = constantMarkup(`'use strict';
(() => {
${onFilters}
${onCompared}
document.documentElement.classList.add('scripted')
${onFilters.name}(document)
${onCompared.name}(document)
})()
`)

/** `rows` are the most recent runs, newest first. `total` is the number of all runs in the folder. */
export function indexPage(rows: readonly IndexRow[], total: number): string {
  const groups = VERDICTS.map((verdict) => ({ verdict, rows: rows.filter((row) => row.verdict === verdict) })).filter(
    (group) => group.rows.length > 0,
  )
  const counts = groups.map((group) => `${count(group.rows.length)} ${group.verdict}`).join(', ')
  const body =
    rows.length === 0 ? html`<p class="soft">No run was kept in this folder.</p>` : list(groups, rows.length, total)
  return htmlDocument({
    title: `Runs · ${counts || 'none'}`,
    brand: ['index of runs', counted(total, 'run')],
    styles: [STYLE, FILTERS],
    main: cardFrame({ labelledBy: 'runs-title' }, html`<h1 id="runs-title">Runs</h1>${ownLines(body)}`),
    footer: 'Written after each run; ordeal report --index writes it again. It shows the stored verdicts.',
    ...(rows.length > 0 && { script: SCRIPT }),
  })
}

type Group = { readonly verdict: IndexRow['verdict']; readonly rows: readonly IndexRow[] }

function list(groups: readonly Group[], shown: number, total: number): Markup {
  const runs = table(
    RUN_COLUMNS,
    groups.flatMap(({ rows }) => rows),
    { id: 'runs', rowAttributes: ({ verdict }) => html` data-verdict="${verdict}"` },
  )
  const compared = ['Started', 'Verdict', 'Found', 'System', 'Workload', 'Faults', ...COMPARED]
  return html`${choices(groups, shown)}
${total > shown && html`<p class="soft">These are the newest ${count(shown)} of ${count(total)}.</p>`}
<p class="live"><label>Search <input type="search" data-filter="runs" placeholder="etcd, partition, stale"></label></p>
${scrollable('Table of the runs', runs, 'stacked index')}
<div id="comparison" hidden><h2>What differs</h2>
${scrollable('Comparison of two runs', table(COMPARISON_COLUMNS, compared))}</div>`
}

function choices(groups: readonly Group[], shown: number): Markup {
  const all = html`<label><input type="radio" name="shown" value="all" checked> All ${count(shown)}</label>`
  const byVerdict = groups.map(({ verdict, rows }) => {
    const label = tag(TONE[verdict], `${SYMBOL[verdict]} ${count(rows.length)} ${verdict}`)
    return html`<label><input type="radio" name="shown" value="${verdict}"> ${label}</label>`
  })
  return html`<fieldset class="choices" aria-label="Runs to show">${lines(all, byVerdict)}</fieldset>`
}

function foundCell({ path, verdict, found, anomalies }: IndexRow): Markup {
  const folder = path.map((segment) => encodeURIComponent(segment.toWellFormed())).join('/')
  // A broken run has no readable record and no report, so the link leads to its folder.
  const link = verdict === 'broken' ? `${folder}/` : `${folder}/report.html`
  return html`<a href="${link}">${clipped(found, 160) || 'Nothing wrong'}</a>${subline(anomalies, 160)}`
}

function subline(text: string, length: number): Content {
  return text !== '' && html`<br><span class="soft small">${clipped(text, length)}</span>`
}

function startedText({ startedAt }: IndexRow): string {
  return clipped(startedAt.replace('T', ' ').replace(/\.\d+Z$/, 'Z'), 30) || 'unknown'
}

function compareBox(row: IndexRow): Markup {
  const { path, system, workload, nemeses, verdict, found, compared } = row
  const texts = [found, system, workload, nemeses].map((text) => clipped(text, 160))
  const facts = JSON.stringify([startedText(row), verdict, ...texts, ...compared])
  const name = clipped(path.join('/'), NAME_LENGTH)
  return html`<input class="live" type="checkbox" aria-label="Compare ${name}" data-compared="${facts}">`
}
