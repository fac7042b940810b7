/** Finds the queues in which a service's messages can wait, and says what will become of the messages in each. */
import type { Leftover } from '../../../harness/contracts/service-support.ts'
import { namesDeadLetters } from '../../dead-letters.ts'
import type { BindingReport, QueueReport } from '../management.ts'
import { OWN_QUEUES, type Usage } from './usage.ts'

export type ServiceQueue = QueueReport & { readonly kind: Leftover['kind'] }

export function queuesOf(
  usage: Usage,
  queues: readonly QueueReport[],
  bindings: readonly BindingReport[],
): readonly ServiceQueue[] {
  const argumentsOf = new Map(queues.map((queue) => [queue.name, queue.arguments]))

  /** Without a key, this returns every queue that the exchange can reach. */
  function routed(exchange: string, key?: string): readonly string[] {
    if (exchange === '') return key === undefined ? [] : [key]
    const next = (type: string) => (source: string) =>
      bindings
        .filter((each) => each.source === source && each.destination_type === type)
        .filter((each) => key === undefined || matches(each.routing_key, key, usage.exchangeTypes.get(source)))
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
    .filter(({ name }) => own.includes(name) && name !== usage.resultQueue && !name.startsWith(OWN_QUEUES))
    .map((queue) => ({ ...queue, kind: kindOf(queue.name) }))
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
