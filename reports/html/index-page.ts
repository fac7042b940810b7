/**
 * The index of runs, as a list of work: what failed comes first, each with what broke and a link to its page. The counts are filters;
 * a search field and the comparison of two runs need the page's script, all else does not. Links are relative, so the folder can be
 * moved or sent as a whole.
 */
import { count, counted } from '../format.ts'
import { COMPARED, type IndexRow } from '../index-row.ts'
import { VERDICT_SYMBOL } from '../run-sentences.ts'
import { clipped } from '../visible.ts'
import { onCompared } from './browser/compare.ts'
import { onFilters } from './browser/filter.ts'
import { htmlDocument } from './document.ts'
import { constantMarkup, html, type Markup } from './markup.ts'
import { STYLE } from './style.ts'

const WORD_LENGTH = 80
/** The order in which runs need a person. */
const VERDICTS = ['invalid', 'unknown', 'broken', 'valid'] as const
const SYMBOL = { ...VERDICT_SYMBOL, broken: '!' }
const TONE = { invalid: 'invalid', unknown: 'unknown', valid: 'valid', broken: 'not-applicable' }

/** What a chosen filter hides. */
const FILTERS = constantMarkup(
  `.choices { display: flex; flex-wrap: wrap; gap: 6px 16px; border: 0; padding: 0; margin: 10px 0; }
${VERDICTS.map((verdict) => `main:has([value="${verdict}"]:checked) .index tr[data-verdict]:not([data-verdict="${verdict}"])`).join(', ')} { display: none; }
.index th .small { font-weight: 400; }
#comparison:not([hidden]) { position: sticky; bottom: 0; max-height: 50vh; overflow: auto; background: var(--card); border-top: 2px solid var(--line); padding-top: 10px; }
#comparison table { table-layout: fixed; width: 100%; } #comparison th { width: 20%; }
`,
)

const SCRIPT = constantMarkup(`'use strict';
(() => {
${onFilters}
${onCompared}
document.documentElement.classList.add('scripted')
onFilters(document)
onCompared(document)
})()
`)

/** `total`: runs in the folder, of which `rows` are the newest, newest first. */
export function indexPage(rows: readonly IndexRow[], total: number): string {
  const groups = VERDICTS.map((verdict) => ({ verdict, rows: rows.filter((row) => row.verdict === verdict) })).filter(
    (group) => group.rows.length > 0,
  )
  const counts = groups.map((group) => `${count(group.rows.length)} ${group.verdict}`).join(', ')
  return htmlDocument({
    title: `Runs · ${counts || 'none'}`,
    brand: ['index of runs', counted(total, 'run')],
    styles: [STYLE, FILTERS],
    main: html`<section class="card" aria-labelledby="runs-title"><h1 id="runs-title">Runs</h1>
${rows.length === 0 ? html`<p class="soft">No run was kept in this folder.</p>` : list(groups, rows.length, total)}
</section>`,
    footer: 'Written after each run; ordeal report --index writes it again. It shows the stored verdicts.',
    ...(rows.length > 0 && { script: SCRIPT }),
  })
}

type Group = { readonly verdict: IndexRow['verdict']; readonly rows: readonly IndexRow[] }

function list(groups: readonly Group[], shown: number, total: number): Markup {
  return html`<fieldset class="choices" aria-label="Runs to show"><label><input type="radio" name="shown" value="all" checked> All ${count(shown)}</label>
${groups.map(({ verdict, rows }) => html`<label><input type="radio" name="shown" value="${verdict}"> <span class="tag ${TONE[verdict]}">${SYMBOL[verdict]} ${count(rows.length)} ${verdict}</span></label>`)}</fieldset>
${total > shown && html`<p class="soft">These are the newest ${count(shown)} of ${count(total)}.</p>`}
<p class="live"><label>Search <input type="search" data-filter="runs" placeholder="etcd, partition, stale"></label></p>
<div class="scroll stacked index" tabindex="0" role="region" aria-label="Table of the runs"><table id="runs"><thead><tr><th scope="col">Verdict</th><th scope="col">Found</th><th scope="col">System</th><th scope="col">Workload</th><th scope="col">Faults</th><th scope="col">Started</th><th scope="col"><span class="live">Compare</span></th></tr></thead><tbody>${groups.flatMap(({ rows }) => rows.map(rowOf))}</tbody></table></div>
<div id="comparison" hidden><h2>What differs</h2>
<div class="scroll" tabindex="0" role="region" aria-label="Comparison of two runs"><table><tbody>${['Started', 'Verdict', 'Found', 'System', 'Workload', 'Faults', ...COMPARED].map((name) => html`<tr><th scope="row">${name}</th><td></td><td></td></tr>`)}</tbody></table></div></div>`
}

function rowOf({ path, startedAt, system, workload, nemeses, verdict, found, anomalies, compared }: IndexRow): Markup {
  const folder = path.map((segment) => encodeURIComponent(segment.toWellFormed())).join('/')
  const started = clipped(startedAt.replace('T', ' ').replace(/\.\d+Z$/, 'Z'), 30) || 'unknown'
  // A folder without a record has no page either.
  const link = verdict === 'broken' ? `${folder}/` : `${folder}/report.html`
  const [what, where, load, faults] = [found, system, workload, nemeses].map((text) => clipped(text, 160))
  const [settings = ''] = compared
  const facts = [started, verdict, what, where, load, faults, ...compared]
  const name = clipped(path.join('/'), WORD_LENGTH)
  return html`<tr data-verdict="${verdict}"><td><span class="tag ${TONE[verdict]}">${SYMBOL[verdict]} ${verdict}</span></td><th scope="row"><a href="${link}">${what || 'Nothing wrong'}</a>${anomalies !== '' && html`<br><span class="soft small">${clipped(anomalies, 160)}</span>`}</th><td>${where}${settings !== '' && html`<br><span class="soft small">${clipped(settings, 120)}</span>`}</td><td>${load}</td><td>${faults}</td><td>${started}</td><td><input class="live" type="checkbox" aria-label="Compare ${name}" data-compared="${JSON.stringify(facts)}"></td></tr>`
}
