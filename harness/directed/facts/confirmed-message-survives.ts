/**
 * Judges the scenario confirmed-message-survives from the clients' history and the reported terms. The message must
 * have been confirmed while one member was cut off, and must still be delivered after the leader is killed.
 */
import { acknowledgedBefore, named, operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { type Finding, fact, proved, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../contracts/script.ts'
import type { Fact } from '../../core/fact.ts'
import type { History } from '../../core/history/history.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import { messagesIn } from '../queue-steps.ts'

export function facts(notes: ScriptNotes, { history }: ScriptEvidence): readonly Fact[] {
  return [
    fact('reached', 'acknowledged-before-the-kill', acknowledgedBefore(notes, history, 'killed L')),
    fact('reached', 'one-member-cut-off-before-it', cutOffBefore(notes, history)),
    fact('reached', 'a-later-term-began', laterTerm(notes)),
    fact('held', 'new-leader-delivers-it', delivered(notes, history, ['read'], 'the new leader delivers it')),
    fact(
      'held',
      'delivered-in-the-end',
      delivered(notes, history, named(notes, 'final-'), 'not acknowledged by who died with it, it comes again'),
    ),
  ]
}

/** Checks that the partition was in force before the message was published. */
function cutOffBefore(notes: ScriptNotes, history: History): Finding {
  const write = operationOf(notes, history, 'write')?.invocation
  const cutNs = notes.moments.find(({ name }) => name === 'F2 cut off')?.timeNs
  if (write === undefined || cutNs === undefined) return unknown('the cut or the message is not recorded')
  const proofs = [{ op: write.index, shows: `published at ${(write.time / 1e9).toFixed(3)} s` }]
  const sentence = `${notes.roles['F2']} dropped all that came from ${notes.roles['L']} from ${(cutNs / 1e9).toFixed(3)} s on`
  return cutNs <= write.time ? proved(sentence, proofs) : refuted(sentence, proofs)
}

/** Checks that the nodes reported a higher term at the end than before the crash. */
function laterTerm({ roles: { L, W }, numbers: { T, T2 } }: ScriptNotes): Finding {
  if (L === undefined || W === undefined || T === undefined || T2 === undefined)
    return unknown('who led before and at the end is not recorded')
  const sentence = `${L} led in term ${T}, ${W} in term ${T2}`
  return T2 > T ? proved(sentence) : refuted(`no later term began: ${sentence}`)
}

/** Checks that one of the named consumers received the message. */
function delivered(notes: ScriptNotes, history: History, names: readonly string[], what: string): Finding {
  const sent = operationOf(notes, history, 'write')
  if (sent?.completion?.type !== 'ok') return unknown('the message was not confirmed')
  const received = names.flatMap((name) => {
    const completion = operationOf(notes, history, name)?.completion
    return completion?.type === 'ok' ? [completion] : []
  })
  if (received.length === 0) return unknown('no consumer is recorded')
  const proofs = received.map(({ index, node, value }) => ({
    op: index,
    shows: `${node ?? '?'} delivered ${JSON.stringify(messagesIn(value))}`,
  }))
  const message = sent.invocation.value
  return received.some(({ value }) => messagesIn(value).includes(message))
    ? proved(what, proofs)
    : refuted(`message ${JSON.stringify(message)}, which was confirmed, did not come`, proofs)
}
