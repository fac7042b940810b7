/** Checks that the scenarios on quorum queues share: what became of a message's entry, and who received the message. */
import { operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { neverCommitted } from '../../../checkers/raft/facts/commit-facts.ts'
import { entryWith, inCopy } from '../../../checkers/raft/facts/copy-facts.ts'
import { survives } from '../../../checkers/raft/facts/fate-facts.ts'
import {
  fromLogs,
  inLog,
  proved,
  type Ruling,
  refuted,
  unknown,
  witnessed,
} from '../../../checkers/raft/facts/sentences.ts'
import type { Proof } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import type { MemberLog, RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LoggedWrite } from '../../../harness/core/raft/log.ts'
import { type EntryId, idText } from '../../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { leftNothing, messagesIn } from './queue-steps.ts'

const PROOFS_MAX = 20

/**
 * Checks that every member's final log has the entry, and that the entry still holds the published message. Matching
 * the term and index is not enough, because members that have lost their logs reuse both.
 */
export function entryKept(
  raft: RaftEvidence,
  nodes: readonly string[],
  id: EntryId,
  write: LoggedWrite | undefined,
): Ruling {
  return fromLogs(raft, nodes, (logs) => {
    // If no member's log has the message, it is lost for good. Otherwise a member that lacks it may just be lagging.
    if (logs.every((log) => entryWith(log, write) === undefined))
      return witnessed(
        `no member has message ${write?.value} any more, which was the entry ${idText(id)}`,
        logs.flatMap((log) => insteadOf(log, id)),
      )
    const [kept, same] = [survives(raft, nodes, id), inCopy(raft, nodes, id, write)]
    return kept.status === 'proved' && same.status !== 'proved' ? same : kept
  })
}

function insteadOf({ node, events }: MemberLog, { index }: EntryId): readonly Proof[] {
  const other = events.findLast((event) => event.type === 'entry' && event.index === index)
  const shown = other ?? events.at(-1)
  const text = shown?.type === 'entry' ? `has ${idText(shown)}` : `has no entry at index ${index}`
  return shown === undefined ? [] : [inLog(node, shown.place, `${node} ${text}`)]
}

/**
 * Checks that the nodes' Ra files do not show the entry as applied. Ra stores only its latest applied index, so this
 * misses an entry that was applied earlier and then overwritten.
 */
export function notApplied(files: RaftEvidence, nodes: readonly string[], id: EntryId, when: string): Ruling {
  const finding = neverCommitted(files, nodes, id)
  return finding.status === 'proved'
    ? proved(`${when}, the files of ${nodes.join(', ')} do not show the entry ${idText(id)} as applied`)
    : finding
}

/** A message counts as never delivered only if a drain emptied the queue. Returns `finding` in that case, and otherwise unknown. */
export function onceDrained(history: History, finding: Ruling): Ruling {
  return receipts(history).some(({ f, value }) => f === 'drain' && leftNothing(value))
    ? finding
    : unknown(`${finding.sentence}, but no drain found the queue empty`, finding.proofs)
}

/** Returns the completions of all consumes and drains that were answered. */
export function receipts(history: History): readonly ClientOp[] {
  return [...history.ops()].filter(
    (op): op is ClientOp => isClientOp(op) && op.type === 'ok' && (op.f === 'consume' || op.f === 'drain'),
  )
}

export function receiptProof({ index, node, value }: ClientOp) {
  return { op: index, shows: `${node ?? '?'} delivered ${JSON.stringify(messagesIn(value))}` }
}

/** Checks that the message under test was received by one of the consume or drain operations labelled `names`. */
export function received(notes: ScriptNotes, history: History, names: readonly string[], what: string): Ruling {
  const message = operationOf(notes, history, 'write')?.invocation.value
  if (message === undefined) return unknown('the message is not recorded')
  const completions = names.flatMap((name) => {
    const completion = operationOf(notes, history, name)?.completion
    return completion?.type === 'ok' ? [completion] : []
  })
  if (completions.length === 0) return unknown('no consumer is recorded')
  const proofs = completions.map(receiptProof)
  if (completions.some(({ value }) => messagesIn(value).includes(message))) return proved(what, proofs)
  const missing = refuted(`message ${JSON.stringify(message)} was not delivered`, proofs)
  return completions.some(({ f }) => f === 'drain') ? onceDrained(history, missing) : missing
}

/** Checks that the message under test was confirmed, and that one of the operations labelled `names` received it. */
export function delivered(notes: ScriptNotes, history: History, names: readonly string[], what: string): Ruling {
  return operationOf(notes, history, 'write')?.completion?.type === 'ok'
    ? received(notes, history, names, what)
    : unknown('the message was not confirmed')
}

/** Checks that every confirmed message in the history was delivered to some consumer. */
export function allDelivered(history: History): Ruling {
  const messages = new Set(receipts(history).flatMap(({ value }) => messagesIn(value)))
  const confirms = [...history.ops()].filter((op) => isClientOp(op) && op.type === 'ok' && op.f === 'publish')
  if (confirms.length === 0) return unknown('no message was confirmed')
  const lost = confirms.filter(({ value }) => !messages.has(value as number))
  const proofs = lost
    .slice(0, PROOFS_MAX)
    .map(({ value, index }) => ({ op: index, shows: `message ${value} was confirmed` }))
  return lost.length === 0
    ? proved(`all ${confirms.length} confirmed messages were delivered`)
    : onceDrained(
        history,
        refuted(`${lost.length} of ${confirms.length} confirmed messages were delivered to nobody`, proofs),
      )
}
