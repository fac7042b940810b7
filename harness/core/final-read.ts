/**
 * Decides what the user's `finalRead` lists beside a recorded consumer. A list of results must have every received
 * message. A list of what the broker still has only tells late messages from lost ones.
 */
import type { Seen, Topic } from './deliveries.ts'
import type { FinalReadOf } from './own-code.ts'

/** Returns undefined if neither the test nor the broker's facts say it. */
export function finalReadOf(topic: Topic): FinalReadOf | undefined {
  const { rules, read, received } = topic
  // Without a consumer, a list of either kind takes the place of `received()`.
  if (!rules.consumer || !rules.hasOwnRead) return 'broker'
  if (rules.finalReadOf !== undefined) return rules.finalReadOf
  // An earlier read may have shown missing results, which a last read that fails must not erase.
  const wasFound = ({ id }: Seen) => topic.found.has(id)
  if (read?.value === undefined && received.some(wasFound) && !received.every(wasFound)) return undefined
  const listed = new Set(read?.value)
  // An empty queue is the usual end of a correct test, so such a list only gets a warning.
  return received.some(({ id }) => listed.has(id)) ? byBrokersFacts(topic) : 'broker'
}

/**
 * The list is the broker's if it has what ordeal found there, which is either what is left for the consumer, or the whole
 * topic. It has results if it can be neither. A mere part of what is left could be both.
 */
function byBrokersFacts(topic: Topic): FinalReadOf | undefined {
  const { read, broker, sent, acknowledged } = topic
  if (read?.value === undefined || broker?.value === undefined || read.invocation < broker.invocation) return undefined
  const { unsettled, places, groups, passed } = broker.value
  const hasUnreadable =
    places.some(({ kind, nameless }) => kind !== 'other' && nameless > 0) || (groups.length > 0 && passed === null)
  if (unsettled !== null || hasUnreadable) return undefined
  // A message that was still being sent may have reached the broker between the two reads.
  const wasStored = (id: string) =>
    Math.max(acknowledged.get(id)?.completion ?? Infinity, sent.get(id)?.last ?? Infinity) < broker.invocation
  const listed = read.value.filter(wasStored)
  if (listed.length === 0) return undefined
  const ids = new Set(read.value)
  const listsAll = (others: readonly string[]) => others.every((id) => ids.has(id))
  const waiting = places[0]?.inputs ?? []
  const left = places.flatMap(({ inputs }) => inputs)
  const consumed = passed ?? []
  if (isPartOf(listed, [...left, ...consumed]) && listsAll(waiting) && listsAll(consumed)) return 'broker'
  if (!isPartOf(listed, left)) return unlessDrained(topic, ids, waiting)
  return listsAll(waiting) ? 'broker' : undefined
}

/**
 * A read that takes messages out of the broker, and remembers them, also lists what the broker no longer has. But all of those, and
 * all that still wait, must have been there before the first read. Histories without that count keep their verdicts.
 */
function unlessDrained(
  { count, acknowledged, received }: Topic,
  listed: ReadonlySet<string>,
  waiting: readonly string[],
): FinalReadOf | undefined {
  if (count === undefined) return 'results'
  if (count.value === undefined) return undefined
  const { left, consumers } = count.value
  const wasStored = (id: string) => (acknowledged.get(id)?.completion ?? Infinity) < count.invocation
  const needed = [...listed.union(new Set(waiting))].filter(wasStored).length
  if (needed > left) return 'results'
  // If no consumer was at work, only the read can have emptied the queue.
  const wasAlone = consumers === 0 && received.every(({ invocation }) => invocation < count.invocation)
  return wasAlone && waiting.length === 0 && needed === left && left > 0 ? 'broker' : undefined
}

/** Each copy of an id counts. */
function isPartOf(part: readonly string[], whole: readonly string[]): boolean {
  const available = Map.groupBy(whole, (id) => id)
  return part.every((id) => available.get(id)?.pop() !== undefined)
}
