/** Shows how a system failed to work at the end of a run, with what its clients and its servers last said. */
import type { RunRecord } from '../../harness/core/results/record.ts'
import { findingGroups, leadFinding } from '../doubt-sentences.ts'
import { LONGEST_ROW } from '../labelled-rows.ts'
import { LOG_LINES, logExcerpt } from '../server-log.ts'
import { clipped } from '../visible.ts'
import { type Content, html } from './markup.ts'

export function findingBlocks(record: RunRecord): Content {
  return findingGroups(record, leadFinding(record)).map(({ code, rest, errors, logs, remedy }) => [
    html`<p class="lead"><b>Finding</b> <code>${code}</code>${clipped(rest, LONGEST_ROW)}</p>`,
    errors.map((error) => quotation("A client's last error", clipped(error, LONGEST_ROW))),
    logs.map(({ node = 'the server', lines }) =>
      quotation(`From the log of ${node}`, logExcerpt(lines, LOG_LINES.full).join('\n')),
    ),
    html`<p class="lead"><b>Next:</b> ${remedy}</p>`,
  ])
}

function quotation(title: string, text: string): Content {
  return html`<div class="acting"><span class="soft small">${title}</span><pre>${text}</pre></div>`
}
