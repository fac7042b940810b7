/**
 * Judges the scenario minority-write-committed-later. The write must stay invisible until the new leader commits an
 * entry of its own term, and must then take effect exactly once (extended Raft paper, 5.4.2).
 */
import { named, operationOf, readsSaw, writtenValue } from '../../../checkers/raft/facts/client-facts.ts'
import { committedIndirectly } from '../../../checkers/raft/facts/commit-facts.ts'
import { wasCutOff } from '../../../checkers/raft/facts/cut-off.ts'
import { exactlyOnce, finalLogsAgree, survives } from '../../../checkers/raft/facts/fate-facts.ts'
import { lackedBy } from '../../../checkers/raft/facts/holding-facts.ts'
import { fact } from '../../../checkers/raft/facts/sentences.ts'
import { committedAfterAcknowledgement } from '../../../checkers/raft/facts/trace-facts.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { momentOf, subjectOf } from '../evidence-of.ts'
import { minorityFacts } from './minority-facts.ts'

export function facts(notes: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes, role, number } = subjectOf(notes, evidence)
  const minority = [role('L'), role('F')]
  const rest = nodes.filter((node) => !minority.includes(node))
  const W = role('W')
  const old = writtenValue(notes, history, 'before')
  const value = writtenValue(notes, history)
  const own = { term: number('T1'), index: id.index + 1 }
  const others = nodes.filter((node) => node !== W)
  const from = operationOf(notes, history, 'write')?.invocation.time ?? 0
  const until = momentOf(notes, 'new leader') ?? Number.POSITIVE_INFINITY
  const isCutOff = (node: string) => wasCutOff(history, node, minority, from, until)
  return [
    ...minorityFacts(notes, evidence, false),
    fact('reached', 'others-lacked-it', lackedBy(raft, rest, id, isCutOff)),
    fact(
      'held',
      'invisible-before',
      readsSaw(notes, history, named(notes, 'local-', 'read-before'), old, 'nobody saw it before it was committed'),
    ),
    fact('held', 'committed-under-the-new-term', committedIndirectly(raft, nodes, id, W)),
    ...(raft.trace === undefined
      ? []
      : [
          fact(
            'held',
            'own-entry-on-a-majority-first',
            committedAfterAcknowledgement(raft, W, others, Math.floor(nodes.length / 2), own, id.index),
          ),
        ]),
    fact(
      'held',
      'visible-after',
      readsSaw(notes, history, ['read', ...named(notes, 'final-')], value, 'everybody saw it afterwards'),
    ),
    fact('held', 'survives', survives(raft, nodes, id)),
    fact('held', 'exactly-once', exactlyOnce(raft, nodes, write)),
    fact('held', 'logs-agree-at-the-end', finalLogsAgree(raft, nodes, id.index)),
  ]
}
