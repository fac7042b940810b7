/** The reports' step-by-step accounts of the scenarios for a store with one Raft log, such as etcd. */
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { listed } from '../../../harness/core/listed.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import type { SequenceStep } from '../../../harness/core/sequence.ts'
import { begins, type Cast, castOf, crashes, each, inTheEnd } from '../sequence-steps.ts'

const SURVIVED = 'Every node holds the entry at its place, and every node returns the write. It survived.'

export function leaderCrashSequence(
  notes: ScriptNotes,
  evidence: ScriptEvidence,
  form: string,
): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, entry, nodes, role, L, W } = cast
  const isFull = form === 'full'
  const holders = (isFull ? ['A', 'B'] : ['F1', 'F2']).map(role)
  const survivors = nodes.filter((node) => node !== L)
  const C = role('C')
  const refusal: SequenceStep = {
    sentence: `${C} lacks the entry and stands for election. ${listed(holders)} refuse it their votes.`,
    facts: ['candidate-without-it-stood', 'candidate-without-it-refused'],
    states: { [C]: 'candidate' },
  }
  return [
    begins(`${L} leads, and a client sends it a write.`, { [L]: 'leads' }),
    {
      sentence: `${L} appends the write as ${entry}. ${listed(holders)} store it too, so a majority has it.`,
      facts: ['followers-held-the-entry', 'laggards-lacked-the-entry'],
      logs: each([L, ...holders], { stored: id }),
    },
    {
      sentence: `${L} counts the entry as committed, and acknowledges the write. No follower learns of the commit.`,
      facts: ['acknowledged-before-the-kill', 'commit-unknown-to-survivors', 'commit-never-left-the-leader'],
      operations: ['write'],
      logs: each(nodes, { endOfTerm: id.term }),
      committedAt: L,
    },
    // Only recorded messages can show that the crash came before the next election.
    crashes(L, { facts: evidence.raft.trace === undefined ? [] : ['leader-died-first'] }),
    ...(isFull ? [refusal] : []),
    {
      sentence: `${W} is elected, and commits an entry of its own term. Its first read returns the write.`,
      facts: ['first-read-sees-it'],
      operations: ['read'],
      states: { ...(isFull && { [C]: null }), [W]: 'leads' },
      logs: { ...each(survivors, { storedAfterTerm: id.term }), [W]: { committed: id.index } },
    },
    inTheEnd(cast, `${L} restarts. ${SURVIVED}`, ['entry-survives', 'laggards-received-it', 'final-reads-see-it']),
  ]
}

export function powerLossSequence(notes: ScriptNotes, evidence: ScriptEvidence): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, entry, role, number, L, W } = cast
  const [F, A] = [role('F'), role('A')]
  const earlier =
    number('round') > 1 ? ` This is round ${number('round')}; the write of each earlier round survived.` : ''
  return [
    begins(`${L} leads, and ${A} stops receiving its packets.${earlier}`, { [L]: 'leads', [A]: 'cut off' }),
    {
      sentence: `${L} appends a client's write as ${entry}. Only ${F} confirms it, which makes a majority.`,
      facts: ['third-node-lacked-it', 'follower-confirmed-it'],
      logs: each([L, F], { stored: id }),
    },
    {
      sentence: `${L} counts the entry as committed, and acknowledges the write.`,
      facts: ['acknowledged-before-the-power-loss'],
      operations: ['write'],
      committedAt: L,
    },
    { sentence: `${L} and ${F} lose power.`, states: each([L, F], 'crashed') },
    {
      sentence: `${F} restarts, and finds the entry on its disk. ${L} stays off.`,
      facts: ['follower-kept-it-on-disk'],
      states: each([F, A], null),
      logs: { [F]: { endOfTerm: id.term } },
    },
    {
      sentence: `${W} is elected.`,
      operations: ['read'],
      states: { [W]: 'leads' },
      logs: { [W]: { storedAfterTerm: id.term } },
    },
    inTheEnd(cast, `${L} restarts. ${SURVIVED}`, ['entry-survives', 'reads-see-it']),
  ]
}

/** Both scenarios about a write on a minority begin with these four steps. */
function onMinority({ id, entry, role, L }: Cast): readonly SequenceStep[] {
  const F = role('F')
  return [
    begins(`${L} leads, but its new entries can reach only ${F}.`, { [L]: 'leads' }),
    {
      sentence: `${L} appends a client's write as ${entry}, and ${F} stores it. Two of five nodes are no majority.`,
      facts: ['held-by-leader-and-follower', 'others-never-had-it', 'others-lacked-it'],
      logs: each([L, F], { stored: id }),
    },
    {
      sentence: 'The entry is not committed, so the client gets no acknowledgement.',
      facts: [
        'write-not-acknowledged',
        'failure-answered-by-the-system',
        'client-stopped-waiting',
        'commit-unknown-to-all',
        'leader-never-told-of-a-commit',
      ],
      operations: ['write', 'read-before'],
    },
    crashes(L),
  ]
}

export function rolledBackSequence(notes: ScriptNotes, evidence: ScriptEvidence): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, nodes, role, L, W } = cast
  const later = { storedAfterTerm: id.term }
  return [
    ...onMinority(cast),
    {
      sentence: `${W} is elected without the entry, and replicates one of its own term.`,
      facts: ['others-never-had-it'],
      operations: ['read'],
      states: { [W]: 'leads' },
      logs: each(['A', 'B', 'C'].map(role), later),
    },
    {
      sentence: `${L} restarts. The new leader's log overwrites the entry on ${L} and on ${role('F')}.`,
      facts: ['overwritten-on-both'],
      states: { [L]: null },
      logs: each(nodes, later),
    },
    inTheEnd(cast, 'All logs agree, and no read ever returned the write. It was rolled back.', [
      'never-committed',
      'never-seen',
      'final-reads-see-the-old-value',
      'logs-agree-at-the-end',
    ]),
  ]
}

export function committedLaterSequence(
  notes: ScriptNotes,
  evidence: ScriptEvidence,
  form: string,
): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, role, L, W } = cast
  const voters = [role('A'), role('B')]
  const later = { storedAfterTerm: id.term }
  const elected: SequenceStep = {
    sentence: `${W} ${W === L ? 'restarts and is elected again' : 'is elected'}. It has the entry, and appends one of its own term.`,
    facts: ['survives', ...(form === 'packets' ? ['invisible-before'] : [])],
    states: { [W]: 'leads' },
    logs: { [W]: later },
  }
  const copied: SequenceStep = {
    sentence: `${W} copies the old entry to a majority. That does not commit an entry of an old term, so no read sees it.`,
    facts: ['invisible-before'],
    operations: ['local-F', 'local-A', 'local-B'],
    logs: each(voters, { stored: id }),
  }
  return [
    ...onMinority(cast),
    elected,
    ...(form === 'packets' ? [] : [copied]),
    {
      sentence: `The new entry of ${W} reaches a majority, which commits both. The write that seemed to have failed takes effect.`,
      facts: ['committed-under-the-new-term', 'own-entry-on-a-majority-first', 'visible-after'],
      operations: ['read'],
      logs: { ...each([role('F'), ...voters], later), [W]: { committed: id.index } },
    },
    inTheEnd(cast, 'All logs agree, and hold the write exactly once. It was committed later.', [
      'survives',
      'exactly-once',
      'logs-agree-at-the-end',
    ]),
  ]
}
