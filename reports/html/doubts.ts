/** Shows how a system failed to work at the end of a run, with what its clients and its servers last said. */

import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { findingGroups, leadFinding } from '../doubt-sentences.ts'
import { LONGEST_ROW } from '../labelled-rows.ts'
import { LOG_LINES, logExcerpt } from '../server-log.ts'
import { clipped } from '../visible.ts'
import { details } from './blocks.ts'
import { type Content, html } from './markup.ts'

export function findingBlocks(record: Pick<RunRecord, 'verdict' | 'results'>): Content {
  return findingGroups(record, leadFinding(record)).map(({ code, rest, errors, logs, remedy }) => [
    html`<p class="lead"><b>Finding</b> <code>${code}</code>${clipped(rest, LONGEST_ROW)}</p>`,
    errors.map(
      (error) =>
        html`<p class="lead"><b>A client’s last error:</b> <code class="error">${clipped(error, LONGEST_ROW)}</code></p>`,
    ),
    logs.map(serverLog),
    html`<p class="lead"><b>Next:</b> ${remedy}</p>`,
  ])
}

function serverLog({ node = 'the server', lines }: NonNullable<Doubt['log']>): Content {
  const excerpt = (most: number): string => logExcerpt(lines, most).join('\n')
  return [
    quotation(`From the log of ${node}`, excerpt(LOG_LINES.short)),
    lines.length > LOG_LINES.short && details('More of this log', html`<pre>${excerpt(LOG_LINES.full)}</pre>`),
  ]
}

function quotation(title: string, text: string): Content {
  return html`<div class="acting"><span class="soft small">${title}</span><pre>${text}</pre></div>`
}
