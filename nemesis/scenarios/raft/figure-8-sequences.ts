/** The step-by-step accounts of Figure 8 in the extended Raft paper. The letters in the sentences are those of the figure. */
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import type { SequenceStep } from '../../../harness/core/sequence.ts'
import { type Cast, castOf, each, inTheEnd } from '../sequence-steps.ts'

function untilC({ id, entry, role, number }: Cast): readonly SequenceStep[] {
  const [S1, S2, S3, S5] = [role('S1'), role('S2'), role('S3'), role('S5')]
  return [
    {
      sentence: `(a) ${S1} leads, and appends a write as ${entry}. Only ${S2} stores it, and the client gets no acknowledgement.`,
      facts: ['a-S1-and-S2-hold-it', 'a-the-others-lack-it', 'write-not-acknowledged'],
      operations: ['before', 'write'],
      states: { [S1]: 'leads' },
      logs: each([S1, S2], { stored: id }),
    },
    {
      sentence: `(b) ${S1} crashes. ${S5} is elected, and appends other entries from the same index on.`,
      facts: ['b-S5-has-another-at-its-index'],
      states: { [S1]: 'crashed', [S5]: 'leads' },
      logs: { [S5]: { endOfTerm: number('T1') } },
    },
    {
      sentence: `(c) ${S5} crashes. ${S1} restarts, is elected, and copies its old entry to ${S3}. A majority now has it.`,
      facts: ['c-on-a-majority', 'c-its-leader-knows'],
      states: { [S1]: 'leads', [S5]: 'crashed' },
      logs: { [S1]: { storedAfterTerm: id.term }, [S3]: { stored: id } },
    },
    {
      sentence: `The entry is of an old term, so ${S1} does not count it as committed, and no read sees it.`,
      facts: ['c-not-counted-as-committed', 'c-invisible'],
      operations: ['local-'],
    },
  ]
}

export function figure8dSequence(notes: ScriptNotes, evidence: ScriptEvidence): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, role, number } = cast
  const [S1, S5] = [role('S1'), role('S5')]
  return [
    ...untilC(cast),
    {
      sentence: `(d) ${S1} crashes again. ${S5} restarts and is elected, because its last entry has a later term than those of its voters.`,
      states: { [S1]: 'crashed', [S5]: 'leads' },
    },
    {
      sentence: `${S5} overwrites the entry, although a majority had it.`,
      facts: ['d-overwritten-by-the-rival'],
      operations: ['read'],
      logs: each(['S2', 'S3', 'S4'].map(role), { stored: { term: number('T1'), index: id.index } }),
    },
    inTheEnd(cast, `${S1} restarts, and all logs agree. The entry was never committed, and no read ever returned it.`, [
      'never-committed',
      'never-seen',
      'logs-agree-at-the-end',
    ]),
  ]
}

export function figure8eSequence(notes: ScriptNotes, evidence: ScriptEvidence): readonly SequenceStep[] {
  const cast = castOf(notes, evidence)
  const { id, role, W } = cast
  const [S1, S2, S3, S5] = [role('S1'), role('S2'), role('S3'), role('S5')]
  return [
    ...untilC(cast),
    {
      sentence: `(e) An entry of the current term of ${S1} reaches a majority, which commits the old entry too.`,
      facts: ['e-own-entry-on-a-majority-first', 'e-committed-under-a-later-term'],
      operations: ['read'],
      logs: each([S1, S2, S3], { committed: id.index }),
    },
    {
      sentence: `${S1} crashes again. ${S5} restarts and stands for election, but ${S2} and ${S3} refuse it their votes.`,
      facts: ['e-rival-refused'],
      states: { [S1]: 'crashed', [S5]: 'candidate' },
    },
    {
      sentence: `${W} is elected.`,
      operations: ['read-after'],
      states: { [S5]: null, [W]: 'leads' },
      logs: each([S2, S3, role('S4')], { storedAfterTerm: cast.number('T2') }),
    },
    inTheEnd(cast, `${S1} restarts. The old entry survives on every node, and has overwritten that of ${S5}.`, [
      'e-rival-overwritten',
      'survives',
      'visible-after',
      'logs-agree-at-the-end',
    ]),
  ]
}
