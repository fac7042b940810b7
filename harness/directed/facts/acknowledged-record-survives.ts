/**
 * Judges the scenario acknowledged-record-survives from the clients' history. The record must have been acknowledged
 * before the leader was killed, and the next leader and finally every node must return it.
 */
import { acknowledgedBefore, named, operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { all, type Finding, fact, proved, refuted, unknown, witnessed } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../contracts/script.ts'
import type { Fact, Proof } from '../../core/fact.ts'
import type { History } from '../../core/history/history.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'

export function facts(notes: ScriptNotes, { history }: ScriptEvidence): readonly Fact[] {
  return [
    fact('reached', 'acknowledged-before-the-kill', acknowledgedBefore(notes, history, 'killed L')),
    fact('reached', 'another-leads-in-a-later-epoch', anotherLeads(notes, history)),
    fact('held', 'new-leader-has-it', showsIt(notes, history, 'read')),
    fact(
      'held',
      'every-node-shows-it-in-the-end',
      everyNode(named(notes, 'final-').map((name) => showsIt(notes, history, name))),
    ),
  ]
}

function everyNode(findings: readonly Finding[]): Finding {
  return findings.length === 0 ? unknown('no last poll is recorded') : all('every node shows it in the end', findings)
}

type Led = { readonly number: number; readonly epoch: number; readonly proof: Proof }

/** Returns the leader and epoch that a node reported in the named operation. */
function ledBy(notes: ScriptNotes, history: History, name: string): Led | undefined {
  const completion = operationOf(notes, history, name)?.completion
  if (completion?.type !== 'ok' || !Array.isArray(completion.value)) return undefined
  const [number = 0, epoch = 0] = completion.value as readonly number[]
  const shows = `${completion.node ?? '?'}: n${number} leads in epoch ${epoch}`
  return { number, epoch, proof: { op: completion.index, shows } }
}

function anotherLeads(notes: ScriptNotes, history: History): Finding {
  const before = ledBy(notes, history, 'leads-before')
  const after = ledBy(notes, history, 'leads-after')
  if (before === undefined || after === undefined) return unknown('who led before and after is not recorded')
  const proofs = [before.proof, after.proof]
  return after.number !== before.number && after.epoch > before.epoch
    ? proved(`n${before.number} led in epoch ${before.epoch}, n${after.number} in epoch ${after.epoch}`, proofs)
    : refuted('no other node led in a later epoch', proofs)
}

/** Checks that the named poll returned the record at the offset at which it was acknowledged. */
function showsIt(notes: ScriptNotes, history: History, name: string): Finding {
  const sent = operationOf(notes, history, 'write')?.completion
  const polled = operationOf(notes, history, name)?.completion
  if (sent?.type !== 'ok' || !Array.isArray(sent.value)) return unknown('the record was not acknowledged')
  if (polled?.type !== 'ok') return unknown(`the poll '${name}' was not answered`)
  const { records } = polled.value as unknown as { readonly records: readonly (readonly [number, number])[] }
  const proofs = [{ op: polled.index, shows: `${name} at ${polled.node ?? '?'}: ${JSON.stringify(records)}` }]
  const [offset, value] = sent.value as readonly number[]
  return records.some((record) => record[0] === offset && record[1] === value)
    ? proved(`${name} shows ${value} at offset ${offset}`, proofs)
    : witnessed(`${name} does not show ${value} at offset ${offset}, where it was acknowledged`, proofs)
}
