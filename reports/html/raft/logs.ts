/**
 * Shows the nodes' logs side by side at the key moments, like Figure 8 of the Raft paper. Each row is a node, and each
 * cell is an entry with its term. The shade of a cell only repeats the term, and the marks have text for screen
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
  const isEarly = moments.some(({ logs }) => logs.some(({ commit, applied }) => applied > commit))
  const entries = moments.flatMap(({ logs }) => logs.flatMap((log) => log.entries ?? []))
  const body = ownLines(
    about !== undefined && note(about),
    key(isEarly, entries.find(({ subject }) => subject)?.term),
    html`<div class="moments">${moments.slice(0, MOST_MOMENTS).map(momentTable)}</div>`,
  )
  return card('logs', 'The nodes’ logs', body)
}

/** The samples have the term of the entry in question, so that the legend does not seem to contradict the text above it. */
function key(hasEarlyEntry: boolean, subjectTerm: number | undefined): Markup {
  const shown = subjectTerm ?? 2
  const sample = (classes: string, meaning: string, sign?: string) => {
    const term = html`<b>${shown}${sign !== undefined && html`<i class="differs">${sign}</i>`}</b>`
    return html`<span><span class="entry term-${shown % TERM_COLOURS} ${classes}">${term}</span> ${meaning}</span>`
  }
  const samples = [
    subjectTerm !== undefined && sample('subject', `an entry in question, here of term ${shown}`),
    sample('committed', 'committed, according to its node'),
    hasEarlyEntry && sample('early', 'applied without being committed'),
    sample('', 'another node has a different entry at this index', '≠'),
    sample('contradicts', 'both nodes committed or applied theirs, which Raft forbids', '✗'),
  ]
  return html`<p class="soft small log-key">${samples}</p>`
}

/** This grid does not use `table`, because its gap columns have no header cell and some rows span all columns. */
function momentTable({ title, indexes, logs }: ShownLogs, i: number): Markup {
  const shown = indexes.slice(0, MOST_INDEXES)
  const isGap = (at: number) => at > 0 && (shown[at] as number) > (shown[at - 1] as number) + 1
  const heads = shown.map(
    (index, at) => html`${isGap(at) && html`<td class="gap-cell">…</td>`}<th scope="col" class="cell">${index}</th>`,
  )
  const parts = [
    html`<caption>${clipped(title, 130)}</caption>`,
    html`<thead><tr><th scope="col">Node</th>${heads}</tr></thead>`,
    html`<tbody>${logs.map((log) => row(log, shown, isGap))}</tbody>`,
  ]
  return scrollable(`Logs, moment ${i + 1}`, html`<table class="log">${parts}</table>`)
}

function row(log: ShownLog, indexes: readonly number[], isGap: (at: number) => boolean): Markup {
  const { name, notes, isActor, entries } = log
  const columnCount = indexes.length + indexes.filter((_, at) => isGap(at)).length
  const cells =
    entries === undefined
      ? html`<td colspan="${columnCount}" class="soft">did not reach this point</td>`
      : indexes.map((index, at) => html`${isGap(at) && html`<td class="gap-cell"></td>`}${cell(log, entries, index)}`)
  const head = [clipped(name, 24), notes.map((text) => html`<small class="role">${text}</small>`)]
  return html`<tr${isActor && html` class="actor"`}><th scope="row" class="plain">${head}</th>${cells}</tr>`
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
  const spoken = [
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
    html`<b>${term}${sign}</b><small>${clipped(what, MOST_CHARACTERS)}</small>`,
    html`<span class="unseen">${spoken.join(', ')}</span>`,
  ]
  return html`<td class="cell"><span class="${classes.join(' ')}">${content}</span></td>`
}
