/**
 * Checks what both minority-write scenarios require: the leader and one follower had the entry, no node knew it as
 * committed, and the write was not acknowledged.
 */
import { endedBy, operationOf, unacknowledged } from '../../../checkers/raft/facts/client-facts.ts'
import { commitUnknownTo } from '../../../checkers/raft/facts/commit-facts.ts'
import { heldBy } from '../../../checkers/raft/facts/holding-facts.ts'
import { fact } from '../../../checkers/raft/facts/sentences.ts'
import { commitNeverLeft } from '../../../checkers/raft/facts/trace-facts.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { subjectOf } from '../evidence-of.ts'
import { CLIENT_DEADLINE_MS } from './minority.ts'

export function minorityFacts(
  notes: ScriptNotes,
  evidence: ScriptEvidence,
  answeredBySystem: boolean,
): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes, role } = subjectOf(notes, evidence)
  const L = role('L')
  const isAcknowledged = operationOf(notes, history, 'write')?.completion?.type === 'ok'
  const ended = answeredBySystem
    ? fact('reached', 'failure-answered-by-the-system', endedBy(notes, history, 'system'))
    : fact('reached', 'client-stopped-waiting', endedBy(notes, history, 'client', CLIENT_DEADLINE_MS))
  return [
    // Check whether the server or the client gave up on the write, unless the write was acknowledged. That is already a
    // violation.
    ...(isAcknowledged ? [] : [ended]),
    fact('reached', 'held-by-leader-and-follower', heldBy(raft, [L, role('F')], id, write)),
    fact('reached', 'commit-unknown-to-all', commitUnknownTo(raft, nodes, id)),
    ...(raft.trace === undefined
      ? []
      : [
          fact(
            'reached',
            'leader-never-told-of-a-commit',
            commitNeverLeft(raft, L, id.index, { least: id.term, most: id.term }),
          ),
        ]),
    fact('held', 'write-not-acknowledged', unacknowledged(notes, history)),
  ]
}
