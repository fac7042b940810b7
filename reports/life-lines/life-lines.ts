/**
 * Builds the life lines of the messages or log records that an anomaly's witness is about. The output is bounded. All
 * anomalies share one pass over the history (one pass for each key, in the case of logs), which takes O(operations +
 * deliveries + records polled).
 */
import type { History } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { invocationOf } from '../operation-view.ts'
import { type LifeLines, MOST_LINES } from './life-line.ts'
import { messageLine } from './messages.ts'
import { fieldsOf } from './operation.ts'
import { type QueueEvents, queueEvents } from './queue-events.ts'
import { type LogTimeline, logTimeline, recordLine } from './records.ts'

/** These anomalies mean that a message was never delivered. */
const LOSSES = new Set(['lost', 'lost-sent', 'missed'])

/**
 * These caches hold what was extracted from a history. A history never changes, so an entry stays valid as long as its
 * history exists.
 */
const QUEUE_CACHE = new WeakMap<History, QueueEvents>()
const LOG_CACHE = new WeakMap<History, Map<string | undefined, LogTimeline>>()

/**
 * Returns undefined if the anomaly is not about messages or log records, or if its operations are not in the history.
 */
export function lifeLines({ scenario }: RunRecord, history: History, anomaly: Anomaly): LifeLines | undefined {
  const witness = new Set(anomaly.ops.flatMap((index) => invocationOf(history, index) ?? []))
  const ops = [...witness].sort((a, b) => a - b).map((index) => history.op(index) as ClientOp)
  const has = (...functions: readonly string[]) => ops.some(({ f }) => functions.includes(f))
  if (has('publish', 'emit', 'consume', 'drain')) {
    const events = cached(QUEUE_CACHE, history, () => queueEvents(history))
    const isAutomatic = scenario.settings['ack'] === 'auto'
    const question = { key: anomaly.key, witness, isLoss: LOSSES.has(anomaly.name), isAutomatic }
    return first(messagesOf(ops, events, witness), (message) => messageLine(events, message, question))
  }
  if (has('send', 'poll')) {
    const logs = cached(LOG_CACHE, history, () => new Map())
    const log = cached(logs, anomaly.key, () => logTimeline(history, anomaly.key))
    return first(recordsOf(ops, log, witness), (value) => recordLine(log, value, witness))
  }
  return undefined
}

function cached<Key, Value>(cache: Cache<Key, Value>, key: Key, read: () => Value): Value {
  const before = cache.get(key)
  if (before !== undefined) return before
  const value = read()
  cache.set(key, value)
  return value
}

type Cache<Key, Value> = { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown }

function first<T>(numbers: readonly number[], line: (number: number) => T | undefined) {
  const lines = numbers.slice(0, MOST_LINES).flatMap((number) => line(number) ?? [])
  return lines.length === 0 ? undefined : { lines, more: Math.max(0, numbers.length - MOST_LINES) }
}

/**
 * Returns the messages that the witness sent. If it sent none, this returns the messages that it received although
 * nobody had sent them.
 */
function messagesOf(ops: readonly ClientOp[], { sent, deliveries }: QueueEvents, witness: ReadonlySet<number>) {
  const own = ops.flatMap(({ f, value }) => (f === 'publish' ? value : f === 'emit' ? fieldsOf(value)['event'] : []))
  const numbers = own.filter((message) => typeof message === 'number')
  if (numbers.length > 0) return [...new Set(numbers)]
  const unsent = [...deliveries].filter(
    ([message, all]) => !sent.has(message) && all.some(({ by }) => witness.has(by.invocation)),
  )
  return unsent.map(([message]) => message)
}

function recordsOf(ops: readonly ClientOp[], { sent, polls }: LogTimeline, witness: ReadonlySet<number>) {
  const own = ops.flatMap(({ f, value }) => (f === 'send' && typeof value === 'number' ? [value] : []))
  if (own.length > 0) return [...new Set(own)]
  const shown = polls.filter(({ by }) => witness.has(by.invocation)).flatMap(({ at }) => [...at.values()])
  return [...new Set(shown)].filter((value) => !sent.has(value))
}
