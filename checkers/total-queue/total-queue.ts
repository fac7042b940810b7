/**
 * Checks that every confirmed message is delivered at least once, and that nothing is delivered that was not published.
 * It follows Jepsen's total-queue (jepsen.checker). In addition it locates each loss within its publisher's sequence,
 * distinguishes messages that are still held from lost ones, and distinguishes flagged redeliveries from unflagged
 * duplicates. The cost is O(publishes + deliveries).
 *
 * A duplicate delivery is not an anomaly, since brokers promise at-least-once delivery. A message that was delivered
 * through the dead-letter queue counts as delivered. `recovered` counts the delivered messages whose publish had an
 * unknown outcome.
 */

import type { Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { formatDurationMs } from '../../harness/core/duration.ts'
import type { History } from '../../harness/core/history/history.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import type { AnomalyName, KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { concluded, undecided } from '../../harness/core/verdict.ts'
import { added, type Figures, namedDamage } from '../figures.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { STATE_A_BOUND, whyStillAwaited } from '../proof-of-loss.ts'
import { QUEUE_ANOMALIES } from './declared.ts'
import { applies, type Delivery, judgeQueues, type Publish, type QueueHistory } from './queue-history.ts'
import { recheckQueue } from './recheck.ts'
import { doubtOf } from './settled.ts'

const NAME = 'total-queue'
/**
 * For each queue, at most this many lost confirmed messages, lost unconfirmed messages and wrong deliveries are
 * reported. The statistics count all of them.
 */
const REPORTED_MAX = 10

/**
 * The name of an anomaly, and the words for it in the report's sentence, such as 'was sent by' for a lost message.
 */
type Kind = { readonly name: AnomalyName; readonly sentence: string }

const LOST: Kind = { name: 'lost', sentence: 'was confirmed to its publisher,' }
const LOST_SENT: Kind = { name: 'lost-sent', sentence: 'was sent by' }
const UNEXPECTED: Kind = { name: 'unexpected', sentence: 'which nobody had published by then' }
const THOUGH_FAILED: Kind = { name: 'delivered-though-failed', sentence: 'the publish of which definitely failed' }

type Judged = {
  readonly anomalies: readonly KnownAnomaly[]
  readonly doubt: Doubt | undefined
  readonly figures: Figures
  /** The invocations of the lost messages, without as many as dequeues of unknown outcome may have taken. */
  readonly lost: readonly number[]
  readonly duplicated: readonly number[]
}

export const totalQueue: Checker = {
  name: NAME,
  summary: 'every confirmed message is delivered at least once, and only what was published is delivered',
  anomalies: QUEUE_ANOMALIES,
  applies: (run) => ('enqueue' in run.schema && 'dequeue' in run.schema) || applies(run),
  twin: (history, _run, keys) => partsOf(history, keys).flatMap(recheckQueue),
  check(history, run) {
    const judged = judgeQueues(history, (_, queue) => judge(history, queue, run), run.windows)
    if (typeof judged === 'string') return undecided(NAME, because('unreadable-history', judged))
    const anomalies = judged.flatMap((each) => each.anomalies)
    const stats = judged.map(({ figures }) => figures).reduce(added, {})
    const lost = judged.flatMap((each) => each.lost)
    const { confirmed = 0, sent = 0, 'not delivered': missing = 0, 'delivered more than once': duplicated = 0 } = stats
    const counts = { acknowledged: confirmed + sent, lost: lost.length, unread: missing - lost.length, duplicated }
    const totals = { noun: 'message', verb: sent > 0 ? 'sent' : 'confirmed', ...counts }
    const damaged = { lost, duplicated: judged.flatMap((each) => each.duplicated) }
    const common = { checker: NAME, anomalies, stats, totals, ...namedDamage(history, damaged) }
    const doubt = judged.find((each) => each.doubt !== undefined)?.doubt
    if (doubt !== undefined) return { ...common, ...concluded(anomalies, doubt) }
    const isIdle = anomalies.length === 0 && confirmed + sent === 0
    return {
      ...common,
      ...concluded(anomalies, isIdle ? because('no-success', 'no message is known to have been published') : undefined),
    }
  },
}

function judge(history: History, queue: QueueHistory, run: RunFacts): Judged {
  const published = new Map(queue.publishes.map((publish) => [publish.message, publish]))
  const deliveries = new Map<number, { count: number; unflagged: number }>()
  const odd: { readonly delivery: Delivery; readonly kind: Kind }[] = []
  for (const delivery of queue.deliveries) {
    const publish = published.get(delivery.message)
    const seen = deliveries.get(delivery.message) ?? { count: 0, unflagged: 0 }
    deliveries.set(delivery.message, seen)
    seen.count++
    // This counts deliveries without the redelivered flag. Those from the dead-letter queue are left out, because their
    // flag does not reflect deliveries from the original queue.
    if (!delivery.redelivered && !delivery.isDeadLetter) seen.unflagged++
    if (publish === undefined || publish.invocation > delivery.completion) odd.push({ delivery, kind: UNEXPECTED })
    else if (publish.outcome === 'fail') odd.push({ delivery, kind: THOUGH_FAILED })
  }
  const delivered = new Set(deliveries.keys())
  const lost = lossesOf(queue, delivered, 'ok')
  const lostSent = lossesOf(queue, delivered, 'sent')
  const missing = lost.length + lostSent.length
  const doubt = missing === 0 ? undefined : doubtAbout(missing, history, queue, run)
  const place = (of: string) => lost.filter((loss) => loss.place === of).length
  const counted = (outcome: string) => queue.publishes.filter((publish) => publish.outcome === outcome)
  const all = [...deliveries.values()]
  const proved = doubt === undefined ? [...lost, ...lostSent].slice(queue.unknownDequeues) : []
  return {
    lost: proved.map(({ publish }) => publish.invocation),
    duplicated: [...deliveries].flatMap(([id, { count }]) => (count > 1 ? (published.get(id)?.invocation ?? []) : [])),
    anomalies: [
      ...(doubt === undefined
        ? [
            ...lossAnomalies(history, queue, lost, LOST, run),
            ...lossAnomalies(history, queue, lostSent, LOST_SENT, run),
          ]
        : []),
      ...[...Map.groupBy(odd, ({ kind }) => kind).values()]
        .flatMap((same) => same.slice(0, REPORTED_MAX))
        .map(({ delivery, kind }) => oddity(history, queue, delivery, kind)),
    ],
    doubt,
    figures: {
      confirmed: counted('ok').length,
      sent: counted('sent').length,
      deliveries: queue.deliveries.length,
      recovered: counted('info').filter(({ message }) => delivered.has(message)).length,
      'dead letters': queue.deliveries.filter(({ isDeadLetter }) => isDeadLetter).length,
      redelivered: queue.deliveries.filter(({ redelivered }) => redelivered).length,
      'delivered more than once': all.filter(({ count }) => count > 1).length,
      'duplicated without the flag': all.filter(({ unflagged }) => unflagged > 1).length,
      unexpected: odd.length,
      'not delivered': missing,
      'lost prefix': doubt === undefined ? place('prefix') : 0,
      'lost middle': doubt === undefined ? place('middle') : 0,
      'lost postfix': doubt === undefined ? place('postfix') : 0,
    },
  }
}

/** Returns a doubt if the `missing` messages are not proved to be lost. */
function doubtAbout(missing: number, history: History, queue: QueueHistory, run: RunFacts): Doubt | undefined {
  const unsettled =
    missing <= queue.unknownDequeues
      ? `${queue.unknownDequeues} dequeues of unknown outcome may have taken them`
      : doubtOf(history, queue)
  const undelivered = `${missing} messages were not delivered`
  if (unsettled !== undefined) return because('no-final-read', `${undelivered}, but ${unsettled}`)
  const awaited = whyStillAwaited(history, queue.reports.at(-1)?.invocation ?? 0, run)
  if (awaited === undefined) return undefined
  return because('delivery-pending', `${undelivered}, and may be lost or only late: ${awaited}`, STATE_A_BOUND)
}

function lossAnomalies(
  history: History,
  { key, reports, unknownDequeues }: QueueHistory,
  losses: readonly Loss[],
  { name, sentence }: Kind,
  { silenceMs }: RunFacts,
): readonly KnownAnomaly[] {
  // A broker may hold a message back for redelivery, so empty dequeues do not prove that the queue is empty.
  const end =
    silenceMs === undefined ? 'is empty' : `delivered nothing for ${formatDurationMs(silenceMs)} (--set quiet)`
  const proof = reports.at(-1)?.invocation
  const queue = key === undefined ? '' : `queue '${key}': `
  const fate =
    unknownDequeues === 0
      ? 'no consumer ever received it'
      : `it is one of ${losses.length} that no dequeue returned, of which dequeues of unknown outcome can have taken only ${unknownDequeues}`
  return losses.slice(0, REPORTED_MAX).map(({ publish: { message, invocation } }) => ({
    name,
    sentence: `${queue}message ${message} ${sentence} ${whoWhen(history, invocation)}, but ${fate}, and at the end the queue ${end}`,
    ops: opsOf(history, proof === undefined ? [invocation] : [invocation, proof]),
    ...(key === undefined ? {} : { key }),
  }))
}

function oddity(
  history: History,
  { key, publishes }: QueueHistory,
  delivery: Delivery,
  { name, sentence }: Kind,
): KnownAnomaly {
  const { message, invocation } = delivery
  const publish = publishes.find((each) => each.message === message)
  return {
    name,
    sentence: `${whoWhen(history, invocation)} received message ${message}, ${sentence}`,
    ops: opsOf(history, publish === undefined ? [invocation] : [publish.invocation, invocation]),
    ...(key === undefined ? {} : { key }),
  }
}

type Place = 'prefix' | 'middle' | 'postfix'
type Loss = { readonly publish: Publish; readonly place: Place }

/**
 * Returns the undelivered messages in order of invocation, each with its position in its publisher's sequence: prefix,
 * middle or postfix (after Jepsen's NATS test). A lost postfix is typically what a leader had not yet replicated,
 * whereas a lost prefix or middle has another cause. If all messages of a publisher are lost, they count as a prefix.
 * `claim` selects the confirmed messages (`ok`) or those sent without a confirm (`sent`). The cost is O(publishes).
 */
function lossesOf({ publishes }: QueueHistory, delivered: ReadonlySet<number>, claim: 'ok' | 'sent'): readonly Loss[] {
  const claimed = publishes.filter(({ outcome }) => outcome === claim)
  const byPublisher = Map.groupBy(claimed, ({ publisher }) => publisher)
  const losses: Loss[] = []
  for (const row of byPublisher.values()) {
    const isDelivered = ({ message }: Publish) => delivered.has(message)
    const first = row.findIndex(isDelivered)
    const last = row.findLastIndex(isDelivered)
    row.forEach((publish, i) => {
      if (isDelivered(publish)) return
      const place = first < 0 || i < first ? 'prefix' : i > last ? 'postfix' : 'middle'
      losses.push({ publish, place })
    })
  }
  return losses.sort((a, b) => a.publish.invocation - b.publish.invocation)
}
