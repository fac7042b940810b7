/**
 * Judges the scenario confirmed-message-survives from Ra's files and the clients' history. The message must have been
 * confirmed while one member lacked it. Its entry must survive the leader, and the message must be delivered.
 */
import { acknowledgedBefore, named, operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { inCopy, laterTermFollows, notInCopy } from '../../../checkers/raft/facts/copy-facts.ts'
import { fact, proved, type Ruling, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { SCRIPT_KEY } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { logIn, ofFiles, subjectOf } from '../../../nemesis/scenarios/evidence-of.ts'
import { delivered, entryKept } from './queue-facts.ts'

export function facts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes, role } = subjectOf(notes, evidence)
  const before = logIn(evidence, SCRIPT_KEY, 'acknowledged')
  return [
    fact('reached', 'acknowledged-before-the-kill', acknowledgedBefore(notes, history, 'killed L')),
    fact('reached', 'one-member-cut-off-before-it', cutOffBefore(notes, history)),
    fact('reached', 'a-later-term-began', laterTerm(notes)),
    ...ofFiles(
      notes,
      raft,
      fact('reached', 'held-by-leader-and-follower', inCopy(before, [role('L'), role('F1')], id, write)),
      fact('reached', 'other-follower-lacked-it', notInCopy(before, [role('F2')], id)),
      fact('reached', 'later-term-in-every-log', laterTermFollows(raft, nodes, id)),
      fact('held', 'entry-survives', entryKept(raft, nodes, id, write)),
    ),
    fact('held', 'new-leader-delivers-it', delivered(notes, history, ['read'], 'the new leader delivers it')),
    fact('held', 'delivered-in-the-end', deliveredInTheEnd(notes, history)),
  ]
}

/** Checks that the message is delivered. The first consumer normally crashes on it, but acks it if it comes alone or near the deadline. */
function deliveredInTheEnd(notes: ScriptNotes, history: History): Ruling {
  const message = operationOf(notes, history, 'write')?.invocation.value
  const read = operationOf(notes, history, 'read')?.completion?.value ?? {}
  const { deliveries = [] } = read as { readonly deliveries?: readonly (readonly unknown[])[] }
  return deliveries.some(([each, , , acknowledged]) => each === message && acknowledged === 1)
    ? delivered(notes, history, ['read'], 'its first consumer acknowledged it, so it was not due again')
    : delivered(notes, history, named(notes, 'final-'), 'it is delivered when the queue is drained')
}

/** Checks that the partition was in force before the message was published. */
function cutOffBefore(notes: ScriptNotes, history: History): Ruling {
  const write = operationOf(notes, history, 'write')?.invocation
  const cutNs = notes.moments.find(({ name }) => name === 'F2 cut off')?.timeNs
  if (write === undefined || cutNs === undefined) return unknown('the cut or the message is not recorded')
  const proofs = [{ op: write.index, shows: `published at ${(write.time / 1e9).toFixed(3)} s` }]
  const sentence = `${notes.roles['F2']} dropped all that came from ${notes.roles['L']} from ${(cutNs / 1e9).toFixed(3)} s on`
  return cutNs <= write.time ? proved(sentence, proofs) : refuted(sentence, proofs)
}

/** Checks that the nodes reported a higher term at the end than before the crash. */
function laterTerm({ roles: { L, W }, numbers: { T, T2 } }: ScriptNotes): Ruling {
  if (L === undefined || W === undefined || T === undefined || T2 === undefined)
    return unknown('who led before and at the end is not recorded')
  const sentence = `${L} led in term ${T}, ${W} in term ${T2}`
  return T2 > T ? proved(sentence) : refuted(`no later term began: ${sentence}`)
}
