/**
 * Checks that a consumer receives the messages of one publisher in the order of publication, except for redelivered
 * ones. A publisher is a client, which sends its messages on one channel, and a consumer is one consume operation. Two
 * consumers may each receive some of the messages, and their interleaving is not checked. The cost is O(publishes +
 * deliveries).
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { concluded, undecided } from '../../harness/core/verdict.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { ORDER_ANOMALIES } from './declared.ts'
import { applies, judgeQueues, type Publish, type QueueHistory } from './queue-history.ts'
import { recheckOrder } from './recheck.ts'

const NAME = 'queue-order'
const REPORTED_MAX = 10

export const queueOrder: Checker = {
  name: NAME,
  summary: 'a consumer receives the messages of one publisher in order, except redelivered ones',
  anomalies: ORDER_ANOMALIES,
  applies,
  twin: (history, { windows }, keys) => partsOf(history, keys).flatMap((part) => recheckOrder(part, windows)),
  check(history, { windows }) {
    const judged = judgeQueues(history, inversions, windows)
    if (typeof judged === 'string') return undecided(NAME, because('unreadable-history', judged))
    const compared = judged.reduce((sum, each) => sum + each.compared, 0)
    const anomalies = judged.flatMap((each) => each.anomalies)
    const common = { checker: NAME, anomalies, stats: { compared } }
    if (anomalies.length > 0) return { ...common, verdict: 'invalid' }
    if (compared === 0)
      return {
        ...common,
        ...concluded(
          [],
          because(
            'too-few-operations',
            'it was not tested, because no consumer received two messages from the same publisher',
          ),
        ),
      }
    return { ...common, verdict: 'valid' }
  },
}

type Inversions = { readonly compared: number; readonly anomalies: readonly KnownAnomaly[] }

function inversions(history: History, { key, publishes, deliveries }: QueueHistory): Inversions {
  const published = new Map(publishes.map((publish) => [publish.message, publish]))
  const anomalies: KnownAnomaly[] = []
  let compared = 0
  let consumer = -1
  /** For each publisher, its latest message that the current consumer has received. */
  let latest = new Map<number, Publish>()
  for (const { message, redelivered, isDeadLetter, invocation } of deliveries) {
    // A message that came through the dead-letter queue is skipped, since this queue did not decide its order.
    if (isDeadLetter) continue
    if (invocation !== consumer) {
      consumer = invocation
      latest = new Map()
    }
    const publish = published.get(message)
    if (redelivered || publish === undefined) continue
    const { publisher } = publish
    const before = latest.get(publisher)
    if (before !== undefined) compared++
    if (before === undefined || before.invocation < publish.invocation) latest.set(publisher, publish)
    else if (before.invocation > publish.invocation && anomalies.length < REPORTED_MAX)
      anomalies.push({
        name: 'out-of-order',
        sentence:
          `${whoWhen(history, invocation)} received message ${message} after message ${before.message}, ` +
          `which the same publisher, process ${history.columns.process[before.invocation]}, sent later`,
        ops: opsOf(history, [publish.invocation, before.invocation, invocation]),
        ...(key === undefined ? {} : { key }),
      })
  }
  return { compared, anomalies }
}
