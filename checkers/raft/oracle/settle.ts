/**
 * Uses the members' logs to settle what clients could not know: the fate of each write of unknown outcome. It draws
 * only sound conclusions.
 *
 * | fate         | condition                                                                                     |
 * |--------------|-----------------------------------------------------------------------------------------------|
 * | committed    | Its entry is proved committed. A conditional write may still have had no effect.              |
 * | superseded   | It is in some log, but at each of its indexes another entry is proved committed.              |
 * | never-logged | No log has it, every log is complete, and the logs were copied with nothing in flight.        |
 * | cannot-tell  | Any other case, such as an entry at the end of a minority's logs, or a value that repeats.    |
 *
 * In the settled history, superseded and never-logged writes become definite failures. Committed writes stay open,
 * since no client saw when they took effect. The checker `raft-log` checks that they are not lost.
 */

import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { History, NO_PAIR, OP_TYPES } from '../../../harness/core/history/history.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LoggedWrite, LogPlace } from '../../../harness/core/raft/log.ts'
import { whyUnreadable } from '../log-view.ts'
import { type CommittedLog, committedLog } from './committed-log.ts'
import { type Contents, contentOf, contentsOf } from './contents.ts'

export type WriteFate =
  | {
      readonly fate: 'committed'
      readonly term: number
      readonly index: number
      readonly conditional: boolean
      readonly node: string
      readonly proof: LogPlace
    }
  | { readonly fate: 'superseded'; readonly index: number }
  | { readonly fate: 'never-logged' }
  | { readonly fate: 'cannot-tell'; readonly why: string }

/** Returns the key and value under which the system logs a request, or undefined if it does not log that request. */
export type Logged = (request: ClientRequest) => LoggedWrite | undefined

/**
 * `history` is the history in which the writes that the logs show never took effect are changed from info to fail.
 * `fates` has the fate of each write of unknown outcome, keyed by the index of its invocation.
 */
export type Settled = { readonly history: History; readonly fates: ReadonlyMap<number, WriteFate> }

export function settle(history: History, evidence: RaftEvidence, logged: Logged): Settled {
  return settleEach(history, logged, () => evidence)
}

/** Uses the Raft logs to decide whether `info` writes took effect. `logOf` returns a write's log, or undefined if no node has that log. */
export function settleEach(
  history: History,
  logged: Logged,
  logOf: (write: LoggedWrite) => RaftEvidence | undefined,
): Settled {
  const writers = countWriters(history, logged)
  const judges = new Map<RaftEvidence, (content: string) => WriteFate>()
  const fates = new Map<number, WriteFate>()
  for (const { invocation, outcome } of history.operations()) {
    if (outcome !== 'info') continue
    const write = logged(requestOf(history.op(invocation) as ClientOp))
    const evidence = write && logOf(write)
    if (write === undefined || evidence === undefined) continue
    const judge = judges.get(evidence) ?? judgeOf(evidence)
    judges.set(evidence, judge)
    const content = contentOf(write)
    const isUnique = writers.get(content) === 1
    fates.set(invocation, isUnique ? judge(content) : { fate: 'cannot-tell', why: 'other operations write the same' })
  }
  return { history: withoutWhatFailed(history, fates), fates }
}

function judgeOf(evidence: RaftEvidence): (content: string) => WriteFate {
  const contents = contentsOf(evidence.members)
  const committed = committedLog(evidence.members)
  const whyIncomplete = incompleteness(evidence)
  return (content) => fateOf(content, contents, committed, whyIncomplete)
}

export function isFailure({ fate }: WriteFate): boolean {
  return fate === 'superseded' || fate === 'never-logged'
}

export function requestOf({ f, key, value }: ClientOp): ClientRequest {
  return { f, value, ...(key === undefined ? {} : { key }) }
}

function fateOf(
  content: string,
  contents: Contents,
  { entries }: CommittedLog,
  whyIncomplete: string | undefined,
): WriteFate {
  const found = contents.get(content) ?? []
  for (const { term, index, request } of found) {
    const proved = entries.get(index)
    if (proved?.entry.term === term) {
      const conditional = request?.conditional === true
      return { fate: 'committed', term, index, conditional, node: proved.node, proof: proved.proof }
    }
  }
  const [first] = found
  if (first === undefined)
    return whyIncomplete === undefined ? { fate: 'never-logged' } : { fate: 'cannot-tell', why: whyIncomplete }
  const open = found.find(({ index }) => entries.get(index) === undefined)
  if (open !== undefined)
    return {
      fate: 'cannot-tell',
      why: `an entry at index ${open.index} of which no log proves whether it is committed`,
    }
  // The write counts as superseded only if all logs are complete, since a missing part may hold it at another index.
  return whyIncomplete === undefined
    ? { fate: 'superseded', index: first.index }
    : { fate: 'cannot-tell', why: whyIncomplete }
}

/** Returns the reason why the logs may not show everything that was ever proposed, or undefined if they do. */
export function incompleteness({ members, atRest }: RaftEvidence): string | undefined {
  if (!atRest) return 'the logs were copied while something may still have been under way'
  for (const member of members) {
    const why = whyUnreadable(member)
    if (why !== undefined) return why
  }
  return members.length === 0 ? 'there are no logs' : undefined
}

function countWriters(history: History, logged: Logged): ReadonlyMap<string, number> {
  const writers = new Map<string, number>()
  for (const { invocation } of history.operations()) {
    const write = logged(requestOf(history.op(invocation) as ClientOp))
    if (write === undefined) continue
    const content = contentOf(write)
    writers.set(content, (writers.get(content) ?? 0) + 1)
  }
  return writers
}

/**
 * Returns the history with the superseded and never-logged writes changed to failures. All ops keep their indexes, and
 * a write that never completed gets its failure at the end.
 */
function withoutWhatFailed(history: History, fates: ReadonlyMap<number, WriteFate>): History {
  const failed = new Set([...fates].flatMap(([op, fate]) => (isFailure(fate) ? [op] : [])))
  if (failed.size === 0) return history
  const ends = [...failed].map((invocation) => history.columns.pair[invocation] as number)
  // Building a history anew would bring all its values into memory, so that is done only if it needs more ops.
  if (!ends.includes(NO_PAIR)) {
    const type = history.columns.type.slice()
    for (const end of ends) type[end] = OP_TYPES.indexOf('fail')
    return new History({ ...history.columns, type })
  }
  const builder = new HistoryBuilder()
  let time = 0
  for (const op of history.ops()) {
    time = op.time
    const pair = history.columns.pair[op.index] ?? -1
    const isEndOfFailed = isClientOp(op) && op.type === 'info' && failed.has(pair)
    builder.add(isEndOfFailed ? { ...op, type: 'fail' } : op)
  }
  for (const invocation of failed) {
    if ((history.columns.pair[invocation] ?? -1) >= 0) continue
    const op = history.op(invocation) as ClientOp
    builder.add({ ...op, index: builder.length, time, type: 'fail' })
  }
  return builder.finish()
}
