/**
 * The shared code of the scenarios that crash etcd. A member stores its keys in a database, with the index of the last
 * log entry that it applied (the consistent index). After a crash it applies the log from that index on, so both must
 * be stored together.
 */
import { operationOf } from '../../../../checkers/raft/facts/client-facts.ts'
import { proved, type Ruling, refuted, unknown } from '../../../../checkers/raft/facts/sentences.ts'
import type { NoteRecorder, Script } from '../../../../harness/contracts/script.ts'
import { kill, now, ready, SCRIPT_KEY, start, succeed } from '../../../../harness/contracts/script-steps.ts'
import type { History } from '../../../../harness/core/history/history.ts'
import type { ScriptNotes } from '../../../../harness/core/script-notes.ts'
import { revisionIn } from '../../../../harness/workloads/etcd-functions.ts'

export const DEADLINE_MS = 30_000
export const GUARANTEES = 'etcd.io/docs/v3.6/learning/api_guarantees'

/** Kills and restarts a node. `when` completes the sentence "n1 is killed ..." in the report. */
export function* restart(node: string, tell: NoteRecorder, when: string): Script {
  tell.moment('killed', yield* kill(node), `${node} is killed ${when}.`)
  yield* start(node)
  yield* ready([node], DEADLINE_MS)
}

export function* writeAfterRestart(node: string, tell: NoteRecorder): Script {
  const { operation, completion } = yield* succeed(node, { f: 'write', key: SCRIPT_KEY, value: 2 }, DEADLINE_MS)
  tell.operation('after', operation)
  tell.moment(
    'restarted',
    yield* now(),
    `${node} restarts. The next write gets revision ${revisionIn(completion.value)}.`,
  )
}

/**
 * Checks that the first write after the crash gets the revision that follows the last write before it. The script must
 * have recorded these two writes as `before` and `after`, with no other write between them.
 */
export function revisionContinues(notes: ScriptNotes, history: History): Ruling {
  const before = operationOf(notes, history, 'before')?.completion
  const after = operationOf(notes, history, 'after')?.completion
  if (before?.type !== 'ok' || after?.type !== 'ok')
    return unknown('a write before or after the crash was not acknowledged')
  const [last, next] = [revisionIn(before.value), revisionIn(after.value)]
  const proofs = [before, after].map(({ index, value }) => ({ op: index, shows: `revision ${revisionIn(value)}` }))
  const sentence = `the last write before the crash got revision ${last}, and the first one after it got ${next}`
  return next === last + 1 ? proved(sentence, proofs) : refuted(`${sentence}, not ${last + 1}`, proofs)
}
