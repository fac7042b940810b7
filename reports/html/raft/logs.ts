/**
 * The nodes' logs side by side at the moments that matter, as Figure 8 of the Raft paper draws them: a row a node, a cell an
 * entry with its term. Shades stand for terms and never alone; every mark is also a word for those who do not see it.
 */
import type { InsideEntry } from '../../../harness/core/results/inside-record.ts'
import { clipped } from '../../visible.ts'
import { type Content, html, type Markup } from '../markup.ts'
import { TERM_COLOURS } from './raft-style.ts'

const MOST_MOMENTS = 8
const MOST_INDEXES = 12
/** Of an entry's command; what is cut off is read out to those who do not see the page. */
const MOST_CHARACTERS = 20

export type ShownLogs = {
  readonly title: string
  /** Ascending. Between two that are not neighbours nothing differs that all is about. */
  readonly indexes: readonly number[]
  readonly logs: readonly ShownLog[]
}

export type ShownLog = {
  readonly name: string
  /** Below the name, a line each. */
  readonly notes: readonly string[]
  /** The title speaks of this node. */
  readonly isActor?: boolean
  readonly commit: number
  readonly applied: number
  /** The last index that a snapshot stands for; 0 without one. */
  readonly snapshotIndex: number
  /** Absent: the log never came to this moment. */
  readonly entries?: readonly InsideEntry[]
}

/** `about`: what a reader has to know of these moments. */
export function logSection(moments: readonly ShownLogs[], about?: string): Content {
  if (moments.length === 0) return undefined
  const isEarly = moments.some(({ logs }) => logs.some(({ commit, applied }) => applied > commit))
  return html`<section class="card" id="logs" aria-labelledby="logs-title"><h2 id="logs-title">The nodes’ logs</h2>
${about !== undefined && html`<p class="soft small">${about}</p>`}
<p class="soft small log-key"><span><span class="entry term-2 subject"><b>2</b></span> an entry in question, here of term 2</span><span><span class="entry term-2 committed"><b>2</b></span> committed, according to its node</span>${isEarly && html`<span><span class="entry term-2 early"><b>2</b></span> applied without being committed</span>`}<span><span class="entry term-2"><b>2<i class="differs">≠</i></b></span> another node has a different entry at this index</span><span><span class="entry term-2 contradicts"><b>2<i class="differs">✗</i></b></span> both nodes committed or applied theirs, which Raft forbids</span></p>
<div class="moments">${moments.slice(0, MOST_MOMENTS).map(momentTable)}</div>
</section>`
}

function momentTable({ title, indexes, logs }: ShownLogs, i: number): Markup {
  const shown = indexes.slice(0, MOST_INDEXES)
  const isGap = (at: number) => at > 0 && (shown[at] as number) > (shown[at - 1] as number) + 1
  const heads = shown.map(
    (index, at) => html`${isGap(at) && html`<td class="gap-cell">…</td>`}<th scope="col" class="cell">${index}</th>`,
  )
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Logs, moment ${i + 1}"><table class="log"><caption>${clipped(title, 130)}</caption><thead><tr><th scope="col">Node</th>${heads}</tr></thead><tbody>${logs.map((log) => row(log, shown, isGap))}</tbody></table></div>`
}

function row(log: ShownLog, indexes: readonly number[], isGap: (at: number) => boolean): Markup {
  const { name, notes, isActor, entries } = log
  const cells =
    entries === undefined
      ? html`<td colspan="${indexes.length + indexes.filter((_, at) => isGap(at)).length}" class="soft">did not reach this point</td>`
      : indexes.map((index, at) => html`${isGap(at) && html`<td class="gap-cell"></td>`}${cell(log, entries, index)}`)
  return html`<tr${isActor && html` class="actor"`}><th scope="row" class="plain">${clipped(name, 24)}${notes.map((note) => html`<small class="role">${note}</small>`)}</th>${cells}</tr>`
}

function cell({ commit, applied, snapshotIndex }: ShownLog, entries: readonly InsideEntry[], index: number): Markup {
  const entry = entries.find((each) => each.index === index)
  if (entry === undefined) {
    if (index <= snapshotIndex)
      return html`<td class="cell"><span class="entry committed"><b>·</b><small>snapshot</small></span></td>`
    return html`<td class="cell"><span class="unseen">none</span></td>`
  }
  const { term, what, subject, differs, contradicts } = entry
  const isCommitted = index <= commit
  const isEarly = !isCommitted && index <= applied
  const classes = [
    'entry',
    `term-${term % TERM_COLOURS}`,
    ...(subject ? ['subject'] : []),
    ...(contradicts ? ['contradicts'] : []),
    ...(isCommitted ? ['committed'] : isEarly ? ['early'] : []),
  ]
  const words = [
    ...(what.length > MOST_CHARACTERS ? [clipped(what, 200)] : []),
    ...(isCommitted ? ['committed'] : isEarly ? ['applied, not committed'] : []),
    ...(contradicts
      ? ['another node committed or applied another entry here']
      : differs
        ? ['another node has another entry here']
        : []),
  ]
  return html`<td class="cell"><span class="${classes.join(' ')}"><b>${term}${(differs || contradicts) && html`<i class="differs" aria-hidden="true">${contradicts ? '✗' : '≠'}</i>`}</b><small>${clipped(what, MOST_CHARACTERS)}</small><span class="unseen">${words.join(', ')}</span></span></td>`
}
