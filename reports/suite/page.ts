/** The page of a suite: what needs attention first, then every cell. Links are relative, so the folder can be moved. */
import type { CellResult, Status, SuiteResult } from '../../harness/core/results/suite-result.ts'
import { count, counted } from '../format.ts'
import { htmlDocument } from '../html/document.ts'
import { type Content, constantMarkup, html, type Markup } from '../html/markup.ts'
import { STYLE } from '../html/style.ts'
import {
  countWords,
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
.finding .replay { margin-top: 10px; } .seed { display: inline-block; min-height: 24px; margin-right: 12px; white-space: nowrap; }
`)

export function suitePage(result: SuiteResult): string {
  const { status, cells, file } = result
  const failures = failureRows(result)
  const notRun = notRunRows(result).map(
    (row) =>
      html`<tr><th scope="row" class="plain">${counted(row.count, 'run')}</th><td class="lines">${row.why}</td><td class="lines">${row.runs.join('\n')}</td></tr>`,
  )
  return htmlDocument({
    title: `${suiteTitle(result)} · ${status}`,
    brand: ['suite', file],
    styles: [STYLE, SUITE_STYLE],
    main: [
      html`<section class="card banner ${TONE[status]}"><div class="verdict"><span class="symbol" aria-hidden="true">${STATUS_SYMBOL[status]}</span><div><h1>${suiteTitle(result)}: ${status}</h1><p>${countWords(cells)} · ${counted(cells.length, 'cell')}</p></div></div></section>`,
      failures.length > 0 &&
        card(
          'Failures',
          failures.map((row) => finding(row, file)),
        ),
      notRun.length > 0 && card('Not run', table('Runs that were not run', ['Count', 'Why', 'Which'], notRun)),
      sentenceLists(result, SENTENCES_SHOWN).map(({ title, lines }) =>
        card(title, html`<ul class="reasons">${lines.map((line) => html`<li class="lines">${line}</li>`)}</ul>`),
      ),
      card('Cells', table('All cells', ['Result', 'Cell', 'Runs', 'Seeds', 'Time'], cells.map(cellRow))),
    ],
    footer: 'A seed is a link if the files of its run were kept. result.json lists every run.',
  })
}

function card(title: string, content: Content): Markup {
  return html`<section class="card"><h2>${title}</h2>${content}</section>\n`
}

function table(label: string, head: readonly string[], rows: Content): Markup {
  return html`<div class="scroll stacked" tabindex="0" role="region" aria-label="${label}"><table><thead><tr>${head.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead><tbody>${rows}</tbody></table></div>`
}

function tag(status: Status): Markup {
  return html`<span class="tag ${TONE[status]}">${STATUS_SYMBOL[status]} ${status}</span>`
}

function linked(text: string, folder: string | undefined): Content {
  if (folder === undefined) return text
  const path = folder.split('/').map((segment) => encodeURIComponent(segment.toWellFormed()))
  return html`<a href="./${path.join('/')}/report.html">${text}</a>`
}

function finding(row: FailureRow, file: string): Markup {
  return html`<div class="finding"><div class="finding-head">${tag(row.status)}<h3>${linked(failureTitle(row), row.folder)}</h3><span class="soft small">${file}:${row.cell.line}</span></div>
<p class="sentence">${row.cause}</p>
${row.witness !== '' && html`<details><summary>Witness</summary><pre>${row.witness}</pre></details>`}
<div class="replay"><span class="soft small">Repeat</span><code>${row.repeat}</code></div></div>`
}

function cellRow(cell: CellResult): Markup {
  const { name, status, runs, drawsSeeds } = cell
  const rank = (run: (typeof runs)[number]) => 2 * Number(run.status === 'passed') + Number(run.folder === undefined)
  const shown = runs.toSorted((a, b) => rank(a) - rank(b)).slice(0, SEEDS_SHOWN)
  const seeds = shown.map(
    (run) => html`<span class="seed">${linked(`${STATUS_SYMBOL[run.status]} ${run.seed}`, run.folder)}</span>`,
  )
  const more =
    runs.length > shown.length && html`<span class="soft">and ${count(runs.length - shown.length)} more</span>`
  return html`<tr><td>${tag(status)}</td><th scope="row">${name}</th><td>${countWords([cell])}${drawsSeeds && ' (drawn)'}</td><td>${seeds}${more}</td><td class="plain">${runs.length > 0 && `${secondsOf(runs).toFixed(1)} s`}</td></tr>\n`
}
