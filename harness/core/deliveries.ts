/** Collects what a history has about each recorder, and decides what became of each of its messages. */
import type { History } from './history/history.ts'
import type { ClientOp } from './history/op.ts'
import {
  ASK_BROKER,
  type BrokerAnswer,
  COUNT_LEFT,
  type DeliveryRules,
  type FinalReadOf,
  LATE,
  type LeftCount,
} from './own-code.ts'
import { factsOf } from './service.ts'

/** A message as one operation has it. `invocation` is the index of that operation. */
export type Seen = { readonly id: string; readonly invocation: number }
export type Sent = Seen & { readonly completion: number }
/** `first` and `last` are the indices of the test's own sends of one id. */
export type Sending = { readonly group: string | undefined; readonly first: number; last: number }
type Answered<Value> = { readonly invocation: number; readonly value: Value | undefined; readonly error: string }

export type Topic = {
  readonly key: string
  rules: DeliveryRules
  readonly sent: Map<string, Sending>
  readonly acknowledged: Map<string, Sent>
  readonly received: Seen[]
  /** For each id, the index at which the first final read that has it ended. */
  readonly found: Map<string, number>
  sendError?: string | undefined
  /** Only the last read of each kind counts, because messages may still have been on their way during an earlier one. */
  read?: Answered<readonly string[]>
  broker?: Answered<BrokerAnswer>
  count?: Answered<LeftCount>
  /** The index of the last operation that showed progress of the consumer. */
  moved: number
}

export function topicsOf(history: History): readonly Topic[] {
  const topics = new Map<string, Topic>()
  for (const { invocation, completion = invocation, outcome } of history.operations()) {
    const { f, key = '', value, error } = history.op(completion) as ClientOp
    if (f === 'declare') {
      const rules = value as DeliveryRules
      const { sent = new Map(), acknowledged = new Map() } = topics.get(rules.topic ?? key) ?? {}
      topics.set(key, {
        key,
        sent,
        acknowledged,
        received: [],
        found: new Map(),
        moved: invocation,
        ...topics.get(key),
        rules,
      })
    }
    const topic = topics.get(key)
    if (topic === undefined) continue
    const isOk = outcome === 'ok'
    const answered = <Value>() => ({
      invocation,
      value: isOk ? (value as Value) : undefined,
      error: error?.message ?? 'no answer',
    })
    const listed = f === 'read-all' && isOk ? (value as string[]) : []
    for (const id of listed) if (!topic.found.has(id)) topic.found.set(id, completion)
    const hasGrown = listed.length > (topic.read?.value?.length ?? 0)
    if (f === 'receive' || (hasGrown && !topic.rules.consumer)) topic.moved = invocation
    if (f === 'receive' && isOk) topic.received.push({ id: value as string, invocation })
    if (f === 'read-all') topic.read = answered()
    if (f === ASK_BROKER) topic.broker = answered()
    if (f === COUNT_LEFT) topic.count = answered()
    if (f !== 'produce') continue
    const [id = '', group, mark] = [value as string | string[]].flat()
    if (mark !== LATE) topic.sent.set(id, { group, first: invocation, ...topic.sent.get(id), last: invocation })
    topic.sendError ??= error?.message
    if (isOk && !topic.acknowledged.has(id)) topic.acknowledged.set(id, { id, invocation, completion })
  }
  return [...topics.values()]
}

/** A 'waiting' message is known to be stored, and of an 'unsure' one nothing is known. */
type Fate = 'handled' | 'dead' | 'lost' | 'waiting' | 'unsure'

export type Fates = { readonly [fate in Fate]?: readonly Sent[] } & {
  readonly due: readonly Sent[]
  /** The ids as the consumer got them, or else as the final read has them. */
  readonly arrivals: readonly Seen[]
  /** The user's read of the consumer's results. It is undefined if the read lists something else. */
  readonly results: readonly Seen[] | undefined
}

/** `final` is the index at which the check began to wait. */
export function fatesOf(topic: Topic, final: number, kind: FinalReadOf): Fates {
  const { rules, read, broker, received, acknowledged } = topic
  const found = read?.value?.map((id) => ({ id, invocation: read.invocation })) ?? []
  const stored = new Set(read?.value)
  const arrivals = rules.consumer ? received : found
  const firsts = new Map(arrivals.toReversed().map(({ id, invocation }) => [id, invocation]))
  const hasResults = kind === 'results'
  const facts = factsOf(broker?.value ?? { unsettled: null, places: [] })
  const waiting = new Set(broker?.value?.places.flatMap(({ inputs }) => inputs))
  const reads = [read, broker].filter((each) => each !== undefined)
  const isComplete =
    reads.length > 0 && reads.every(({ value }) => value !== undefined) && facts.unsettled === undefined
  const readAt = Math.min(...reads.map(({ invocation }) => invocation))
  const fateOf = ({ id, completion }: Sent): Fate => {
    const arrival = firsts.get(id)
    if (arrival !== undefined && (!hasResults || stored.has(id))) return 'handled'
    if (facts.isDeadLetter(id)) return 'dead'
    if (stored.has(id) || waiting.has(id)) return 'waiting'
    return isComplete && readAt > Math.max(final, completion, arrival ?? 0) && facts.placeOf(id) === undefined
      ? 'lost'
      : 'unsure'
  }
  // A producer may still be running during the check, and its latest messages cannot have arrived.
  const due = [...acknowledged.values()].filter(({ invocation }) => invocation < final)
  return { due, arrivals, results: hasResults ? found : undefined, ...Object.groupBy(due, fateOf) }
}

export function isProducerAlone({ rules }: Topic): boolean {
  return !rules.consumer && (!rules.hasOwnRead || rules.finalReadOf === 'broker')
}

export const IDS_SHOWN = 5

export function idsOf(messages: readonly Seen[]): string {
  const shown = messages.slice(0, IDS_SHOWN).map(({ id }) => `'${id}'`)
  return `${shown.join(', ')}${messages.length > IDS_SHOWN ? ` and ${messages.length - IDS_SHOWN} more` : ''}`
}

export function shareText({ length }: readonly Seen[], due: readonly Seen[], key: string): string {
  return `${length} of ${due.length} acknowledged messages of '${key}' ${length === 1 ? 'was' : 'were'}`
}
