/** The election table as one page without a script. */
import {
  type DefectRow,
  type ElectionRow,
  type ElectionTable,
  type Example,
  verdictOfRow,
} from '../../harness/core/results/election-table.ts'
import { counted, listed } from '../format.ts'
import { htmlDocument } from '../html/document.ts'
import { type Content, constantMarkup, html, type Markup } from '../html/markup.ts'
import { STYLE } from '../html/style.ts'
import { VERDICT_SYMBOL } from '../run-sentences.ts'
import { COLUMNS, cellsOf, faultWords, problemsOf } from './columns.ts'

const ELECTION_STYLE = constantMarkup(`
.elections { margin-top: 14px; } .elections th, .elections td { padding-top: 4px; padding-bottom: 4px; }
.elections th[scope="rowgroup"] { padding-top: 18px; font-size: 16px; } .elections th[scope="row"] { font-weight: 400; white-space: nowrap; }
.elections details[open] { width: min(340px, 60vw); } .elections pre { user-select: all; } .elections details p { margin-top: 8px; }
`)

export function electionsPage({ rows, defects, promises, leftOut }: ElectionTable): string {
  const heads = COLUMNS.map(
    ({ head, meaning }) => html`<th scope="col" class="number" title="${meaning}">${head[0]}<br>${head[1]}</th>`,
  )
  const groups = [...Map.groupBy(rows, faultWords)].map(
    ([title, group]) =>
      html`<tbody><tr><th scope="rowgroup" colspan="${COLUMNS.length + 3}">${title}</th></tr>${group.map(measuredRow)}</tbody>`,
  )
  return htmlDocument({
    title: 'Who leads? Elections compared',
    brand: ['elections', counted(promises.length, 'system')],
    styles: [STYLE, ELECTION_STYLE],
    main: html`<section class="card"><h1>Who leads?</h1>
<p>Clients asked every node whether it leads, and let the leader write to an outside resource. Valid means that a system kept <a href="#promises">its own promises</a>; some promise little. The <a href="#columns">columns</a> are explained below.</p>
${table('Measurements', [headCells('System', 'Verdict'), heads, headCells('Repeat')], groups)}${leftOut.map((text) => html`<p class="soft">Left out: ${text}</p>`)}</section>
<section class="card" id="columns"><h2>Columns</h2><dl class="facts">${COLUMNS.map(({ head, meaning }) => html`<dt>${head.join(' ')}</dt><dd>${meaning}</dd>`)}</dl></section>
<section class="card" id="promises"><h2>Promises</h2><p class="soft"><code>ordeal list systems NAME</code> prints the sources.</p>
${table('Promises', headCells('System', 'Token', 'One leader for each token', 'A deposed leader cannot commit', 'Never two leaders at once', 'A fault lasts'), html`<tbody>${promises.map(promiseRow)}</tbody>`)}</section>
${defects.length > 0 && html`<section class="card"><h2>Planted defects</h2><p class="soft">The same mixed faults and the same checker, on algorithms with one mistake each.</p>${table('Planted defects', headCells('System', 'Defect', 'Found as', 'Seeds tried', 'Repeat'), html`<tbody>${defects.map(defectRow)}</tbody>`)}</section>`}`,
    footer:
      'A simulated run repeats exactly. A real run repeats its faults, and its times depend on the machine and on the timeouts of the tool.',
  })
}

function table(label: string, head: Content, body: Content): Markup {
  return html`<div class="scroll" tabindex="0" role="region" aria-label="${label}"><table class="elections"><thead><tr>${head}</tr></thead>${body}</table></div>`
}

function headCells(...names: readonly string[]): Content {
  return names.map((name) => html`<th scope="col">${name}</th>`)
}

function measuredRow(row: ElectionRow): Markup {
  const { system, version = 'simulated', command, report, violations, allowed, error } = row
  const verdict = verdictOfRow(row)
  const name =
    report === undefined
      ? system
      : html`<a href="./${report.split('/').map(encodeURIComponent).join('/')}">${system}</a>`
  const examples = (label: string, list: readonly Example[]) =>
    list.map(
      (each) => html`<p>${label}: ${each.sentence}.</p>${each.command !== command && html`<pre>${each.command}</pre>`}`,
    )
  return html`<tr><th scope="row">${name} <span class="soft small">${version}</span></th>
<td><span class="tag ${verdict}">${VERDICT_SYMBOL[verdict]} ${verdict}</span>${problemsOf(row).map((text) => html`<p class="small">${text}</p>`)}${error && html`<details><summary>error</summary><pre>${error}</pre></details>`}</td>
${cellsOf(row).map((cell) => html`<td class="number${cell === '0' && ' soft'}">${cell}</td>`)}
<td><details><summary>command</summary><pre>${command}</pre>${examples('Violation', violations)}${examples('Allowed', allowed)}</details></td></tr>`
}

function promiseRow({
  system,
  token,
  hasUniqueTokens,
  guardsCommits,
  exclusiveUnder,
  faultMs,
}: ElectionTable['promises'][number]): Markup {
  const exclusive = exclusiveUnder === undefined ? 'not promised' : `under ${listed(exclusiveUnder) || 'no fault'}`
  const promised = [hasUniqueTokens, guardsCommits].map((holds) => (holds ? 'promised' : 'not promised'))
  const cells = [token, ...promised, exclusive, faultMs === undefined ? 'up to 6 s' : `${faultMs / 1000} s`]
  return html`<tr><th scope="row">${system}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`
}

function defectRow({ system, defect, seeds, found }: DefectRow): Markup {
  return html`<tr><th scope="row">${system}</th><td>${defect}</td><td>${found?.name ?? html`<span class="tag unknown">not found</span>`}</td><td>${seeds}</td>
<td>${found && html`<details><summary>command</summary><pre>${found.command}</pre><p>${found.sentence}.</p></details>`}</td></tr>`
}
