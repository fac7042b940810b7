/** What happened inside real nodes, as far as their Raft logs show it. */
import type { FinalLog, FinalLogs } from '../../../harness/core/results/final-logs.ts'
import { loggedWriteSentence } from '../../diagnosis/logged-write.ts'
import { count } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { type Content, html, type Markup } from '../markup.ts'
import { logSection } from '../raft/logs.ts'

export function finalLogsSummary(final: FinalLogs): Markup {
  return html`${final.writes.map((write) => html`<p class="sentence">${clipped(loggedWriteSentence(write, final), 400)}</p>`)}
<div class="scroll" tabindex="0" role="region" aria-label="Raft logs at the end"><table class="compact"><caption>The Raft log of each node at the end of the run</caption><thead><tr><th scope="col">Node</th>${['Term', 'Last index', 'Committed', 'Overwritten'].map((name) => html`<th scope="col" class="number">${name}</th>`)}</tr></thead><tbody>${final.logs.map(row)}</tbody></table></div>
${final.logs.map(({ problem }) => problem !== undefined && html`<p class="soft small">Note: ${clipped(problem, 300)}.</p>`)}`
}

function row({ node, term, lastIndex, commit, overwritten }: FinalLog): Markup {
  return html`<tr><th scope="row">${clipped(node, 40)}</th>${[term, lastIndex, commit, overwritten].map((number) => html`<td class="number">${count(number)}</td>`)}</tr>`
}

export function finalLogsPicture({ logs, indexes }: FinalLogs): Content {
  const shown = logs.map((log) => ({ ...log, name: log.node, notes: [], applied: 0 }))
  return indexes.length > 0 && logSection([{ title: 'At the end of the run', indexes, logs: shown }])
}
