/**
 * The checks that the etcd watch scenarios share. Each script records the watch stream to be judged under the name
 * `watch`.
 */
import { operationOf } from '../../../../checkers/raft/facts/client-facts.ts'
import { fact, proved, type Ruling, refuted, unknown, witnessed } from '../../../../checkers/raft/facts/sentences.ts'
import { watchChecker } from '../../../../checkers/watch/watch.ts'
import { DEFAULT_BUDGET } from '../../../../harness/contracts/checker.ts'
import type { Fact } from '../../../../harness/core/fact.ts'
import type { History } from '../../../../harness/core/history/history.ts'
import type { ScriptNotes } from '../../../../harness/core/script-notes.ts'
import {
  deliveredThrough,
  type StreamRequest,
  type StreamResult,
  type WatchMessage,
  type WatchResult,
} from '../../../../harness/core/watch.ts'
import { WATCH_SCHEMA } from '../../../../harness/workloads/watch/schema.ts'

/** Returns the watches of the named stream, or an empty list if the stream did not complete ok. */
export function watchesOf(notes: ScriptNotes, history: History, name = 'watch'): readonly WatchResult[] {
  const completion = operationOf(notes, history, name)?.completion
  return completion?.type === 'ok' ? (completion.value as StreamResult).watches : []
}

/** Returns a fact about whether the script forced its intended situation, with the operation `op` as its proof. */
export function reached(name: string, holds: boolean, sentence: string, op: number | undefined): Fact {
  const proofs = op === undefined ? [] : [{ op, shows: 'its result' }]
  return fact(
    'reached',
    name,
    holds ? proved(sentence, proofs) : refuted(`the history does not show that ${sentence}`, proofs),
  )
}

export function watchGuarantees(notes: ScriptNotes, history: History): Fact {
  return fact('held', 'watch-guarantees', checked(notes, history))
}

function checked(notes: ScriptNotes, history: History): Ruling {
  const run = { schema: WATCH_SCHEMA, requestedFaults: [], expectsFinalPhase: false }
  const { anomalies, reason, stats } = watchChecker.check(history, run, DEFAULT_BUDGET)
  const [first] = anomalies
  if (first !== undefined) {
    const invocations = first.ops.map((index) => history.op(index)).filter(({ type }) => type === 'invoke')
    return witnessed(
      first.sentence,
      invocations.map(({ index, f }) => ({ op: index, shows: f })),
    )
  }
  if (reason !== undefined) return unknown(reason)
  const until = (operationOf(notes, history, 'watch')?.invocation.value as StreamRequest | undefined)?.until ?? 0
  const watches = watchesOf(notes, history)
  // A watch is complete if it reached revision `until`, or was cancelled by a compaction, which the checker has already
  // validated. Any other cancellation proves nothing.
  const isLast = (message: WatchMessage) => 'compacted' in message || deliveredThrough(message) >= until
  return watches.length > 0 && watches.every(({ messages }) => messages.some(isLast))
    ? proved(`all ${stats['events']} events agree with the history of revisions, and none is missing`)
    : unknown(`the stream ended before each watch had reached revision ${until}`)
}
