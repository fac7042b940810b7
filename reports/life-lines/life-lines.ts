/**
 * Builds the life lines of the messages or log records that an anomaly's witness is about. The output is bounded. All
 * anomalies share one pass over the history (one pass for each key, in the case of logs), which takes O(operations +
 * deliveries + records polled).
 */
import type { History } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import { partWith } from '../../harness/core/history/parts.ts'
import { fieldsIn } from '../../harness/core/json.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { READ_OBJECT } from '../../harness/core/topology.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { invocationOf } from '../operation-view.ts'
import { type LifeLines, MOST_LINES } from './life-line.ts'
import { messageLine } from './messages.ts'
import { objectLine } from './objects.ts'
import { type QueueEvents, queueEvents } from './queue-events.ts'
import { type LogTimeline, logTimeline, recordLine } from './records.ts'
import { tableKeyLine } from './table-keys.ts'

/** These anomalies mean that a message was never delivered. */
const LOSSES = new Set(['lost', 'lost-sent', 'missed'])

/** A cache holds only what was last extracted from each history, because all queues or logs of a long one do not fit in memory. */
type Cache<Value> = WeakMap<History, { readonly subject: unknown; readonly value: Value }>

const QUEUE_CACHE: Cache<QueueEvents> = new WeakMap()
const LOG_CACHE: Cache<LogTimeline> = new WeakMap()

/**
 * Returns undefined if the anomaly is not about messages or log records, or if its operations are not in the history.
 */
export function lifeLines({ scenario }: RunRecord, history: History, anomaly: Anomaly): LifeLines | undefined {
  const witness = new Set(anomaly.ops.flatMap((index) => invocationOf(history, index) ?? []))
  const ops = [...witness].sort((a, b) => a - b).map((index) => history.op(index) as ClientOp)
  const has = (...functions: readonly string[]) => ops.some(({ f }) => functions.includes(f))
  if (has('publish', 'emit', 'consume', 'drain')) {
    // An event goes to many queues, so its life line needs the whole history.
    const part = history.columns.functions.includes('emit') ? history : partWith(history, anomaly.key)
    const events = cached(QUEUE_CACHE, history, part, () => queueEvents(part))
    const isAutomatic = scenario.settings['ack'] === 'auto'
    const question = { key: anomaly.key, witness, isLoss: LOSSES.has(anomaly.name), isAutomatic }
    return first(messagesOf(ops, events, witness), (message) => messageLine(events, message, question))
  }
  if (has('send', 'poll')) {
    const log = cached(LOG_CACHE, history, anomaly.key, () => logTimeline(partWith(history, anomaly.key), anomaly.key))
    return first(recordsOf(ops, log, witness), (value) => recordLine(log, value, witness))
  }
  const line = (has(READ_OBJECT) ? objectLine : tableKeyLine)(history, anomaly, witness)
  return line && { lines: [line], more: 0 }
}

function cached<Value>(cache: Cache<Value>, history: History, subject: unknown, read: () => Value): Value {
  const before = cache.get(history)
  if (before !== undefined && before.subject === subject) return before.value
  const value = read()
  cache.set(history, { subject, value })
  return value
}

function first<T>(numbers: readonly number[], line: (number: number) => T | undefined) {
  const lines = numbers.slice(0, MOST_LINES).flatMap((number) => line(number) ?? [])
  return lines.length === 0 ? undefined : { lines, more: Math.max(0, numbers.length - MOST_LINES) }
}

/**
 * Returns the messages that the witness sent. If it sent none, this returns the messages that it received although
 * nobody had sent them.
 */
function messagesOf(ops: readonly ClientOp[], { sent, deliveries }: QueueEvents, witness: ReadonlySet<number>) {
  const own = ops.flatMap(({ f, value }) => (f === 'publish' ? value : f === 'emit' ? fieldsIn(value)['event'] : []))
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
