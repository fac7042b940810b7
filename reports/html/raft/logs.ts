/**
 * Shows the nodes' logs side by side at the key moments, like Figure 8 of the Raft paper. Each row is a node, and each
 * cell is an entry. The colour of a cell only repeats the term, and the marks have text for screen
 * readers.
 */

import type { InsideEntry } from '../../../harness/core/results/inside-record.ts'
import { clipped } from '../../visible.ts'
import { card, note, scrollable } from '../blocks.ts'
import { type Content, html, type Markup, ownLines } from '../markup.ts'
import { TERM_COLOURS } from './raft-style.ts'

const MOST_MOMENTS = 8
const MOST_INDEXES = 12
/** An entry's command is truncated to this length. Screen readers get a longer version. */
const MOST_CHARACTERS = 20

export type ShownLogs = {
  readonly title: string
  /** The log indexes to show, in ascending order. Indexes that do not matter to the violation are skipped. */
  readonly indexes: readonly number[]
  readonly logs: readonly ShownLog[]
}

export type ShownLog = {
  readonly name: string
  /** Short texts that appear below the node's name, each on its own line. */
  readonly notes: readonly string[]
  /** True if the title of the table refers to this node. */
  readonly isActor?: boolean
  readonly commit: number
  readonly applied: number
  /** The last index that the node's snapshot covers, or 0 if it has no snapshot. */
  readonly snapshotIndex: number
  /** The entries of the log. They are absent if the node's log never reached this moment. */
  readonly entries?: readonly InsideEntry[]
}

/** `about` is an optional explanation that appears above the tables. */
export function logSection(moments: readonly ShownLogs[], about?: string): Content {
  if (moments.length === 0) return undefined
  const logs = moments.flatMap((moment) => moment.logs)
  const entries = logs.flatMap((log) => log.entries ?? [])
  const key = logKey([
    entrySample('committed', 'committed, according to its node'),
    entrySample('', 'not known to be committed'),
    logs.some(({ commit, applied }) => applied > commit) && entrySample('early', 'applied without being committed'),
    entries.some(({ differs }) => differs) && entrySample('', 'another node has a different entry at this index', '≠'),
    entries.some(({ contradicts }) => contradicts) &&
      entrySample('committed contradicts', 'both nodes committed or applied theirs, which Raft forbids', '✗'),
  ])
  const tables = moments
    .slice(0, MOST_MOMENTS)
    .map((moment, i) => scrollable(`Logs, moment ${i + 1}`, logTable(moment)))
  return card(
    'logs',
    'The nodes’ logs',
    ownLines(about !== undefined && note(about), key, html`<div class="moments">${tables}</div>`),
  )
}

function logKey(samples: readonly Content[]): Markup {
  const notation = html`<span>An entry is written (term, index). A term is one leader’s time in office, and has a colour. \
A no-op is the empty entry that begins a term.</span>`
  return html`<p class="soft small log-key">${entrySample('subject', 'the entry in question')}${samples}${notation}</p>`
}

/** Draws a sample log entry for the legend. It shows no term, so that it cannot seem to contradict the text above it. */
function entrySample(classes: string, meaning: string, sign?: string): Markup {
  const text = html`<b>entry${sign !== undefined && html`<i class="differs">${sign}</i>`}</b>`
  return html`<span><span class="entry ${classes}" aria-hidden="true">${text}</span> ${meaning}</span>`
}

/** This grid does not use `table`, because its gap columns have no header cell and some rows span all columns. */
function logTable({ title, indexes, logs }: ShownLogs): Markup {
  const shown = indexes.slice(0, MOST_INDEXES)
  const isGap = (at: number) => at > 0 && (shown[at] as number) > (shown[at - 1] as number) + 1
  const heads = shown.map(
    (index, at) =>
      html`${isGap(at) && html`<td class="gap-cell">…</td>`}<th scope="col" class="cell">${at === 0 && 'index '}${index}</th>`,
  )
  const parts = [
    html`<caption>${clipped(title, 130)}</caption>`,
    html`<thead><tr><th scope="col">Node</th>${heads}</tr></thead>`,
    html`<tbody>${logs.map((log) => row(log, shown, isGap))}</tbody>`,
  ]
  return html`<table class="log">${parts}</table>`
}

function row(log: ShownLog, indexes: readonly number[], isGap: (at: number) => boolean): Markup {
  const { name, notes, isActor, entries } = log
  const columnCount = indexes.length + indexes.filter((_, at) => isGap(at)).length
  const cells =
    entries === undefined
      ? html`<td colspan="${columnCount}" class="soft">its files do not show this point</td>`
      : indexes.map(
          (index, at) =>
            html`${isGap(at) && html`<td class="gap-cell"></td>`}<td class="cell">${cell(log, entries, index)}</td>`,
        )
  const head = [clipped(name, 24), notes.map((text) => html`<small class="role">${text}</small>`)]
  return html`<tr${isActor && html` class="actor"`}><th scope="row" class="plain">${head}</th>${cells}</tr>`
}

function cell({ commit, applied, snapshotIndex }: ShownLog, entries: readonly InsideEntry[], index: number): Markup {
  const entry = entries.find((each) => each.index === index)
  if (entry === undefined) {
    if (index <= snapshotIndex) return html`<span class="entry committed"><b>·</b><small>snapshot</small></span>`
    return html`<span class="vacant"><span class="unseen">none</span></span>`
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
  const spoken = [
    ...(subject ? ['the entry in question'] : []),
    ...(what.length > MOST_CHARACTERS ? [clipped(what, 200)] : []),
    ...(isCommitted ? ['committed'] : isEarly ? ['applied, not committed'] : []),
    ...(contradicts
      ? ['another node committed or applied another entry here']
      : differs
        ? ['another node has another entry here']
        : []),
  ]
  const sign = (differs || contradicts) && html`<i class="differs" aria-hidden="true">${contradicts ? '✗' : '≠'}</i>`
  const content = [
    html`<b>(${term}, ${index})${sign}</b><small>${clipped(what, MOST_CHARACTERS)}</small>`,
    html`<span class="unseen">${spoken.join(', ')}</span>`,
  ]
  return html`<span class="${classes.join(' ')}">${content}</span>`
}
