/**
 * Judges the scenario minority-write-rolled-back. The new leader must overwrite the entry on both nodes that had it,
 * and no client may ever see the write (extended Raft paper, 5.3).
 */
import { named, neverSeen, readsSaw, writtenValue } from '../../../checkers/raft/facts/client-facts.ts'
import { neverCommitted } from '../../../checkers/raft/facts/commit-facts.ts'
import { finalLogsAgree, overwrittenOn } from '../../../checkers/raft/facts/fate-facts.ts'
import { neverHeldBy } from '../../../checkers/raft/facts/holding-facts.ts'
import { fact } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { subjectOf } from '../evidence-of.ts'
import { minorityFacts } from './minority-facts.ts'

export function facts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const { id, nodes, role } = subjectOf(notes, evidence)
  const minority = [role('L'), role('F')]
  const rest = nodes.filter((node) => !minority.includes(node))
  const old = writtenValue(notes, history, 'before')
  return [
    ...minorityFacts(notes, evidence, form === 'server-answers'),
    fact('reached', 'others-never-had-it', neverHeldBy(raft, rest, id)),
    fact(
      'held',
      'overwritten-on-both',
      overwrittenOn(raft, minority, id, (term) => term > id.term),
    ),
    fact('held', 'never-committed', neverCommitted(raft, nodes, id)),
    fact('held', 'never-seen', neverSeen(notes, history)),
    fact(
      'held',
      'final-reads-see-the-old-value',
      readsSaw(notes, history, named(notes, 'final-'), old, 'every node serves the value before'),
    ),
    fact('held', 'logs-agree-at-the-end', finalLogsAgree(raft, nodes, id.index)),
  ]
}
