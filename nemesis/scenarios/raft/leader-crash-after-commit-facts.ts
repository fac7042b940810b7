/**
 * Judges the scenario leader-crash-after-commit: the leader must have died before any follower learned of the commit,
 * and the entry must survive (extended Raft paper, 5.4). The checks on logs are in checkers/raft/facts/.
 */
import { acknowledgedBefore, named, readsSaw, writtenValue } from '../../../checkers/raft/facts/client-facts.ts'
import { commitUnknownTo } from '../../../checkers/raft/facts/commit-facts.ts'
import { survives } from '../../../checkers/raft/facts/fate-facts.ts'
import { heldBy, lackedBy, receivedBy } from '../../../checkers/raft/facts/holding-facts.ts'
import { fact } from '../../../checkers/raft/facts/sentences.ts'
import {
  commitNeverLeft,
  laterTermBegan,
  refusedBy,
  stoodForElection,
} from '../../../checkers/raft/facts/trace-facts.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { momentOf, subjectOf } from '../evidence-of.ts'

export function facts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes, role } = subjectOf(notes, evidence)
  const isFull = notes.roles['C'] !== undefined
  const byMessages = raft.trace !== undefined
  const L = role('L')
  const holders = isFull ? [role('A'), role('B')] : [role('F1'), role('F2')]
  const laggards = isFull ? [role('C'), role('D')] : []
  const value = writtenValue(notes, history)
  return [
    fact('reached', 'acknowledged-before-the-kill', acknowledgedBefore(notes, history, 'killed L')),
    fact('reached', 'followers-held-the-entry', heldBy(raft, holders, id, write)),
    fact('reached', 'commit-unknown-to-survivors', commitUnknownTo(raft, [...holders, ...laggards], id)),
    ...(byMessages
      ? [
          fact(
            'reached',
            'commit-never-left-the-leader',
            commitNeverLeft(raft, L, id.index, { least: id.term, most: id.term }),
          ),
          fact('reached', 'leader-died-first', laterTermBegan(raft, id.term, momentOf(notes, 'killed L'), 'killed L')),
        ]
      : []),
    ...(isFull
      ? [
          fact('reached', 'laggards-lacked-the-entry', lackedBy(raft, laggards, id)),
          fact('reached', 'candidate-without-it-stood', stoodForElection(raft, role('C'), id.term)),
          fact('held', 'candidate-without-it-refused', refusedBy(raft, role('C'), holders, id.term)),
        ]
      : []),
    fact('held', 'entry-survives', survives(raft, nodes, id)),
    ...(isFull ? [fact('held', 'laggards-received-it', receivedBy(raft, laggards, id))] : []),
    fact(
      'held',
      'first-read-sees-it',
      readsSaw(notes, history, ['read'], value, 'the new leader served the write at once'),
    ),
    fact(
      'held',
      'final-reads-see-it',
      readsSaw(notes, history, named(notes, 'final-'), value, 'every node serves it at the end'),
    ),
  ]
}
