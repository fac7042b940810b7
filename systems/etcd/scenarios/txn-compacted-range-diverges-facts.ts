/**
 * Judges the scenario for etcd-io/etcd#18667. After a transaction that reads a compacted revision and then writes, all
 * nodes must return the same value and have the same state.
 */
import { acknowledged, named, operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { fact, proved, type Ruling, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import { statesAgree } from '../../../checkers/raft/facts/state-facts.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'

export function facts(notes: ScriptNotes, { history, raft }: ScriptEvidence): readonly Fact[] {
  return [
    fact('reached', 'revision-compacted', acknowledged(notes, history, 'compact', 'compaction')),
    fact('reached', 'transaction-answered', answered(notes, history)),
    fact('held', 'reads-agree', readsAgree(notes, history)),
    fact('held', 'states-agree', statesAgree(raft)),
  ]
}

/** Checks that the transaction has a completion in the history. Any outcome counts, including an error. */
function answered(notes: ScriptNotes, history: History): Ruling {
  const completion = operationOf(notes, history, 'write')?.completion
  if (completion === undefined) return unknown('the transaction was not answered')
  const shows = completion.error?.message ?? JSON.stringify(completion.value)
  return proved(`the transaction was answered: ${shows}`, [{ op: completion.index, shows }])
}

/**
 * Checks that all nodes return the same value. The reads are linearizable and sequential, with no write between them.
 */
function readsAgree(notes: ScriptNotes, history: History): Ruling {
  const reads = named(notes, 'read-').map((name) => operationOf(notes, history, name)?.completion)
  const proofs = reads.flatMap((read) =>
    read === undefined ? [] : [{ op: read.index, shows: `${read.node ?? '?'} sees ${JSON.stringify(read.value)}` }],
  )
  if (reads.length < 2 || reads.some((read) => read?.type !== 'ok')) return unknown('not every node was read', proofs)
  const seen = new Set(reads.map((read) => JSON.stringify(read?.value)))
  return seen.size === 1
    ? proved(`every node sees ${[...seen][0]}`, proofs)
    : refuted(`nodes see different values forever: ${[...seen].join(' and ')}`, proofs)
}
