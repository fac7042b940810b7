/**
 * Builds the section that lists every operation on one key, queue or log. The page's script fills in the rows
 * (browser/key-view.ts).
 */

import type { History } from '../../../harness/core/history/history.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { findingsOf } from '../../findings.ts'
import { count, counted } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { card, note } from '../blocks.ts'
import { type Content, html, type Markup, ownLines } from '../markup.ts'
import { tableHead } from '../table.ts'
import { type PackedKey, packKeys } from './key-data.ts'

const COLUMNS = ['Invoked', 'Completed', 'Operation', 'Result', 'Process', 'Node'].map((head) => ({ head }))

const BUTTONS = [
  html`<button type="button" id="key-earlier">Previous rows</button> `,
  html`<button type="button" id="key-later">Next rows</button> `,
  html`<button type="button" id="key-witness">To the witness</button>`,
]

export function keySection(record: RunRecord, history: History): Markup {
  const found = findingsOf(record).flatMap(({ lead, consequences, elsewhere, inside }) => [
    lead,
    ...consequences,
    ...elsewhere,
    ...inside,
  ])
  const { keys, total } = packKeys(
    history,
    found.map(({ anomaly }) => anomaly),
  )
  const body = ownLines(
    keys.length === 0 ? html`<p class="soft">There are none.</p>` : view(keys),
    keys.length < total &&
      note(`This page holds ${count(keys.length)} of ${count(total)} keys; history.jsonl has all.`),
  )
  return card('keys', 'Operations by key', body)
}

/** Builds a link that opens the list of all operations on this key. */
export function keyLink(key: string | undefined): Content {
  return (
    key !== undefined &&
    html`<a class="live-link small" href="#keys" data-show-key="${keyId(key)}">all operations on ${clipped(key, 40)}</a>`
  )
}

function view(keys: readonly PackedKey[]): Markup {
  const controls = [
    html`<label>Key <select id="key-name">${keys.map(option)}</select></label>`,
    ['Process', 'Node', 'Outcome'].map(
      (name) => html`<label>${name} <select id="key-${name.toLowerCase()}"></select></label>`,
    ),
    html`<label>Text <input type="search" id="key-text" size="10"></label>`,
    html`<span>${BUTTONS}</span><span id="key-count" class="soft" role="status"></span>`,
  ]
  return html`<p class="unscripted soft">This view needs scripts. history.jsonl has every operation.</p>
<div class="live"><p class="filters small">${controls}</p>
<table class="key-rows">${tableHead(COLUMNS)}<tbody id="key-rows"></tbody></table>
<p id="key-detail" class="small" role="status"></p></div>`
}

function option({ key = '(no key)', total, held, hasAnomaly, packed }: PackedKey, i: number): Markup {
  const size = [held < total && `${count(held)} of `, counted(total, 'operation')]
  const text = [hasAnomaly && '✗ ', clipped(key, 40), ': ', size]
  return html`<option value="${i}" data-key="${keyId(key)}" data-packed="${packed}">${text}</option>`
}

function keyId(key: string): string {
  return encodeURIComponent(key.slice(0, 200).toWellFormed())
}
