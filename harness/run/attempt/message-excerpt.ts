/**
 * Selects the messages of a trace that explain an attempt: those that rules affected, the elections, and the appends
 * and acknowledgements of the scripted entry.
 */
import type { Fact } from '../../core/fact.ts'
import type { RaftMessage, Trace, TraceRecord } from '../../core/raft/message.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'

const MESSAGES_MAX = 120
/** At most this many copies of a message are shown, because a leader resends an append many times. */
const COPIES_MAX = 1

type Excerpt = { readonly messages: readonly TraceRecord[]; readonly leftOut: number }

/**
 * Returns the Raft messages to show in the report, in order. It omits those from terms before the script's first
 * leader, and repeats on the same link. ReadIndex traffic appears only if one of the scenario's checks cites it as
 * proof.
 */
export function messageExcerpt(
  { numbers }: ScriptNotes,
  trace: Trace | undefined,
  facts: readonly Fact[] = [],
): Excerpt {
  if (trace === undefined) return { messages: [], leftOut: 0 }
  const { T = 0, i = 0 } = numbers
  const copies = new Map<string, number>()
  const cited = new Set(facts.flatMap(({ proofs }) => proofs.flatMap((proof) => ('trace' in proof ? proof.trace : []))))
  const relevant = trace.records.filter((record) => {
    if (record.message.readId !== undefined && cited.has(record.n)) return true
    // Skip irrelevant messages, and those from the cluster's startup, whose times are negative.
    if (record.timeNs < 0 || !isRelevant(record, T, i)) return false
    const key = copyKey(record)
    const count = (copies.get(key) ?? 0) + 1
    copies.set(key, count)
    return count <= COPIES_MAX
  })
  const messages = relevant.slice(0, MESSAGES_MAX)
  return { messages, leftOut: trace.records.length - messages.length }
}

function isRelevant({ message, fate, delivered }: TraceRecord, term: number, index: number): boolean {
  const { type } = message
  if (message.term < term) return false
  if (
    type === 'pre-vote' ||
    type === 'vote' ||
    type === 'pre-vote-reply' ||
    type === 'vote-reply' ||
    type === 'snapshot'
  )
    return message.term > term || message.reject
  if (type === 'append') {
    const last = message.entries.at(-1)?.index ?? 0
    const isAbout = last >= index || (delivered !== undefined && delivered.length < message.entries.length)
    return isAbout || (fate !== 'passed' && message.commit >= index)
  }
  if (type === 'append-reply') return !message.reject && message.index >= index
  return type === 'heartbeat' && fate === 'dropped'
}

/**
 * Returns a key that is equal for a message and its resends: the same link, type, term and log position, and the same
 * fate, such as dropped.
 */
function copyKey({ message, fate }: TraceRecord): string {
  const { from, to, type, term, reject, commit, index }: RaftMessage = message
  const last = message.entries.at(-1)?.index ?? 0
  const body = type === 'append' ? `${last} ${commit}` : type === 'append-reply' ? index : ''
  return `${from} ${to} ${type} ${term} ${fate} ${reject} ${body}`
}
