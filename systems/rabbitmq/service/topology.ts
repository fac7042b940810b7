/** Finds the queues in which a service's messages can wait, and says what will become of the messages in each. */
import type { Leftover } from '../../../harness/contracts/service-support.ts'
import { namedAfter, namesDeadLetters } from '../../dead-letters.ts'
import type { BindingReport, ExchangeReport, QueueReport } from '../management.ts'
import { OWN_QUEUES, Usage } from './usage.ts'

/** `targets` are the queues that may get its dead letters. */
export type ServiceQueue = QueueReport & { readonly kind: Leftover['kind']; readonly targets: readonly string[] }

export type Topology = readonly [readonly QueueReport[], readonly BindingReport[], readonly ExchangeReport[]]

/** Leaves out exclusive queues, which only their own connection can use, and which end with it. */
export function queuesOf(usage: Usage, [queues, bindings, exchanges]: Topology): readonly ServiceQueue[] {
  const typeOf = new Map(exchanges.map(({ name, type }) => [name, type]))
  const argumentsOf = new Map(queues.map((queue) => [queue.name, queue.arguments]))

  /** Without a key, this returns every queue that the exchange can reach. */
  function routed(exchange: string, key?: string): readonly string[] {
    if (exchange === '') return key === undefined ? [] : [key]
    const next = (type: string) => (source: string) =>
      bindings
        .filter((each) => each.source === source && each.destination_type === type)
        .filter((each) => key === undefined || matches(each.routing_key, key, typeOf.get(source)))
        .map((each) => each.destination)
    return reachable([exchange], next('exchange')).flatMap(next('queue'))
  }

  function targets(queue: string): readonly string[] {
    const { 'x-dead-letter-exchange': exchange, 'x-dead-letter-routing-key': key } = argumentsOf.get(queue) ?? {}
    return exchange === undefined ? [] : routed(String(exchange), key?.toString())
  }

  function targetsByExpiry(queue: string): readonly string[] {
    const hasTtl = argumentsOf.get(queue)?.['x-message-ttl'] !== undefined
    return hasTtl || (usage.setsExpiration && !namesDeadLetters(queue)) ? targets(queue) : []
  }

  function kindOf(queue: string): Leftover['kind'] {
    if (reachable([queue], targetsByExpiry).some((each) => usage.consumed.has(each))) return 'due'
    return namesDeadLetters(queue) || (deadLetterTargets.has(queue) && targetsByExpiry(queue).length === 0)
      ? 'dead'
      : 'other'
  }

  const own = reachable([...usage.used.queue, ...[...usage.used.exchange].flatMap((name) => routed(name))], targets)
  const deadLetterTargets = new Set(own.flatMap(targets))
  return queues
    .filter(({ name, exclusive }) => own.includes(name) && !exclusive)
    .filter(({ name }) => !usage.isResultQueue(name) && !name.startsWith(OWN_QUEUES))
    .map((queue) => ({ ...queue, kind: kindOf(queue.name), targets: targets(queue.name) }))
}

/** Returns a queue, and after it those with its retries and dead letters, for an application whose requests are not known. */
export function queuesAround(name: string, topology: Topology): readonly ServiceQueue[] {
  const usage = new Usage({ kind: 'queue', name }, [], async () => true)
  const [queues] = topology
  for (const queue of queues) usage.used.queue.add(queue.name)
  const all = queuesOf(usage, topology)
  const own = all.find((queue) => queue.name === name)
  if (own === undefined) return []
  const near = [...own.targets, ...namedAfter(name, [...usage.used.queue])]
  // A retry queue needs no TTL of its own if each message has one.
  const isRetry = (queue: ServiceQueue) => queue.targets.includes(name) && /retry|delay|wait/i.test(queue.name)
  const others = all.filter((each) => each !== own).map((each) => (isRetry(each) ? { ...each, kind: own.kind } : each))
  return [own, ...others.filter((queue) => queue.kind === 'due' || near.includes(queue.name))]
}

function reachable(starts: readonly string[], next: (name: string) => readonly string[]): readonly string[] {
  const found = new Set(starts)
  for (const name of found) for (const each of next(name)) found.add(each)
  return [...found]
}

function matches(pattern: string, key: string, type = 'topic'): boolean {
  if (type !== 'topic') return type !== 'direct' || pattern === key
  const toRegExp = (word: string) =>
    word === '#' ? '(\\..*)?' : `\\.${word === '*' ? '[^.]*' : word.replace(/\W/g, '\\$&')}`
  return new RegExp(`^${pattern.split('.').map(toRegExp).join('')}$`).test(`.${key}`)
}
