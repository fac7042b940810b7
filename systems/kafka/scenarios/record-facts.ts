/**
 * Judges the three fates of a record in Kafka: it survives its leader, it is overwritten, or it is committed later. Each has
 * a variant for a partition and one for the metadata log, which no client polls and whose high watermark is in no file.
 */
import {
  acknowledgedBefore,
  named,
  operationOf,
  unacknowledged,
  writtenValue,
} from '../../../checkers/raft/facts/client-facts.ts'
import { neverCommitted } from '../../../checkers/raft/facts/commit-facts.ts'
import {
  commitNotStored,
  inCopy,
  laterTermFollows,
  notInCopy,
  sinceCopy,
} from '../../../checkers/raft/facts/copy-facts.ts'
import { exactlyOnce, finalLogsAgree, overwrittenOn, survives } from '../../../checkers/raft/facts/fate-facts.ts'
import {
  all,
  fact,
  fromLogs,
  inLog,
  proved,
  type Ruling,
  refuted,
  unknown,
  witnessed,
} from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import { SCRIPT_KEY } from '../../../harness/contracts/script-steps.ts'
import type { Fact, Proof } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import { METADATA_LOG } from '../../../harness/core/raft/kafka-metadata.ts'
import { type EntryId, idText } from '../../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { logIn, ofFiles, subjectOf } from '../../../nemesis/scenarios/evidence-of.ts'

/** Returns the log entry and the nodes under test. `copy` is the copy of the log that the script saved under the label `moment`. */
function situationOf(notes: ScriptNotes, evidence: ScriptEvidence, form: string, moment: string) {
  const subject = subjectOf(notes, evidence)
  const isPartition = form !== 'metadata'
  const copy = logIn(evidence, isPartition ? SCRIPT_KEY : METADATA_LOG, moment)
  return { ...subject, isPartition, copy, L: subject.role('L'), F1: subject.role('F1'), F2: subject.role('F2') }
}

export function survivalFacts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const moment = form === 'metadata' ? 'acknowledged' : 'killed L'
  const { id, write, nodes, isPartition, copy, L, F1, F2 } = situationOf(notes, evidence, form, moment)
  const kept = [
    fact('held', 'entry-survives', survives(raft, nodes, id)),
    fact('held', 'exactly-once', exactlyOnce(raft, nodes, write)),
  ]
  return [
    fact('reached', 'acknowledged-before-the-kill', acknowledgedBefore(notes, history, 'killed L')),
    ...(isPartition
      ? [
          ...ofFiles(
            notes,
            raft,
            fact('reached', 'followers-held-the-entry', inCopy(copy, [F1, F2], id, write)),
            fact('reached', 'commit-not-stored-by-survivors', commitNotStored(copy, [F1, F2], id)),
          ),
          fact('reached', 'another-leads-in-a-later-epoch', anotherLeads(notes, history, nodes)),
          fact('held', 'new-leader-has-it', showsIt(notes, history, 'read')),
          fact('held', 'every-node-shows-it-in-the-end', shownAtTheEnd(notes, history)),
          ...ofFiles(notes, raft, ...kept),
        ]
      : [
          fact('reached', 'a-majority-held-the-entry', inCopy(copy, [L, F1], id, write)),
          fact('reached', 'third-node-lacked-it', notInCopy(copy, [F2], id)),
          fact('reached', 'another-leader-wrote', laterTermFollows(raft, [F1], id)),
          ...kept,
        ]),
  ]
}

export function overwrittenFacts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes, isPartition, copy, L, F1, F2 } = situationOf(notes, evidence, form, 'two leaders')
  const whole = sinceCopy(copy, raft)
  return [
    fact('reached', 'held-by-the-leader', inCopy(copy, [L], id, write)),
    fact('reached', 'others-lacked-it', notInCopy(copy, [F1, F2], id)),
    fact('reached', 'another-leader-wrote', laterTermFollows(raft, [F1, F2], id)),
    fact('held', 'write-not-acknowledged', unacknowledged(notes, history)),
    fact(
      'held',
      'overwritten-on-the-old-leader',
      overwrittenOn(whole, [L], id, (term) => term > id.term),
    ),
    ...(isPartition
      ? [
          fact('held', 'never-committed', neverCommitted(whole, nodes, id)),
          fact('held', 'never-seen', hiddenFrom(notes, history, ['read-before', ...named(notes, 'final-')])),
          fact('held', 'logs-agree-at-the-end', finalLogsAgree(raft, nodes, id.index)),
        ]
      : []),
  ]
}

export function committedLaterFacts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { history, raft } = evidence
  const { id, write, nodes, isPartition, copy, L, F1, F2 } = situationOf(notes, evidence, form, 'killed L')
  const [holders, others] = isPartition ? [[L, F1], [F2]] : [[L], [F1, F2]]
  return [
    fact('reached', 'held-by-some', inCopy(copy, holders, id, write)),
    fact('reached', 'others-lacked-it', notInCopy(copy, others, id)),
    // Check that the record was not committed yet. The leader could have committed it by dropping a follower from the ISR.
    ...(isPartition ? [fact('reached', 'commit-not-stored', commitNotStored(copy, nodes, id))] : []),
    fact(
      'reached',
      'a-holder-leads-next',
      isPartition ? leadsNext(notes, history, nodes, F1, id) : electedNext(raft, L, id),
    ),
    fact('held', 'write-not-acknowledged', unacknowledged(notes, history)),
    ...(isPartition
      ? [
          fact('held', 'invisible-before', hiddenFrom(notes, history, ['read-before'])),
          fact('held', 'visible-after', shownAtTheEnd(notes, history)),
        ]
      : []),
    fact('held', 'entry-survives', survives(raft, nodes, id)),
    fact('held', 'exactly-once', exactlyOnce(raft, nodes, write)),
  ]
}

