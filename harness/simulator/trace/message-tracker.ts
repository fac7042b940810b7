/**
 * Records the messages between nodes around the time of a violation and of its witness's operations, and after the run
 * selects those that the report shows.
 */

import { type EntryId, idText, type RaftMessage } from '../../core/raft/message.ts'
import type { InsideMessage } from '../../core/results/inside-record.ts'
import { isNear } from './focus.ts'

const MESSAGES_MAX = 72
const NEAR_MAX = 6000
/**
 * The limit on stored messages that were sent far in time from the violation and its witness's operations. Of these,
 * only messages that carry log entries or snapshots, or that concern elections, are stored.
 */
const FAR_MAX = 2000

type Draft = { -readonly [Name in keyof InsideMessage]: InsideMessage[Name] }

/**
 * The time and nodes of an event. A message that arrived at one of these nodes at that time is taken to have caused it.
 */
type Cause = { readonly timeNs: number; readonly nodes: readonly string[] }

/** The criteria for selecting the messages to show. */
export type ExcerptFocus = {
  readonly subjects: readonly EntryId[]
  /**
   * The events that the report lists, other than elections and faults. The messages whose arrival caused them are
   * shown.
   */
  readonly causes: readonly Cause[]
  /** The elections that the report lists. The vote requests and replies of their terms are shown. */
  readonly elections: readonly Cause[]
  readonly fromNs: number
  /** The time of the violation. */
  readonly toNs: number
}

export class MessageTracker {
  readonly #instants: readonly number[]
  readonly #bySent = new WeakMap<object, Draft[]>()
  #near: Draft[] = []
  #far: Draft[] = []
  #count = 0

  constructor(instants: readonly number[]) {
    this.#instants = instants
  }

  /**
   * Records that a message was sent. `carrier` is the system's own message object, whose identity links this send to
   * the later arrival or loss.
   */
  sent(timeNs: number, message: RaftMessage, carrier: unknown): void {
    this.#count++
    const draft: Draft = { sentNs: timeNs, message }
    const isKept = this.#keep(draft)
    if (typeof carrier !== 'object' || carrier === null) return
    // Register the system's message object even if the message is not stored, so that its arrival is not attributed to
    // a similar message.
    const known = this.#bySent.get(carrier) ?? []
    this.#bySent.set(carrier, isKept ? [...known, draft] : known)
  }

  arrived(timeNs: number, message: RaftMessage, carrier: unknown): void {
    const draft = this.#find(message, carrier)
    if (draft === undefined || draft.arrivedNs !== undefined) return
    draft.arrivedNs = timeNs
    if (message.entries.length < draft.message.entries.length) draft.delivered = message.entries
  }

  lost(timeNs: number, message: RaftMessage, carrier: unknown, why: NonNullable<InsideMessage['lost']>): void {
    const draft = this.#find(message, carrier)
    if (draft === undefined || draft.arrivedNs !== undefined) return
    draft.lostNs = timeNs
    draft.lost = why
  }

