/**
 * Extracts the publishes and deliveries of each queue from a history. Their values have the shapes that
 * harness/workloads/queue/schema.ts defines, and are validated again here, since a stored history may come from
 * anywhere.
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import { type History, NO_NAME, type Operation, valueAt } from '../../harness/core/history/history.ts'
import { MADE_BY_HARNESS } from '../../harness/core/history/op.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import { isNatural, type Json } from '../../harness/core/json.ts'
import { clientOf, type Windows } from '../../harness/core/windows.ts'

/** One attempt to publish a message. `invocation` is the index of its invoke op. */
export type Publish = {
  readonly message: number
  readonly invocation: number
  /** The first process of the client that sent it. */
  readonly publisher: number
  /** The outcome `sent` means that the client sent the message without asking for a confirm, so its fate is unknown. */
  readonly outcome: 'ok' | 'fail' | 'info' | 'sent'
}

export type Delivery = {
  readonly message: number
  readonly redelivered: boolean
  /** This is true if the message came from the dead-letter queue, which takes the messages that this queue drops. */
  readonly isDeadLetter: boolean
  /** The op indexes of the consume or drain that received the message. */
  readonly invocation: number
  readonly completion: number
}

/**
 * The numbers of ready and held messages that the broker reported at the end of a drain. A number is undefined if the
 * broker did not report it.
 */
export type Report = {
  readonly invocation: number
  readonly ready: number | undefined
  readonly held: number | undefined
}

/**
 * The operations on one queue, each list in order of invocation. The deliveries of one consumer are in order of
 * receipt.
 */
export type QueueHistory = {
  readonly key: string | undefined
  readonly publishes: readonly Publish[]
  readonly deliveries: readonly Delivery[]
  readonly reports: readonly Report[]
  /**
   * The consumes and drains that may have acknowledged unknown messages, because they never completed or the harness
   * gave up on them.
   */
  readonly unaccounted: readonly number[]
  /** This many dequeues have an unknown outcome. Each may have taken one message. */
  readonly unknownDequeues: number
}

export type QueueHistories =
  | { readonly type: 'queues'; readonly queues: readonly QueueHistory[] }
  | { readonly type: 'problem'; readonly problem: string }

type Growing = {
  readonly key: string | undefined
  readonly publishes: Publish[]
  readonly deliveries: Delivery[]
  readonly reports: Report[]
  readonly unaccounted: number[]
  unknownDequeues: number
}

/** An ordinary client has `enqueue` and `dequeue`, which take and return one plain message. */
const FUNCTIONS = ['publish', 'consume', 'drain', 'enqueue', 'dequeue']

export const applies: Checker['applies'] = ({ schema }) =>
  schema['publish'] !== undefined && schema['consume'] !== undefined ? true : 'the workload has no queues'

/** Returns what `judge` says about each queue, or a sentence that says why the queues cannot be read. */
export function judgeQueues<Judged>(
  history: History,
  judge: (history: History, queue: QueueHistory) => Judged,
  windows: Windows | undefined,
): readonly Judged[] | string {
  const judged: Judged[] = []
  for (const part of partsOf(history)) {
    const read = queueHistories(part, windows)
    if (read.type === 'problem') return `the history has no queue's values: ${read.problem}`
    for (const queue of read.queues) judged.push(judge(history, queue))
  }
  return judged
}

export function queueHistories(history: History, windows?: Windows): QueueHistories {
  const { columns } = history
  const queues = new Map<number, Growing>()
  for (const { invocation, completion, outcome } of history.operations()) {
    const f = columns.functions[columns.f[invocation] as number]
    if (f === undefined || !FUNCTIONS.includes(f)) continue
    const queue = queueOf(history, invocation, queues)
    const code = completion === undefined ? undefined : columns.error.get(completion)?.code
    if (f === 'publish' || f === 'enqueue') {
      const message = valueAt(columns.value, invocation)
      if (!isNatural(message)) return problem(invocation, f, message)
      const publisher = clientOf(columns.process[invocation] as number, windows)
      queue.publishes.push({ message, invocation, publisher, outcome: code === 'UNCONFIRMED' ? 'sent' : outcome })
    } else if (f === 'dequeue') {
      noteDequeue(queue, { invocation, completion, outcome }, valueAt(columns.value, completion ?? invocation))
    } else if (outcome === 'ok' && completion !== undefined) {
      if (!receive(queue, f, invocation, completion, valueAt(columns.value, completion)))
        return problem(completion, f, valueAt(columns.value, completion))
    } else if (outcome === 'info' && (code === undefined || MADE_BY_HARNESS.includes(code))) {
      queue.unaccounted.push(invocation)
    }
  }
  return { type: 'queues', queues: [...queues.values()] }
}

/** A dequeue that returns null reports an empty queue. Any other leaves open what the queue holds. */
function noteDequeue(
  queue: Growing,
  { invocation, completion = invocation, outcome }: Operation,
  message: Json | undefined,
): void {
  if (outcome === 'info') queue.unknownDequeues += 1
  if (outcome === 'ok' && isNatural(message))
    queue.deliveries.push({ message, redelivered: false, isDeadLetter: false, invocation, completion })
  queue.reports.push({ invocation, ready: outcome === 'ok' && message === null ? 0 : undefined, held: 0 })
}

function receive(queue: Growing, f: string, invocation: number, completion: number, value: Json | undefined): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  const { deliveries, deadLetters = [], ready, held } = value as { readonly [name: string]: Json }
  const add = (delivery: Json, isDeadLetter: boolean): boolean => {
    if (!Array.isArray(delivery) || !isNatural(delivery[0])) return false
    queue.deliveries.push({
      message: delivery[0],
      redelivered: delivery[1] === 1,
      isDeadLetter,
      invocation,
      completion,
    })
    return true
  }
  if (!Array.isArray(deliveries) || !Array.isArray(deadLetters)) return false
  if (!deliveries.every((each) => add(each, false)) || !deadLetters.every((each) => add(each, true))) return false
  if (f === 'drain') queue.reports.push({ invocation, ready: counted(ready), held: counted(held) })
  return true
}

function counted(value: Json | undefined): number | undefined {
  return isNatural(value) ? value : undefined
}

function queueOf({ columns }: History, invocation: number, queues: Map<number, Growing>): Growing {
  const id = columns.key[invocation] as number
  const known = queues.get(id)
  if (known !== undefined) return known
  const key = id === NO_NAME ? undefined : columns.keys[id]
  const fresh: Growing = { key, publishes: [], deliveries: [], reports: [], unaccounted: [], unknownDequeues: 0 }
  queues.set(id, fresh)
  return fresh
}

function problem(index: number, f: string, value: Json | undefined): QueueHistories {
  return { type: 'problem', problem: `op ${index}: ${f} of ${JSON.stringify(value)?.slice(0, 80)}` }
}