export function shownAtTheEnd(notes: ScriptNotes, history: History): Ruling {
  const findings = named(notes, 'final-').map((name) => showsIt(notes, history, name))
  return findings.length === 0 ? unknown('no last poll is recorded') : all('every node shows it in the end', findings)
}

type Led = { readonly leader: string; readonly epoch: number; readonly proof: Proof }

/** Returns the leader and epoch that a node reported in the named operation. */
function ledBy(notes: ScriptNotes, history: History, nodes: readonly string[], name: string): Led | undefined {
  const completion = operationOf(notes, history, name)?.completion
  if (completion?.type !== 'ok' || !Array.isArray(completion.value)) return undefined
  const [number = 0, epoch = 0] = completion.value as readonly number[]
  const leader = nodes[number - 1] ?? `n${number}`
  const shows = `${completion.node ?? '?'}: ${leader} leads in epoch ${epoch}`
  return { leader, epoch, proof: { op: completion.index, shows } }
}

function anotherLeads(notes: ScriptNotes, history: History, nodes: readonly string[]): Ruling {
  const before = ledBy(notes, history, nodes, 'leads-before')
  const after = ledBy(notes, history, nodes, 'leads-after')
  if (before === undefined || after === undefined) return unknown('who led before and after is not recorded')
  const proofs = [before.proof, after.proof]
  return after.leader !== before.leader && after.epoch > before.epoch
    ? proved(`${before.leader} led in epoch ${before.epoch}, ${after.leader} in epoch ${after.epoch}`, proofs)
    : refuted('no other node led in a later epoch', proofs)
}

function leadsNext(
  notes: ScriptNotes,
  history: History,
  nodes: readonly string[],
  node: string,
  { term }: EntryId,
): Ruling {
  const after = ledBy(notes, history, nodes, 'leads-after')
  if (after === undefined) return unknown('who led afterwards is not recorded')
  const sentence = `${after.leader} led in epoch ${after.epoch}`
  return after.leader === node && after.epoch > term
    ? proved(sentence, [after.proof])
    : refuted(sentence, [after.proof])
}

/** Checks that the first controller after the entry's term was this node. A new controller names itself in its first record. */
function electedNext(raft: RaftEvidence, node: string, id: EntryId): Ruling {
  return fromLogs(raft, [node], ([log]) => {
    const next = log?.events.find((event) => event.type === 'entry' && event.term > id.term)
    if (next?.type !== 'entry') return refuted(`${node} has no entry of a term after ${id.term}`)
    const controller = next.request?.writes[0]?.value ?? 'an unknown node'
    const sentence = `${controller} was the next controller, in term ${next.term}`
    const proofs = [inLog(node, next.place, `${idText(next)} names ${controller}`)]
    return controller === node ? proved(sentence, proofs) : refuted(sentence, proofs)
  })
}

type Polled = {
  readonly records: readonly (readonly [offset: number, value: number])[]
  readonly proofs: readonly Proof[]
}

function polledBy(notes: ScriptNotes, history: History, name: string): Polled | undefined {
  const polled = operationOf(notes, history, name)?.completion
  if (polled?.type !== 'ok') return undefined
  const { records } = polled.value as unknown as Polled
  return {
    records,
    proofs: [{ op: polled.index, shows: `${name} at ${polled.node ?? '?'}: ${JSON.stringify(records)}` }],
  }
}

/** Checks that the poll labelled `name` returned the test record at its acknowledged offset, or else at its offset in the log file. */
export function showsIt(notes: ScriptNotes, history: History, name: string): Ruling {
  const sent = operationOf(notes, history, 'write')?.completion
  const offset = sent?.type === 'ok' && Array.isArray(sent.value) ? sent.value[0] : notes.numbers['i']
  const value = writtenValue(notes, history)
  const polled = polledBy(notes, history, name)
  if (offset === undefined) return unknown('the offset of the record is not recorded')
  if (polled === undefined) return unknown(`the poll '${name}' was not answered`)
  return polled.records.some((record) => record[0] === offset && record[1] === value)
    ? proved(`${name} shows ${value} at offset ${offset}`, polled.proofs)
    : witnessed(`${name} does not show ${value} at offset ${offset}`, polled.proofs)
}

function hiddenFrom(notes: ScriptNotes, history: History, names: readonly string[]): Ruling {
  const value = writtenValue(notes, history)
  return all(
    `none of these polls shows the record: ${names.join(', ')}`,
    names.map((name) => {
      const polled = polledBy(notes, history, name)
      if (polled === undefined) return unknown(`the poll '${name}' was not answered`)
      return polled.records.some((record) => record[1] === value)
        ? witnessed(`${name} shows ${value}, which was not committed`, polled.proofs)
        : proved('', polled.proofs)
    }),
  )
}
