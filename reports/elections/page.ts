/** Renders the election table as one HTML page that needs no script. */

import {
  type DefectRow,
  type ElectionRow,
  type ElectionTable,
  type Example,
  verdictOfRow,
} from '../../harness/core/results/election-table.ts'
import { counted, listed } from '../format.ts'
import { cardFrame, details, factList, scrollable, tag, verdictTag } from '../html/blocks.ts'
import { htmlDocument } from '../html/document.ts'
import { type Content, constantMarkup, html, lines, type Markup } from '../html/markup.ts'
import { STYLE } from '../html/style.ts'
import { type Column, table } from '../html/table.ts'
import { COLUMNS, cellOf, faultText, problemsOf } from './columns.ts'

const ELECTION_STYLE = constantMarkup(`
.elections { margin-top: 14px; } .elections th, .elections td { padding-top: 4px; padding-bottom: 4px; }
.elections th[scope="rowgroup"] { padding-top: 18px; font-size: 16px; }\
 .elections th[scope="row"] { font-weight: 400; white-space: nowrap; }
.elections details[open] { width: min(340px, 60vw); } .elections pre { user-select: all; }\
 .elections details p { margin-top: 8px; }
`)

const INTRODUCTION = html`<p>Clients asked every node whether it leads, and let the leader write to an outside \
resource. Valid means that a system kept <a href="#promises">its own promises</a>; some promise little. \
The <a href="#columns">columns</a> are explained below.</p>`

const MEASUREMENT_COLUMNS: readonly Column<ElectionRow>[] = [
  { head: 'System', isRowHeader: true, cell: systemCell },
  { head: 'Verdict', startsLine: true, cell: verdictCell },
  ...COLUMNS.map(
    (figure, i): Column<ElectionRow> => ({
      head: html`${figure.head[0]}<br>${figure.head[1]}`,
      title: figure.meaning,
      isNumber: true,
      startsLine: i === 0,
      class: (row) => (cellOf(figure, row) === '0' ? 'soft' : undefined),
      cell: (row) => cellOf(figure, row),
    }),
  ),
  { head: 'Repeat', startsLine: true, cell: repeatCell },
]

const PROMISE_COLUMNS: readonly Column<ElectionTable['promises'][number]>[] = [
  { head: 'System', isRowHeader: true, cell: ({ system }) => system },
  { head: 'Token', cell: ({ token }) => token },
  { head: 'One leader for each token', cell: ({ hasUniqueTokens }) => promised(hasUniqueTokens) },
  { head: 'A deposed leader cannot commit', cell: ({ guardsCommits }) => promised(guardsCommits) },
  {
    head: 'Never two leaders at once',
    cell: ({ exclusiveUnder }) =>
      exclusiveUnder === undefined ? promised(false) : `under ${listed(exclusiveUnder) || 'no fault'}`,
  },
  { head: 'A fault lasts', cell: ({ faultMs }) => (faultMs === undefined ? 'up to 6 s' : `${faultMs / 1000} s`) },
]

const DEFECT_COLUMNS: readonly Column<DefectRow>[] = [
  { head: 'System', isRowHeader: true, cell: ({ system }) => system },
  { head: 'Bug', cell: ({ defect }) => defect },
  { head: 'Found as', cell: ({ found }) => found?.name ?? tag('unknown', 'not found') },
  { head: 'Seeds tried', cell: ({ seeds }) => seeds },
  {
    head: 'Repeat',
    startsLine: true,
    cell: ({ found }) => found && details('command', html`<pre>${found.command}</pre><p>${found.sentence}.</p>`),
  },
]

export function electionsPage(result: ElectionTable): string {
  return htmlDocument({
    title: 'Who leads? Elections compared',
    brand: ['elections', counted(result.promises.length, 'system')],
    styles: [STYLE, ELECTION_STYLE],
    main: lines(measurementsCard(result), columnsCard(), promisesCard(result), defectsCard(result)),
    footer:
      'A simulated run repeats exactly. ' +
      'A real run repeats its faults, and its times depend on the machine and on the timeouts of the tool.',
  })
}

function measurementsCard({ rows, leftOut }: ElectionTable): Markup {
  const measurements = table(MEASUREMENT_COLUMNS, rows, { class: 'elections', groupOf: faultText })
  return cardFrame({}, [
    lines(html`<h1>Who leads?</h1>`, INTRODUCTION, scrollable('Measurements', measurements)),
    leftOut.map((text) => html`<p class="soft">Left out: ${text}</p>`),
  ])
}

function columnsCard(): Markup {
  const meanings = factList(COLUMNS.map(({ head, meaning }) => [head.join(' '), meaning]))
  return cardFrame({ id: 'columns' }, html`<h2>Columns</h2>${meanings}`)
}

function promisesCard({ promises }: ElectionTable): Markup {
  const head = html`<h2>Promises</h2><p class="soft"><code>ordeal list systems NAME --all</code> prints the sources.</p>`
  const body = scrollable('Promises', table(PROMISE_COLUMNS, promises, { class: 'elections' }))
  return cardFrame({ id: 'promises' }, lines(head, body))
}

function defectsCard({ defects }: ElectionTable): Content {
  if (defects.length === 0) return undefined
  return cardFrame({}, [
    html`<h2>Deliberate bugs</h2>`,
    html`<p class="soft">The same mixed faults and the same checker, on algorithms with one mistake each.</p>`,
    scrollable('Deliberate bugs', table(DEFECT_COLUMNS, defects, { class: 'elections' })),
  ])
}

function systemCell({ system, version = 'simulated', report }: ElectionRow): Markup {
  const href = report?.split('/').map(encodeURIComponent).join('/')
  const name = href === undefined ? system : html`<a href="./${href}">${system}</a>`
  return html`${name} <span class="soft small">${version}</span>`
}

function verdictCell(row: ElectionRow): Content {
  return [
    verdictTag(verdictOfRow(row)),
    problemsOf(row).map((text) => html`<p class="small">${text}</p>`),
    row.error && details('error', html`<pre>${row.error}</pre>`),
  ]
}

function repeatCell({ command, violations, allowed }: ElectionRow): Markup {
  const examples = (label: string, list: readonly Example[]) =>
    list.map(
      (each) => html`<p>${label}: ${each.sentence}.</p>${each.command !== command && html`<pre>${each.command}</pre>`}`,
    )
  return details('command', [
    html`<pre>${command}</pre>`,
    examples('Violation', violations),
    examples('Allowed', allowed),
  ])
}

function promised(isPromised: boolean): string {
  return isPromised ? 'promised' : 'not promised'
}
