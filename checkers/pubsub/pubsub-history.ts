/**
 * Extracts from a history the emitted events, the bindings with their times, and the deliveries from each subscriber's
 * queue. The values have the shapes of harness/workloads/pubsub/schema.ts, and are validated again here, since a stored
 * history may come from anywhere.
 */
import type { History } from '../../harness/core/history/history.ts'
import { fieldsIn, type Json } from '../../harness/core/json.ts'
import { type QueueHistory, queueHistories } from '../total-queue/queue-history.ts'
import { fits } from './topic-pattern.ts'

/**
 * The publication of one event. `invocation` and `completion` are indexes into the history. `node` is the history's id
 * for the node that the client called, or NO_NAME if none was recorded.
 */
export type Emit = {
  readonly event: number
  readonly exchange: string
  readonly route: string
  readonly invocation: number
  readonly completion: number | undefined
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly node: number
}

export type Binding = {
  readonly exchange: string
  readonly pattern: string
  /** The index of the first invocation that may have created the binding. */
  readonly notBefore: number
  /** The index of the first completion that confirmed the binding, or undefined if none did. */
  readonly since: number | undefined
  /** For each node, the index of the first completion that confirmed a subscribe through that node. */
  readonly sinceByNode: ReadonlyMap<number, number>
  /** Returns true if the binding matches the exchange and route of the emitted event. */
  takes(emit: Emit): boolean
}

export type Subscriber = {
  readonly queue: string
  readonly bindings: readonly Binding[]
  /**
   * The messages that consumers received from the subscriber's queue, and their reports from draining it. Its list of
   * publishes is empty, because events are published to exchanges.
   */
  readonly received: QueueHistory
}

/** The emits, in order of invocation, and the subscribers of a history. */
export type PubsubHistory = { readonly emits: readonly Emit[]; readonly subscribers: readonly Subscriber[] }

type Growing = {
  readonly exchange: string
  readonly pattern: string
  readonly notBefore: number
  since: number | undefined
  readonly sinceByNode: Map<number, number>
}

/**
 * Reads the history in O(operations). If a value does not fit the workload, it returns a description of the first such
 * value instead.
 */
export function pubsubHistory(history: History): PubsubHistory | string {
  const { columns } = history
  const emits: Emit[] = []
  const bindings = new Map<string, Map<string, Growing>>()
  for (const { invocation, completion, outcome } of history.operations()) {
    const f = columns.functions[columns.f[invocation] as number]
    if (f !== 'emit' && f !== 'subscribe') continue
    const key = columns.keys[columns.key[invocation] as number]
    const value = columns.value[invocation] as Json
    const { event, route, exchange, pattern } = fieldsIn(value)
    const node = columns.node[invocation] as number
    const problem = `op ${invocation}: ${f} of ${JSON.stringify(value)?.slice(0, 80)}`
    if (f === 'emit') {
      if (typeof event !== 'number' || typeof exchange !== 'string' || typeof route !== 'string') return problem
      emits.push({ event, route, exchange, invocation, completion, outcome, node })
    } else {
      if (key === undefined || typeof exchange !== 'string' || typeof pattern !== 'string') return problem
      const binding = bindingOf(bindings, key, exchange, pattern, invocation)
      if (outcome === 'ok' && completion !== undefined) made(binding, node, completion)
    }
  }
  const read = queueHistories(history)
  if (read.type === 'problem') return read.problem
  const received = new Map(read.queues.map((queue) => [queue.key, queue]))
  const queues = new Set([...bindings.keys(), ...[...received.keys()].filter((key) => key !== undefined)])
  const subscribers = [...queues].map((queue) => ({
    queue,
    bindings: [...(bindings.get(queue)?.values() ?? [])].map((each) => ({ ...each, takes: taking(each) })),
    received: received.get(queue) ?? {
      key: queue,
      publishes: [],
      deliveries: [],
      reports: [],
      unaccounted: [],
      unknownDequeues: 0,
    },
  }))
  return { emits, subscribers }
}

/** Builds the matcher of a binding. There are few routes, so the result for each is cached. */
function taking({ exchange, pattern }: Growing): Binding['takes'] {
  if (exchange === 'fanout') return (emit) => emit.exchange === exchange
  const known = new Map<string, boolean>()
  return ({ exchange: other, route }) => {
    if (other !== exchange) return false
    const before = known.get(route)
    if (before !== undefined) return before
    const isFit = fits(pattern, route)
    known.set(route, isFit)
    return isFit
  }
}

/**
 * Finds or creates the record of a binding. If several subscribes ask for the same binding, it may exist from the
 * invocation of the first on, even if that one failed.
 */
function bindingOf(
  bindings: Map<string, Map<string, Growing>>,
  queue: string,
  exchange: string,
  pattern: string,
  notBefore: number,
): Growing {
  const own = bindings.get(queue) ?? new Map<string, Growing>()
  bindings.set(queue, own)
  const name = `${exchange} ${pattern}`
  const known = own.get(name)
  if (known !== undefined) return known
  const fresh: Growing = { exchange, pattern, notBefore, since: undefined, sinceByNode: new Map() }
  own.set(name, fresh)
  return fresh
}

function made(binding: Growing, node: number, completion: number): void {
  binding.since = Math.min(binding.since ?? completion, completion)
  binding.sinceByNode.set(node, Math.min(binding.sinceByNode.get(node) ?? completion, completion))
}
