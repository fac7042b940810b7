/** Shows how a system failed to work at the end of a run, with what its clients and its servers last said. */
import { remedyOf } from '../../harness/core/doubts/doubt.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { findingsIn, leadFinding } from '../doubt-sentences.ts'
import { LONGEST_ROW } from '../labelled-rows.ts'
import { LOG_LINES, logExcerpt } from '../server-log.ts'
import { clipped } from '../visible.ts'
import { type Content, html } from './markup.ts'

export function findingBlocks(record: RunRecord): Content {
  return findingsIn(record).map((finding) => {
    const { code, sentence, lastError, log } = finding
    const what = finding !== leadFinding(record) && `: ${clipped(sentence, LONGEST_ROW)}.`
    const lines = logExcerpt(log?.lines ?? [], LOG_LINES.full).join('\n')
    return [
      html`<p class="lead"><b>Finding</b> <code>${code}</code>${what}</p>`,
      lastError !== undefined && quotation("A client's last error", clipped(lastError, LONGEST_ROW)),
      lines !== '' && quotation(`From the end of the log of ${log?.node ?? 'the server'}`, lines),
      html`<p class="lead"><b>Next:</b> ${remedyOf(finding)}</p>`,
    ]
  })
}

function quotation(title: string, text: string): Content {
  return html`<div class="acting"><span class="soft small">${title}</span><pre>${text}</pre></div>`
}
