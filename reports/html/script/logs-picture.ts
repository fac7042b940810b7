/** Draws what each node has stored in one frame: its log, or what is known of the write if the logs cannot be read. */
import { type EntryId, isSameId } from '../../../harness/core/raft/message.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { Holding, StepEntry } from '../../../harness/core/sequence.ts'
import { listed } from '../../format.ts'
import { aliasOf } from '../../script-roles.ts'
import { clipped } from '../../visible.ts'
import { type Content, html, type Markup } from '../markup.ts'
import { type Column, table } from '../table.ts'
import type { FrameNode, StepFrame } from './frames.ts'
import { marksOf, ROLE_WORDS, termClass } from './nodes-picture.ts'

/** The outline is solid if the node's files were searched, and dashed if the rest of the attempt only implies the answer. */
const HOLDINGS: Readonly<Record<Holding, readonly [look: string, what: string, how: string]>> = {
  found: ['holder measured', '★ has the write', 'found in its files'],
  'not found': ['lacking measured', 'lacks it', 'not found in its files'],
  holds: ['holder', '★ has the write', 'deduced'],
  lacks: ['lacking', 'lacks it', 'deduced'],
  dropped: ['gone', '★ had the write', 'reads do not show it'],
}

export function logsPicture(
  record: ScriptRecord,
  indexes: readonly number[],
  frame: StepFrame,
  all: readonly StepFrame[],
): Content {
  const marks = marksOf(frame)
  const name: Column<FrameNode> = { head: 'Node', isRowHeader: true, cell: (each) => rowHead(record, each, marks) }
  // A column is there in every frame or in none, so that nothing shifts while the picture plays.
  const isEver = (holds: (node: FrameNode) => boolean) => all.some(({ nodes }) => nodes.some(holds))
  if (indexes.length === 0) {
    const write: Column<FrameNode> = { head: 'The write under test', cell: holdingCell }
    const hasWrite = isEver((each) => each.write !== undefined)
    const isTelling = hasWrite || marks.size > 0 || isEver(({ node }) => aliasOf(record, node) !== undefined)
    return html`<div class="stored">${isTelling && table(hasWrite ? [name, write] : [name], frame.nodes, { rowAttributes })}</div>`
  }
  const columns = [
    name,
    ...indexes.map(
      (index): Column<FrameNode> => ({ head: `index ${index}`, cell: (each) => entryCell(each, index, frame) }),
    ),
    ...(isEver(({ overwritten }) => overwritten.length > 0)
      ? [{ head: 'removed', cell: (each: FrameNode) => removedCell(each, indexes, frame) }]
      : []),
  ]
  return html`<div class="stored">${table(columns, frame.nodes, { rowAttributes })}<p class="tally">${tally(frame)}</p></div>`
}

function rowAttributes({ node, state, isWitness }: FrameNode): Markup {
  return html` class="${state === 'crashed' && 'is-crashed'}${isWitness && ' is-witness'}" data-node="${node}"`
}

function rowHead(record: ScriptRecord, { node, state }: FrameNode, marks: ReadonlyMap<string, string>): Content {
  const alias = aliasOf(record, node)
  return [
    clipped(node, 40),
    marks.has(node) && ` (${marks.get(node)})`,
    state !== undefined && html` <small class="is-${state.replace(' ', '-')}">${ROLE_WORDS[state]}</small>`,
    alias !== undefined && html` <small class="alias">${clipped(alias, 40)}</small>`,
  ]
}

function holdingCell({ write }: FrameNode): Markup {
  if (write === undefined) return html`<span class="slot">not known</span>`
  const [look, what, how] = HOLDINGS[write]
  return html`<span class="slot chip ${look}"><b>${what}</b> <small>${how}</small></span>`
}

function has(entries: readonly EntryId[] | undefined, entry: EntryId | undefined): boolean {
  return entries?.some((each) => entry !== undefined && isSameId(each, entry)) === true
}

function chip(entry: StepEntry, { subject }: StepFrame, classes: readonly (string | false)[], remark: Content): Markup {
  const isSubject = has([entry], subject)
  const all = ['slot chip', termClass(entry), isSubject && 'is-subject', ...classes].filter(Boolean).join(' ')
  const star = isSubject && html`<span class="unseen">the entry under test: </span>`
  return html`<span class="${all}">${star}<b>${clipped(entry.what, 20)}</b> <small>term ${entry.term}${remark}</small></span>`
}

function entryCell({ node, entries, commit, gained }: FrameNode, index: number, frame: StepFrame): Markup {
  if (entries === undefined) return html`<span class="slot">not known</span>`
  const entry = entries.find((each) => each.index === index)
  if (entry === undefined) return html`<span class="slot"><span class="unseen">none</span></span>`
  const isCommitted = index <= commit
  const isDelivered = frame.messages.some(({ to, kind }) => to === node && kind === 'entry')
  const arrival = has(gained, entry) && `fresh ${isDelivered ? 'beat-2' : 'beat-1'}`
  const tick = isCommitted && html` <span aria-hidden="true">✓</span><span class="unseen">committed</span>`
  return chip(entry, frame, [isCommitted && 'is-committed', arrival], tick)
}

/** There is room for one entry, which is the one under test if the node has given that up. */
function removedCell({ overwritten, lost }: FrameNode, indexes: readonly number[], frame: StepFrame): Content {
  const entry = overwritten.find((each) => has([each], frame.subject)) ?? overwritten[0]
  if (entry === undefined) return undefined
  const slide = has(lost, entry) && `pushed by-${indexes.length - indexes.indexOf(entry.index)}`
  return chip(entry, frame, ['gone', slide], overwritten.length > 1 && `, +${overwritten.length - 1}`)
}

/** Says in words where the drawing has the entry under test. */
function tally({ nodes, subject }: StepFrame): string {
  const readable = nodes.filter(({ entries }) => entries !== undefined)
  const holders = readable.filter(({ entries }) => has(entries, subject))
  const knowing = holders.filter(({ commit }) => commit >= (subject?.index ?? 0)).map(({ node }) => node)
  const logs = `${readable.length} logs${readable.length < nodes.length ? ' that are known' : ''}`
  if (readable.length === 0) return 'No log is known in this step.'
  if (holders.length === 0) {
    const isGone = nodes.some(({ overwritten }) => has(overwritten, subject))
    return `The ★ entry is ${isGone ? 'left ' : ''}in none of the ${logs}.`
  }
  const where = knowing.length === nodes.length ? 'every node' : listed(knowing)
  const commit = knowing.length === 0 ? 'none shows it as committed' : `is committed at ${where}`
  const share = holders.length === readable.length ? 'all' : `${holders.length} of the`
  return `The ★ entry is in ${share} ${logs}, and ${commit}.`
}

export function logsKey(frames: readonly StepFrame[]): Content {
  const names = frames.flatMap(({ nodes }) => nodes.flatMap(({ entries = [] }) => entries.map(({ what }) => what)))
  const sample = (classes: string, meaning: string) =>
    html`<span><span class="chip ${classes}"></span>${meaning}</span>`
  return [
    html`<span>★ the entry under test</span>`,
    sample('', 'stored'),
    sample('is-committed', '✓ known to be committed at this node'),
    html`<span>An entry is written (term, index). A term is one leader’s time in office, and has a colour.</span>`,
    names.includes('no-op') && html`<span>A no-op is the empty entry that begins a term.</span>`,
    names.includes('other') && html`<span>“Other” entries do not concern the case.</span>`,
  ]
}
