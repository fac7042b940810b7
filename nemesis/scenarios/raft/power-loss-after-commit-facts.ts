/**
 * Judges the last round of the scenario power-loss-after-commit. The write must have been acknowledged without the
 * third node, and its entry must survive the power loss of the other two.
 */
import { acknowledgedBefore, named, readsSaw, writtenValue } from '../../../checkers/raft/facts/client-facts.ts'
import { survives } from '../../../checkers/raft/facts/fate-facts.ts'
import { holdingInTerm } from '../../../checkers/raft/facts/holding.ts'
import { heldBy, lackedBy } from '../../../checkers/raft/facts/holding-facts.ts'
import { fact, fromLogs, proved, type Ruling, witnessed } from '../../../checkers/raft/facts/sentences.ts'
import { acknowledgedTo } from '../../../checkers/raft/facts/trace-facts.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import { idText } from '../../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { subjectOf, type TestedEntry } from '../evidence-of.ts'

export function facts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  const { history, raft } = evidence
  const subject = subjectOf(notes, evidence)
  const { id, nodes, role } = subject
  const reads = ['read', ...named(notes, 'final-')]
  const value = writtenValue(notes, history)
  return [
    fact('reached', 'acknowledged-before-the-power-loss', acknowledgedBefore(notes, history, 'power lost')),
    fact('reached', 'third-node-lacked-it', lackedBy(raft, [role('A')], id)),
    // The third node lacked the entry, so the commit had a majority only if the follower acknowledged it.
    ...(raft.trace === undefined ? [] : [fact('held', 'follower-confirmed-it', confirmed(raft, subject))]),
    fact('held', 'follower-kept-it-on-disk', keptOnDisk(raft, subject)),
    fact('held', 'entry-survives', survives(raft, nodes, id)),
    fact('held', 'reads-see-it', readsSaw(notes, history, reads, value, 'every read after the power loss saw it')),
  ]
}

/** Only the network trace can show that the follower had the entry, since the power loss may have erased it from its log. */
function confirmed(raft: RaftEvidence, { id, role }: TestedEntry): Ruling {
  const [L, F] = [role('L'), role('F')]
  const finding = acknowledgedTo(raft, L, [F], id.term, id.index)
  return finding.status === 'proved'
    ? proved(`${F} confirmed the entry ${idText(id)} to ${L}`, finding.proofs)
    : finding
}

function keptOnDisk(raft: RaftEvidence, { id, write, role }: TestedEntry): Ruling {
  const F = role('F')
  return fromLogs(raft, [F], (logs) =>
    logs.some((log) => holdingInTerm(raft, log, id).entry === undefined)
      ? witnessed(`the entry ${idText(id)} was not on the disk of ${F} after the power loss`)
      : heldBy(raft, [F], id, write),
  )
}
