/** Describes Kafka's scripted tests step by step for the report, from mid-run log copies, since Kafka truncates overwritten records. */

import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import type { NodeBadge, SequenceStep } from '../../../harness/core/sequence.ts'
import { begins, castOf, crashes, each, inTheEnd } from '../../../nemesis/scenarios/sequence-steps.ts'
import { showsIt } from './record-facts.ts'

const NOT_RAFT =
  'A partition does not use Raft: it commits what all replicas in sync have. Its epochs are shown as terms.'

function kafkaCast(notes: ScriptNotes, evidence: ScriptEvidence, form: string) {
  const cast = castOf(notes, evidence)
  const isMetadata = form === 'metadata'
  return {
    ...cast,
    isMetadata,
    F1: cast.role('F1'),
    F2: cast.role('F2'),
    leads: (and: string, states: { readonly [node: string]: NodeBadge }): SequenceStep =>
      isMetadata
        ? { sentence: `${cast.L} leads the metadata log as the active controller, and ${and}.`, states }
        : begins(`${cast.L} leads the partition, and ${and}. ${NOT_RAFT}`, states),
    appends: `${cast.L} appends ${isMetadata ? 'the creation of a topic' : "a client's record"} as ${cast.entry}`,
    // Hide the final polls if the scenario tests the metadata log, because they read an ordinary partition.
    ends: (sentence: string, facts: readonly string[]) => ({
      ...inTheEnd(cast, `${sentence}${isMetadata ? '' : ' Higher values are later records.'}`, facts),
      ...(isMetadata && { operations: [] }),
    }),
  }
}

export function survivalSequence(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly SequenceStep[] {
  const { id, nodes, isMetadata, leads, appends, L, F1, F2, W, ends } = kafkaCast(notes, evidence, form)
  const stored = isMetadata
    ? `${F1} stores it too, so a majority has it`
    : `${F1} and ${F2} store it too, so all replicas have it`
  return [
    leads(isMetadata ? `cannot reach ${F2}` : 'a client sends it a record', {
      [L]: 'leads',
      ...(isMetadata && { [F2]: 'cut off' }),
    }),
    {
      sentence: `${appends}. ${stored}.`,
      facts: ['followers-held-the-entry', 'a-majority-held-the-entry', 'third-node-lacked-it'],
      logs: each(isMetadata ? [L, F1] : nodes, { stored: id }),
    },
    {
      sentence: `${L} counts the entry as committed, and acknowledges it.${isMetadata ? '' : ' No follower has stored that it is committed.'}`,
      facts: ['acknowledged-before-the-kill', 'commit-not-stored-by-survivors'],
      operations: ['write'],
      logs: each(nodes, { copy: isMetadata ? 'acknowledged' : 'killed L' }),
      committedAt: L,
    },
    crashes(L),
    {
      sentence: `${W} becomes the leader${isMetadata ? '' : ', and a consumer gets the record from it'}.`,
      facts: ['another-leads-in-a-later-epoch', 'another-leader-wrote', 'new-leader-has-it'],
      operations: ['read'],
      states: { [F2]: null, [W]: 'leads' },
      ...(isMetadata ? { logs: { [W]: { storedAfterTerm: id.term } } } : { committedAt: W }),
    },
    ends(`${L} restarts. Every node holds the entry at its place, exactly once. It survived.`, [
      'entry-survives',
      'exactly-once',
      'every-node-shows-it-in-the-end',
    ]),
  ]
}

export function overwrittenSequence(
  notes: ScriptNotes,
  evidence: ScriptEvidence,
  form: string,
): readonly SequenceStep[] {
  const { nodes, isMetadata, leads, appends, L, W, ends } = kafkaCast(notes, evidence, form)
  // A write to the metadata log times out while the leader is cut off. A write to a topic is answered after the network heals.
  const unanswered: SequenceStep = {
    sentence: `${isMetadata ? '' : `${L} can reach the others again. `}The entry is not committed, so its client gets no acknowledgement.`,
    facts: ['write-not-acknowledged'],
    operations: ['write'],
    ...(!isMetadata && { states: { [L]: null } }),
  }
  const outcome = isMetadata ? '' : ' No consumer ever got the record.'
  return [
    leads('is cut off from the other nodes', { [L]: 'cut off' }),
    {
      sentence: `${appends}. No other node gets it.`,
      facts: ['held-by-the-leader', 'others-lacked-it'],
      operations: ['read-before'],
      logs: { [L]: { copy: 'two leaders' } },
    },
    ...(isMetadata ? [unanswered] : []),
    {
      sentence: `${W} becomes the leader without the entry, and appends entries of its own term.`,
      facts: ['others-lacked-it', 'another-leader-wrote'],
      states: { [W]: 'leads' },
      logs: each(nodes, { copy: 'two leaders' }),
    },
    ...(isMetadata ? [] : [unanswered]),
    ends(`The new leader's log overwrites the entry on ${L}.${outcome} It was rolled back.`, [
      'overwritten-on-the-old-leader',
      'never-committed',
      'never-seen',
      'logs-agree-at-the-end',
    ]),
  ]
}

export function committedLaterSequence(
  notes: ScriptNotes,
  evidence: ScriptEvidence,
  form: string,
): readonly SequenceStep[] {
  const { id, nodes, isMetadata, leads, appends, L, F1, F2, W, ends } = kafkaCast(notes, evidence, form)
  const stored = isMetadata
    ? 'No other node gets it'
    : `${F1} stores it, but ${F2} is also in sync and lacks it, so it is not committed`
  return [
    leads(`cannot reach ${isMetadata ? 'the other nodes' : F2}`, {
      [L]: 'leads',
      ...each(isMetadata ? [F1, F2] : [F2], 'cut off'),
    }),
    {
      sentence: `${appends}. ${stored}.`,
      facts: ['held-by-some', 'others-lacked-it', 'commit-not-stored', 'invisible-before'],
      operations: ['read-before'],
      logs: each(nodes, { copy: 'killed L' }),
    },
    crashes(L),
    {
      sentence: 'The client gets no acknowledgement.',
      facts: ['write-not-acknowledged'],
      operations: ['write'],
    },
    {
      sentence: `${W} ${W === L ? 'restarts and is elected again' : 'becomes the leader'}. It has the entry${isMetadata ? '' : `, and ${F2} fetches it`}.`,
      facts: ['a-holder-leads-next'],
      operations: ['read'],
      states: { [F1]: null, ...(!isMetadata && { [F2]: null }), [W]: 'leads' },
      logs: isMetadata ? { [W]: { storedAfterTerm: id.term } } : { [F2]: { stored: id } },
      ...(showsIt(notes, evidence.history, 'read').status === 'proved' && { committedAt: W }),
    },
    ends('Every node holds the entry, exactly once. It was committed later, although it was never acknowledged.', [
      'visible-after',
      'entry-survives',
      'exactly-once',
    ]),
  ]
}
