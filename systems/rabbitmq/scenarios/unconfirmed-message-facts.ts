/**
 * Checks the two scenarios in which a message reached only the leader. A RabbitMQ channel that outlives the leader sends the
 * message again. So the checks ask whether the log entry (term and index) was overwritten, and not whether the message is gone.
 */
import { named, operationOf, unacknowledged } from '../../../checkers/raft/facts/client-facts.ts'
import { entryWith, inCopy, laterTermFollows, notInCopy } from '../../../checkers/raft/facts/copy-facts.ts'
import { exactlyOnce, finalLogsAgree, overwrittenOn } from '../../../checkers/raft/facts/fate-facts.ts'
import { neverHeldBy } from '../../../checkers/raft/facts/holding-facts.ts'
import {
  all,
  fact,
  fromLogs,
  inLog,
  proved,
  type Ruling,
  refuted,
  unknown,
  witnessed,
} from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { SCRIPT_KEY } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import { idText } from '../../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { logIn, subjectOf } from '../../../nemesis/scenarios/evidence-of.ts'
import { allDelivered, entryKept, notApplied, onceDrained, receiptProof, receipts, received } from './queue-facts.ts'
import { messagesIn } from './queue-steps.ts'

export function overwrittenFacts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const { id, nodes, role } = subjectOf(notes, evidence)
  const isKilled = form === 'leader-killed'
  return [
    heldByLeader(notes, evidence),
    fact('reached', 'others-never-had-it', neverHeldBy(raft, [role('F1'), role('F2')], id)),
    ...(isKilled ? [fact('held', 'write-not-acknowledged', unacknowledged(notes, history))] : []),
    fact(
      'held',
      'overwritten-on-the-leader',
      overwrittenOn(raft, [role('L')], id, (term) => term > id.term),
    ),
    fact('held', 'never-committed', neverApplied(notes, evidence)),
    isKilled
      ? fact('held', 'never-delivered', neverDelivered(notes, evidence))
      : fact('held', 'takes-effect-only-as-a-new-entry', onlyAsNewEntry(notes, evidence)),
    fact('held', 'logs-agree-at-the-end', finalLogsAgree(raft, nodes, id.index)),
    fact('held', 'every-confirmed-message-delivered', allDelivered(history)),
  ]
}

export function committedLaterFacts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes, role } = subjectOf(notes, evidence)
  const followers = [role('F1'), role('F2')]
  return [
    heldByLeader(notes, evidence),
    fact('reached', 'others-lacked-it', notInCopy(logIn(evidence, SCRIPT_KEY, 'appended'), followers, id)),
    fact('reached', 'a-later-term-began', laterTermFollows(raft, nodes, id)),
    fact('held', 'write-not-acknowledged', unacknowledged(notes, history)),
    fact('held', 'entry-survives', entryKept(raft, nodes, id, write)),
    fact('held', 'exactly-once', exactlyOnce(raft, nodes, write)),
    fact(
      'held',
      'delivered-in-the-end',
      received(notes, history, named(notes, 'final-'), 'the message was delivered, although it was never confirmed'),
    ),
    fact('held', 'logs-agree-at-the-end', finalLogsAgree(raft, nodes, id.index)),
  ]
}

function heldByLeader(notes: ScriptNotes, evidence: ScriptEvidence): Fact {
  const { id, write, role } = subjectOf(notes, evidence)
  return fact('reached', 'held-by-the-leader', inCopy(logIn(evidence, SCRIPT_KEY, 'appended'), [role('L')], id, write))
}

/** Only the log copy from before the heal can show that the old leader applied the entry, which is overwritten afterwards. */
function neverApplied(notes: ScriptNotes, evidence: ScriptEvidence): Ruling {
  const { id, nodes, role } = subjectOf(notes, evidence)
  // The old leader was cut off and could receive no entries, so the copy of its log is as reliable as that of a stopped node.
  const cutOff = { ...logIn(evidence, SCRIPT_KEY, 'new leader'), atRest: true }
  const findings = [
    notApplied(cutOff, [role('L')], id, 'under the new leader'),
    notApplied(evidence.raft, nodes, id, 'at the end'),
  ]
  return all(
    `no files show the entry ${idText(id)} as applied, neither those of ${role('L')} while it was cut off nor any at the end`,
    findings,
  )
}

function neverDelivered(notes: ScriptNotes, { history }: ScriptEvidence): Ruling {
  const message = operationOf(notes, history, 'write')?.invocation.value
  const completions = receipts(history)
  if (message === undefined || completions.length === 0) return unknown('no consumer is recorded')
  const seen = completions.find(({ value }) => messagesIn(value).includes(message))
  return seen === undefined
    ? onceDrained(history, proved(`no consumer received message ${message}`, completions.map(receiptProof)))
    : witnessed(`message ${message} was delivered`, [receiptProof(seen)])
}

/** Checks that a message that was confirmed or delivered is in every log, in an entry of a later term. */
function onlyAsNewEntry(notes: ScriptNotes, evidence: ScriptEvidence): Ruling {
  const { id, write, nodes } = subjectOf(notes, evidence)
  const isConfirmed = operationOf(notes, evidence.history, 'write')?.completion?.type === 'ok'
  const unseen = neverDelivered(notes, evidence)
  if (!isConfirmed && unseen.status !== 'refuted') return unseen
  return fromLogs(evidence.raft, nodes, (logs) =>
    all(
      `the channel sent the message again, and every log has it in a term after ${id.term}`,
      logs.map((log) => {
        const entry = entryWith(log, write)
        return entry !== undefined && entry.term > id.term
          ? proved('', [inLog(log.node, entry.place, `${log.node} writes it as ${idText(entry)}`)])
          : refuted(
              `the message was ${isConfirmed ? 'confirmed' : 'delivered'}, but ${log.node} has it in no later term`,
            )
      }),
    ),
  )
}
