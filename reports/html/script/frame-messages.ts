/** Chooses the recorded messages between the nodes that explain one frame. An attempt without a trace has none. */
import type { Fact } from '../../../harness/core/fact.ts'
import { arrived, type EntryId, isSameId, type TraceRecord } from '../../../harness/core/raft/message.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { NodeLogView } from '../../../harness/core/sequence.ts'

export type FrameMessage = {
  /** The message's position in the trace. */
  readonly n: number
  readonly from: string
  readonly to: string
  readonly kind: 'entry' | 'blocked' | 'vote' | 'refusal'
  /** The entry that the message delivered, or that was kept from its receiver. */
  readonly entry?: EntryId
  readonly isWitness?: boolean
}

type ChangedLog = NodeLogView & { readonly gained: readonly EntryId[] }

type StepChanges = {
  readonly facts: readonly Fact[]
  readonly subject: EntryId | undefined
  readonly before: readonly NodeLogView[]
  readonly nodes: readonly ChangedLog[]
}

export function messagesOf({ messages }: ScriptRecord, changes: StepChanges): readonly FrameMessage[] {
  const { nodes, subject } = changes
  if (subject === undefined) return []
  const all = [
    ...nodes.flatMap((log) => delivery(messages, log, nodes)),
    ...blocked(messages, subject, changes),
    ...votes(messages, changes),
  ]
  // Two arrows in one direction would cover each other.
  return all.filter(({ from, to }, i) => all.findIndex((other) => other.from === from && other.to === to) === i)
}

function shown({ n, message: { from, to } }: TraceRecord, kind: FrameMessage['kind'], entry?: EntryId): FrameMessage {
  return { n, from, to, kind, ...(entry && { entry }) }
}

function has(entries: readonly EntryId[] | undefined, entry: EntryId): boolean {
  return entries?.some((each) => isSameId(each, entry)) === true
}

/** Finds the message that first brought the node one of its new entries, if the frame shows the sender alive and with that entry. */
function delivery(
  trace: readonly TraceRecord[],
  { node, gained }: ChangedLog,
  nodes: readonly ChangedLog[],
): readonly FrameMessage[] {
  for (const entry of gained) {
    const first = trace.find(
      (each) => each.message.to === node && arrived(each) && has(each.delivered ?? each.message.entries, entry),
    )
    const sender = nodes.find((each) => each.node === first?.message.from)
    if (first && sender?.state !== 'crashed' && has(sender?.entries, entry)) return [shown(first, 'entry', entry)]
  }
  return []
}

/** In the frame in which the entry under test appears, finds the messages of its term that failed to bring it to the other nodes. */
function blocked(trace: readonly TraceRecord[], subject: EntryId, changes: StepChanges): readonly FrameMessage[] {
  const holders = changes.nodes.filter(({ gained }) => has(gained, subject)).map(({ node }) => node)
  if (changes.before.some(({ entries }) => has(entries, subject))) return []
  return trace.flatMap((each) => {
    const { from, to, term, entries } = each.message
    const isKeptBack = has(entries, subject) && !(arrived(each) && has(each.delivered ?? entries, subject))
    const isShown = isKeptBack && term === subject.term && holders.includes(from) && !holders.includes(to)
    return isShown ? [shown(each, 'blocked', subject)] : []
  })
}

/** Finds the votes that the step's facts cite, and those of the term in which a new leader appended its newest entry. */
function votes(trace: readonly TraceRecord[], { facts, before, nodes }: StepChanges): readonly FrameMessage[] {
  const cited = facts.flatMap(({ proofs }) => proofs.flatMap((proof) => ('trace' in proof ? [proof.trace] : [])))
  const elected = nodes.find(
    ({ node, state }) => state === 'leads' && before.some((each) => each.node === node && each.state !== state),
  )
  return trace.flatMap((each) => {
    const { type, to, term, reject } = each.message
    const isOfElection = type === 'vote-reply' && to === elected?.node && term === elected.gained.at(-1)?.term
    const isCited = (type === 'vote-reply' || type === 'pre-vote-reply') && cited.includes(each.n)
    return arrived(each) && (isOfElection || isCited) ? [shown(each, reject ? 'refusal' : 'vote')] : []
  })
}
