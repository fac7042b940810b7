/**
 * Judges the scenario last-replica-standing. The copies of the partition show who had the record, and the controller's
 * metadata log shows who was in sync and who was eligible when the leader's session ended.
 */
import { acknowledgedBefore } from '../../../checkers/raft/facts/client-facts.ts'
import { inCopy, lastWrite, notInCopy } from '../../../checkers/raft/facts/copy-facts.ts'
import { survives } from '../../../checkers/raft/facts/fate-facts.ts'
import { fact, fromCopy, inLog, proved, type Ruling, refuted } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { SCRIPT_KEY } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import { METADATA_LOG, partitionKey } from '../../../harness/core/raft/kafka-metadata.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { logIn, subjectOf } from '../../../nemesis/scenarios/evidence-of.ts'
import { shownAtTheEnd } from './record-facts.ts'

const FEATURE = 'eligible.leader.replicas.version'

export function lastReplicaFacts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, role } = subjectOf(notes, evidence)
  const L = role('L')
  const followers = [role('F1'), role('F2')]
  const atKill = logIn(evidence, SCRIPT_KEY, 'killed L')
  const metadata = logIn(evidence, METADATA_LOG, 'killed L')
  const recorded = (key: string, wanted: string, sentence: string, otherwise?: string) =>
    fromCopy(metadata, [role('C')], ([log]) =>
      hasValue(whileLeading(log as MemberLog, L), key, wanted, sentence, otherwise),
    )
  const isEligible = form.startsWith('eligible')
  const eligible = form === 'eligible' ? followers.join() : ''
  const whoIsEligible =
    eligible === '' ? 'no replica was eligible to lead' : `${followers.join(' and ')} were eligible to lead`
  return [
    fact(
      'reached',
      'feature-as-meant',
      recorded(FEATURE, isEligible ? '1' : '0', `eligible leader replicas were ${isEligible ? 'on' : 'off'}`, '0'),
    ),
    fact('reached', 'acknowledged-before-the-kill', acknowledgedBefore(notes, history, 'killed L')),
    fact(
      'reached',
      'leader-alone-in-sync',
      recorded(partitionKey(SCRIPT_KEY, 'in-sync'), L, `${L} was the only replica in sync`),
    ),
    fact('reached', 'eligible-as-meant', recorded(partitionKey(SCRIPT_KEY, 'eligible'), eligible, whoIsEligible, '')),
    fact('reached', 'followers-held-the-entry', inCopy(atKill, followers, id, write)),
    form === 'control'
      ? fact('reached', 'leader-kept-the-entry', inCopy(atKill, [L], id, write))
      : fact('reached', 'leader-lost-the-entry', notInCopy(atKill, [L], id)),
    fact('held', 'entry-survives', survives(raft, [L, ...followers], id)),
    fact('held', 'every-node-shows-it-in-the-end', shownAtTheEnd(notes, history)),
  ]
}

/** Returns the metadata log up to the record that took the partition from its first leader. */
function whileLeading({ node, events }: MemberLog, leader: string): MemberLog {
  const key = partitionKey(SCRIPT_KEY, 'leader')
  const end = events.findIndex(
    (event) =>
      event.type === 'entry' && event.request?.writes.some((each) => each.key === key && each.value !== leader),
  )
  return { node, events: end < 0 ? events : events.slice(0, end) }
}

/** `otherwise` is the default value of a setting for which the metadata log has no record. */
function hasValue(log: MemberLog, key: string, wanted: string, sentence: string, otherwise?: string): Ruling {
  const last = lastWrite(log, key)
  const value = last?.value.split(',').sort().join() ?? otherwise
  const shows = `${key}: ${value || 'none'}`
  const proofs = last === undefined ? [] : [inLog(log.node, last.entry.place, shows)]
  return value === wanted ? proved(sentence, proofs) : refuted(`the metadata log of ${log.node} says ${shows}`, proofs)
}
