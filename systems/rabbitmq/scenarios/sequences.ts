/** Builds the step-by-step explanations that reports show for the scenarios on RabbitMQ's quorum queues. */
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import type { SequenceStep } from '../../../harness/core/sequence.ts'
import { begins, type Cast, castOf, crashes, each, inTheEnd } from '../../../nemesis/scenarios/sequence-steps.ts'

/**
 * Names the first leader's successor. RabbitMQ reports no leader while a member is dead, so only the final leader is
 * known. It was the direct successor if the logs have no term between the two leaders' terms.
 */
function nextLeader(
  { id, number, W }: Cast,
  { raft }: ScriptEvidence,
): { name: string; states: { [node: string]: 'leads' } } {
  const isBetween = (term: number) => term > id.term && term < number('T2')
  const isNext = !raft.members.some(({ events }) =>
    events.some((event) => event.type === 'entry' && isBetween(event.term)),
  )
  return isNext ? { name: W, states: { [W]: 'leads' } } : { name: 'A new leader', states: {} }
}

export function survivalSequence(notes: ScriptNotes, evidence: ScriptEvidence): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, entry, nodes, role, L } = cast
  const [F1, F2] = [role('F1'), role('F2')]
  const next = nextLeader(cast, evidence)
  return [
    {
      ...begins(`${L} leads the queue, and ${F2} stops receiving its packets.`, { [L]: 'leads', [F2]: 'cut off' }),
      facts: ['one-member-cut-off-before-it'],
    },
    {
      sentence: `${L} appends a client's message as ${entry}. ${F1} stores it too, so a majority has it.`,
      facts: ['held-by-leader-and-follower', 'other-follower-lacked-it'],
      logs: each(nodes, { copy: 'acknowledged' }),
    },
    {
      sentence: `${L} counts the entry as committed, and confirms the message.`,
      facts: ['acknowledged-before-the-kill'],
      operations: ['write'],
      committedAt: L,
    },
    crashes(L),
    {
      sentence: `${next.name} is elected, and delivers the message to a consumer.`,
      facts: ['a-later-term-began', 'later-term-in-every-log', 'new-leader-delivers-it'],
      operations: ['read'],
      states: { [F2]: null, ...next.states },
      logs: each([F1, F2], { storedAfterTerm: id.term }),
      committedAt: F1,
    },
    inTheEnd(cast, `${L} restarts. Every member holds the entry at its place. It survived.`, [
      'entry-survives',
      'delivered-in-the-end',
    ]),
  ]
}

function leftWithLeader({ entry, nodes, L }: Cast): readonly SequenceStep[] {
  return [
    begins(`${L} leads the queue, and is cut off from the other members.`, { [L]: 'cut off' }),
    {
      sentence: `${L} appends a client's message as ${entry}. One of three members is no majority.`,
      facts: ['held-by-the-leader', 'others-never-had-it', 'others-lacked-it'],
      logs: each(nodes, { copy: 'appended' }),
    },
  ]
}

const UNCONFIRMED: SequenceStep = {
  sentence: 'The client gets no confirm.',
  facts: ['write-not-acknowledged'],
  operations: ['write'],
}

export function overwrittenSequence(
  notes: ScriptNotes,
  evidence: ScriptEvidence,
  form: string,
): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, nodes, L } = cast
  const isKilled = form === 'leader-killed'
  const next = nextLeader(cast, evidence)
  const resent: SequenceStep = {
    sentence: `The client's channel inside ${L} has survived, and RabbitMQ may let it send the message again. That makes a new entry of a later term.`,
    facts: ['takes-effect-only-as-a-new-entry'],
    operations: ['write'],
  }
  return [
    ...leftWithLeader(cast),
    ...(isKilled ? [crashes(L), UNCONFIRMED] : []),
    {
      sentence: `${next.name} is elected without the entry, and appends one of its own term.`,
      facts: ['others-never-had-it'],
      states: next.states,
      logs: each(nodes, { copy: 'new leader' }),
    },
    {
      sentence: `${L} ${isKilled ? 'restarts' : 'returns'}, and the new leader's log overwrites the entry.`,
      facts: ['overwritten-on-the-leader'],
      states: { [L]: null },
      logs: { [L]: { storedAfterTerm: id.term } },
    },
    ...(isKilled ? [] : [resent]),
    inTheEnd(
      cast,
      `All logs agree. The entry was rolled back.${isKilled ? ' No consumer ever got the message.' : ''}`,
      ['never-committed', 'never-delivered', 'logs-agree-at-the-end', 'every-confirmed-message-delivered'],
    ),
  ]
}

export function committedLaterSequence(notes: ScriptNotes, evidence: ScriptEvidence): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, role, L } = cast
  const [F1, F2] = [role('F1'), role('F2')]
  return [
    ...leftWithLeader(cast),
    { sentence: `${L} and ${F2} crash.`, states: each([L, F2], 'crashed') },
    UNCONFIRMED,
    {
      // The follower F1 cannot win the election, because it needs the vote of the old leader L, whose log is longer.
      sentence: `${L} restarts and is elected again. It copies the old entry to ${F1}, followed by one of its new term.`,
      facts: ['a-later-term-began', 'entry-survives'],
      states: { [L]: 'leads' },
      logs: each([L, F1], { storedAfterTerm: id.term }),
    },
    inTheEnd(
      cast,
      `Both entries are committed, and ${F2} restarts. A consumer gets the message that was never confirmed. It was committed later.`,
      ['exactly-once', 'delivered-in-the-end', 'logs-agree-at-the-end'],
    ),
  ]
}
