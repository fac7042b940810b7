/**
 * Judges the scenarios for etcd-io/etcd#20418 and #22652, in which a deposed leader may return a stale read. A leader
 * with the fix does not answer the read, but neither does one that has stepped down or stopped. An unanswered read
 * therefore counts as a pass only if the message trace shows that the old leader was working on it.
 */
import { operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import {
  fact,
  fromLogs,
  inLog,
  inTrace,
  proved,
  type Ruling,
  refuted,
  unknown,
  witnessed,
} from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ClientOp } from '../../../harness/core/history/op.ts'
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import { idText, type MessagePattern, matchesPattern, type TraceRecord } from '../../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { subjectOf } from '../../../nemesis/scenarios/evidence-of.ts'

type Situation = {
  readonly role: (name: string) => string
  readonly term: number
  readonly records: readonly TraceRecord[]
  /** The completion of the write, and the invocation and completion of the read at the old leader. */
  readonly written: ClientOp
  readonly asked: ClientOp
  readonly answered: ClientOp
}

export function afterRetryFacts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  return factsWith(notes, evidence, (situation) => fact('reached', 'retry-before-old-reply', lateMessages(situation)))
}

export function removedLeaderFacts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  return factsWith(notes, evidence, (situation) =>
    fact('reached', 'leader-removed-itself', removal(situation, evidence.raft, notes.numbers['i'] ?? 0)),
  )
}

function factsWith(
  notes: ScriptNotes,
  evidence: ScriptEvidence,
  cause: (situation: Situation) => Fact,
): readonly Fact[] {
  const written = operationOf(notes, evidence.history, 'write')?.completion
  const read = operationOf(notes, evidence.history, 'read')
  if (written === undefined || read?.completion === undefined)
    return [fact('reached', 'read-after-write', unknown('the write or the read is not recorded'))]
  const { role, id } = subjectOf(notes, evidence)
  const records = evidence.raft.trace?.records ?? []
  const situation = { role, term: id.term, records, written, asked: read.invocation, answered: read.completion }
  return [
    cause(situation),
    fact('reached', 'read-after-write', readAfterWrite(situation)),
    fact('reached', 'old-leader-got-read', oldLeaderGotRead(situation)),
    fact('held', 'read-is-not-stale', notStale(situation)),
  ]
}

function readAfterWrite({ written, asked }: Situation): Ruling {
  const proofs = [
    { op: written.index, shows: `the write ends ${written.type}` },
    { op: asked.index, shows: 'the read begins' },
  ]
  if (written.type !== 'ok' || written.index > asked.index)
    return refuted('the write was not acknowledged before the read began', proofs)
  const ms = ((asked.time - written.time) / 1e6).toFixed(1)
  return proved(`the read began ${ms} ms after ${written.node} had acknowledged the write`, proofs)
}

function oldLeaderGotRead(situation: Situation): Ruling {
  const { role, term, records, asked, answered } = situation
  const readIdNotIn = records.flatMap(({ timeNs, message }) => (timeNs < asked.time ? (message.readId ?? []) : []))
  const heartbeat = heartbeatDuringRead(situation, { sinceNs: asked.time, readIdNotIn })
  if (heartbeat !== undefined)
    return proved(`${role('L')} asked for a quorum for the read, as leader of term ${term}`, [cited(heartbeat)])
  if (answered.type === 'ok')
    return proved(`${role('L')} answered the read`, [{ op: answered.index, shows: 'the read ends ok' }])
  return unknown(`${role('L')} neither answered the read nor asked for a quorum: it may have stepped down or stopped`)
}

function notStale({ written, answered }: Situation): Ruling {
  const { index: op, node, error } = answered
  if (answered.type !== 'ok') return proved(`${node} returned no value`, [{ op, shows: error?.code ?? answered.type }])
  if (written.type !== 'ok') return unknown('the write has no revision to compare with')
  const [revision, value] = answered.value as readonly [number, number | null]
  const [newRevision, newValue] = written.value as readonly [number, number]
  const seen = `${node} returned the value ${value} of revision ${revision}`
  const proofs = [{ op, shows: seen }]
  if (revision >= newRevision) return proved(seen, proofs)
  return witnessed(
    `${seen}, although ${written.node} had acknowledged the value ${newValue} of revision ${newRevision} before the read began`,
    proofs,
  )
}

function lateMessages(situation: Situation): Ruling {
  const { role, records, asked, answered } = situation
  const [L, F, G] = [role('L'), role('F'), role('G')]
  const find = (pattern: MessagePattern) => records.find((record) => matchesPattern(pattern, record))
  const request = { type: 'read-index', from: [F], to: [L] } as const
  const reply = { type: 'heartbeat-reply', from: [G], to: [L], readIdNotIn: [] } as const
  const sentReply = find({ ...reply, fates: ['held'] })
  const sentRetry = find({ ...request, fates: ['held'] })
  const original = records.findLast((record) => record.n < (sentRetry?.n ?? 0) && matchesPattern(request, record))
  const retry = find({ ...request, fates: ['released'], sinceNs: asked.time })
  const oldReply = retry && find({ ...reply, fates: ['released'], sinceNs: retry.timeNs })
  if (!original || !sentReply || !sentRetry || !retry || !oldReply || oldReply.timeNs > answered.time)
    return unknown(`the trace does not show that the retry and then an old reply reached ${L} during the read`)
  const proofs = [original, sentReply, sentRetry, retry, oldReply].map(cited)
  if (answered.type !== 'ok' && heartbeatDuringRead(situation, { sinceNs: oldReply.timeNs }) === undefined)
    return unknown(`${L} may have stepped down before the old reply arrived`, proofs)
  const id = retry.message.readId === original.message.readId ? 'the same id' : 'a new id'
  return proved(
    `${F} repeated its request with ${id}; during the read ${L} got that copy, then an old reply of ${G}`,
    proofs,
  )
}

/**
 * Checks in the follower's log that the leader proposed its own removal in its own term. The script requests only one
 * membership change, so the first one at or after `index` is that removal.
 */
function removal({ role, term }: Situation, raft: RaftEvidence, index: number): Ruling {
  return fromLogs(raft, [role('F')], ([log]) => {
    const entry = log?.events.find(
      (event) => event.type === 'entry' && event.kind === 'membership' && event.index >= index,
    )
    if (entry?.type !== 'entry') return refuted(`the log of ${role('F')} has no change of members`)
    const proofs = [inLog(role('F'), entry.place, `change of members ${idText(entry)}`)]
    return entry.term === term
      ? proved(`${role('L')} proposed its removal as leader of term ${term}`, proofs)
      : refuted(`the leader changed before the removal, which has term ${entry.term}`, proofs)
  })
}

function heartbeatDuringRead(
  { role, term, records, answered }: Situation,
  more: Partial<MessagePattern>,
): TraceRecord | undefined {
  const pattern: MessagePattern = {
    type: 'heartbeat',
    from: [role('L')],
    termAtMost: term,
    fates: ['dropped'],
    ...more,
  }
  return records.find((record) => record.timeNs <= answered.time && matchesPattern(pattern, record))
}

function cited(record: TraceRecord) {
  const { type, from, readId } = record.message
  return inTrace(record, `${type} of ${from} with id ${readId}, ${record.fate}`)
}