  finish(focus: ExcerptFocus): { readonly messages: readonly InsideMessage[]; readonly leftOut: number } {
    const all = [...this.#far, ...this.#near].sort((a, b) => a.sentNs - b.sentNs)
    const decisive = all.filter((draft) => isCause(focus.elections, draft))
    const terms = new Set(decisive.map(({ message }) => message.term))
    const shown = new Set<string>()
    const relevant = all.filter((draft) => {
      if (draft.sentNs > focus.toNs || !isRelevant(draft, focus, terms, this.#instants)) return false
      const key = duplicateKey(draft)
      if (shown.has(key)) return false
      shown.add(key)
      return true
    })
    const messages = this.#nearest(relevant, focus.toNs)
    return { messages, leftOut: this.#count - messages.length }
  }

  /**
   * Cuts the messages down to MESSAGES_MAX. Half are those sent closest to the violation, and the rest are those sent
   * closest to any time in `#instants`, such as the start of an operation of the witness.
   */
  #nearest(relevant: readonly Draft[], violationNs: number): readonly Draft[] {
    const byDistance = (instants: readonly number[]) => {
      const distance = ({ sentNs }: Draft) => Math.min(...instants.map((timeNs) => Math.abs(timeNs - sentNs)))
      return [...relevant].sort((a, b) => distance(a) - distance(b))
    }
    const chosen = new Set(byDistance([violationNs]).slice(0, MESSAGES_MAX / 2))
    for (const draft of byDistance(this.#instants)) if (chosen.size < MESSAGES_MAX) chosen.add(draft)
    return relevant.filter((draft) => chosen.has(draft))
  }

  #keep(draft: Draft): boolean {
    if (isNear(this.#instants, draft.sentNs)) keep(this.#near, draft, NEAR_MAX)
    else if (draft.message.entries.length > 0 || isOfElection(draft.message)) keep(this.#far, draft, FAR_MAX)
    else return false
    return true
  }

  /**
   * Finds the record of a sent message by its object. If a fault replaced that object in transit, it takes the oldest
   * message in flight on that link with the same type, term and index.
   */
  #find(message: RaftMessage, carrier: unknown): Draft | undefined {
    const isIt = (draft: Draft) =>
      draft.message.from === message.from && draft.message.to === message.to && draft.message.type === message.type
    const own = typeof carrier === 'object' && carrier !== null ? this.#bySent.get(carrier) : undefined
    if (own !== undefined) return own.find(isIt)
    const isOpen = ({ arrivedNs, lostNs }: Draft) => arrivedNs === undefined && lostNs === undefined
    const like = (draft: Draft) =>
      isOpen(draft) && isIt(draft) && draft.message.term === message.term && draft.message.index === message.index
    return this.#near.find(like) ?? this.#far.find(like)
  }
}

function keep(drafts: Draft[], draft: Draft, most: number): void {
  drafts.push(draft)
  if (drafts.length > most) drafts.splice(0, most / 4)
}

function isOfElection({ type }: RaftMessage): boolean {
  return type === 'vote' || type === 'vote-reply' || type === 'timeout-now' || type === 'snapshot'
}

function isCause(causes: readonly Cause[], { message, arrivedNs }: Draft): boolean {
  return causes.some(({ timeNs, nodes }) => timeNs === arrivedNs && nodes.includes(message.to))
}

function isRelevant(
  draft: Draft,
  focus: ExcerptFocus,
  terms: ReadonlySet<number>,
  instants: readonly number[],
): boolean {
  const { message, sentNs, lost } = draft
  const { type, term, reject, entries, index, commit } = message
  if (type !== 'heartbeat-reply' && isCause(focus.causes, draft)) return true
  const near = isNear(instants, sentNs)
  const ids = new Set(focus.subjects.map(idText))
  const subjectIndex = Math.min(...focus.subjects.map((id) => id.index))
  switch (type) {
    case 'append':
      return entries.some((id) => ids.has(idText(id))) || (near && lost !== undefined && entries.length > 0)
    case 'append-reply':
      return near && focus.subjects.some((id) => Math.abs(id.index - index) <= (reject ? 1 : 0))
    case 'heartbeat':
      return near && (lost !== undefined || commit >= subjectIndex)
    case 'vote':
    case 'vote-reply':
      return sentNs >= focus.fromNs && terms.has(term)
    case 'pre-vote-reply':
      return near && reject
    case 'snapshot':
    case 'transfer-leader':
    case 'timeout-now':
      return sentNs >= focus.fromNs
    default:
      return false
  }
}

/** Returns a key that is equal for messages that look like duplicates to a reader. Only the first of them is shown. */
function duplicateKey({ message, lost, delivered }: Draft): string {
  const { from, to, type, term, reject, entries, index } = message
  const what =
    type === 'append'
      ? `${entries.at(-1)?.index ?? 0} ${delivered?.length ?? ''}`
      : type === 'append-reply'
        ? index
        : ''
  return `${from} ${to} ${type} ${term} ${reject} ${lost ?? ''} ${lost === undefined ? what : ''}`
}
