/** Classifies operations as reads and writes. It uses only the history and the record, so that a stored run needs no plugin. */

import { type History, NEMESIS, NO_PAIR, OP_TYPES, valueAt } from '../history/history.ts'
import { type OpError, TRANSACTION } from '../history/op.ts'
import type { Json } from '../json.ts'
import { isProbeKey } from '../probes.ts'
import { seriesOf } from '../retirement.ts'
import { READ_LEFTOVERS } from '../service.ts'
import { clientOf, type Windows } from '../windows.ts'
import type { Conditions, Outage, OutageRules } from './outage.ts'

/** Setup and maintenance operations. Outage detection ignores them, since many succeed without a working cluster. */
const NO_SERVICE = /^(declare|subscribe|assign|assign-from-beginning|crash|compact|defragment|watch-stream)$/
/** Taking a message counts as a read, because it can succeed while the store accepts nothing new. */
export const TAKES: RegExp = /^(consume|drain|dequeue|pop)$/
/** A function of a user's workload also counts as a read if its name begins with `read`. */
const READS = /^(read|(poll|exists|leads|peek|get|holder)$)/
/** These operations block until messages arrive, so a slow response does not indicate an outage. */
export const RECEIVES: ReadonlySet<string> = new Set(['poll', 'consume', 'drain'])
/** The op types (`f`) whose key names a topic or a queue. */
export const ON_QUEUE: ReadonlySet<string> = new Set([...RECEIVES, 'send', 'publish', 'enqueue', 'dequeue'])
/** The error codes of fire-and-forget sends, for which the client asked for no acknowledgement. */
const SENT = ['UNCONFIRMED', 'UNACKNOWLEDGED']

/** Even a request that finally succeeds counts towards an outage if no request succeeded for this long after it was sent. */
export const HELD_NS = 500_000_000
/** Probes are sent only when the service is already silent, so a shorter wait is enough. */
export const PROBE_HELD_NS = 50_000_000
/** Clients count as still asking for this long after their last request has ended. */
export const IDLE_NS = 1_000_000_000
/** A longer gap between requests may hide a recovery between two faults. The value exceeds the default request timeout. */
export const BLOCKED_NS = 2_500_000_000
/** A shorter gap between successes is not an outage. Such gaps are normal, for example when transactions conflict. */
export const SHORTEST_OUTAGE_NS = 100_000_000

/** In an election, a node's answer that it does not lead counts as a success. A service's inputs show only the brokers' outages. */
export function showsOutages(functions: readonly string[]): boolean {
  return !functions.includes('leads') && !functions.includes(READ_LEFTOVERS)
}

export type OpCall = { readonly f: string; readonly value: Json }
type Declared = Pick<OutageRules, 'functions'>

/** Classifies a request as a read or a write. Returns undefined if it only prepares or maintains. */
export function outageKindOf(call: OpCall, rules?: Declared): Outage['of'] | undefined {
  const declared = rules?.functions[call.f]?.service
  if (declared !== undefined) return declared === 'none' ? undefined : declared
  if (NO_SERVICE.test(call.f)) return undefined
  return READS.test(call.f) || TAKES.test(call.f) || isReadOnlyTransaction(call) ? 'read' : 'write'
}

function isReadOnlyTransaction({ f, value }: OpCall): boolean {
  if ((f !== TRANSACTION && f !== 'txn') || !Array.isArray(value)) return false
  const kinds = value.map((step) => Array.isArray(step) && step[0])
  return f === TRANSACTION ? kinds.every((kind) => kind === 'r') : kinds.includes('poll') && !kinds.includes('send')
}

/** Returns true for a transaction that its workload aborts or abandons on purpose. It lists that as its last step, or as its `ending`. */
export function isMeantToAbort(value: unknown): boolean {
  return ['abort', 'abandon'].includes(Array.isArray(value) ? value.at(-1)?.[0] : Object(value).ending)
}

/** Returns true for the answer of a write that changed nothing. A store with a full disk can still refuse a compare-and-set. */
export function changedNothing({ f, value }: OpCall, rules?: Declared): boolean {
  const unchanged = rules?.functions[f]?.unchanged
  return unchanged !== undefined && matches(value, unchanged)
}

function matches(value: unknown, pattern: Json): boolean {
  if (typeof pattern !== 'object' || pattern === null) return value === pattern
  if (Array.isArray(pattern)) return JSON.stringify(value) === JSON.stringify(pattern)
  return Object.entries(pattern).every(([name, field]) => matches(Object(value)[name], field))
}

/** Classifies an op like `outageKindOf`. It also returns undefined for a fault, and for both ops of a write that changed nothing. */
export function outageKindAsked({ columns }: History, index: number, rules?: Declared): Outage['of'] | undefined {
  const { process, pair, type, value } = columns
  if (process[index] === NEMESIS) return undefined
  const f = columns.functions[columns.f[index] as number] as string
  const answer = pair[index] === NO_PAIR ? index : Math.max(index, pair[index] as number)
  // A long history reads each value from its file, so only the values that matter are asked for.
  const mayBeUnchanged = OP_TYPES[type[answer] as number] === 'ok' && rules?.functions[f]?.unchanged !== undefined
  if (mayBeUnchanged && changedNothing({ f, value: valueAt(value, answer) ?? null }, rules)) return undefined
  const hasStatements = f === TRANSACTION || f === 'txn'
  return outageKindOf({ f, value: hasStatements ? (valueAt(value, index) ?? null) : null }, rules)
}

/** Returns the topics or queues whose service an op shows. A run's only queue is left out, because its outages equal the cluster's. */
export function queuesAsked(history: History, index: number, rules?: OutageRules): readonly string[] {
  const { key, keys, f, functions, value } = history.columns
  const [name, queue] = [functions[f[index] as number] as string, keys[key[index] as number]]
  const hasSeveral = (rules?.retirement?.atOnce ?? keys.length) > 1
  if (queue !== undefined)
    return hasSeveral && ON_QUEUE.has(name) && !isProbeKey(queue) ? [seriesOf(queue, rules?.retirement)] : []
  const steps = (name === 'txn' || name === 'send') && valueAt(value, index)
  if (!Array.isArray(steps)) return []
  const sends = steps.filter((step) => step?.[0] === 'send')
  const topics = [...new Set<string>(sends.map((step) => step[1]))]
  // A transaction that fails is held against a topic only if it sent to no other, and was meant to commit.
  const isClear = topics.length === 1 && !isMeantToAbort(steps)
  return isClear || isSuccess(history, index) ? topics : []
}

export function hasSucceeded({
  type,
  error,
}: {
  readonly type: unknown
  readonly error?: OpError | undefined
}): boolean {
  return type === 'ok' || SENT.includes(error?.code ?? '')
}

export function isSuccess({ columns: { type, error } }: History, index: number): boolean {
  return hasSucceeded({ type: OP_TYPES[type[index] as number], error: error.get(index) })
}

/**
 * Returns the time by which this request had left its client, which may have been starting when it got the request. It is Infinity if the
 * request may never have left, because ordeal gave it up first.
 */
export function sentByNs(
  { columns }: History,
  index: number,
  startingUntilNs: Conditions['startingUntilNs'],
  windows: Windows | undefined,
): number {
  const { time, pair, process, error } = columns
  const untilNs = startingUntilNs?.[clientOf(process[index] as number, windows)] ?? 0
  if (untilNs <= (time[index] as number)) return time[index] as number
  const answer = pair[index] as number
  const waitNs = error.get(answer)?.code === 'deadline' ? PROBE_HELD_NS : 0
  return untilNs + waitNs <= (time[answer] ?? 0) ? untilNs : Infinity
}
