/** Explains a violation in a test with `cluster()`, and says what to change in the user's code. */

import { finalPhaseStart } from '../../checkers/stats.ts'
import { fatesOf, isProducerAlone, type Topic, topicsOf } from '../../harness/core/deliveries.ts'
import { finalReadOf } from '../../harness/core/final-read.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isOwnCode } from '../../harness/core/own-code.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { ServiceMistake } from '../../harness/core/results/service.ts'
import { instancesOf } from '../../harness/core/service.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { listed } from '../format.ts'
import { fixOf, serviceCause } from '../service-steps.ts'

type Cause = { readonly why: string; readonly next: string; readonly headline?: string }
type Suspicion = readonly [why: string, ...mistakes: ServiceMistake[]]

const USUAL: { readonly [anomaly: string]: Cause } = {
  overlap: {
    headline: 'Two holders had the lock at the same time',
    why: 'One holder had not let go when the next one took the lock. This points to a holder that does not notice the end of its lease.',
    next: 'Stop the work as soon as the lease is lost, or has not been renewed in time.',
  },
  'stale-read': {
    why: 'This points to reads that a single node or a cache answers.',
    next: 'Ask for linearizable reads, and not for serializable or cached ones.',
  },
  'reordered-message': {
    why: 'A retry, a second partition or a second consumer can let a later message pass an earlier one.',
    next: 'Send related messages with one key and one at a time, and handle them one at a time. `ordered` can be limited to a key.',
  },
}
const EARLY = 'a consumer that acknowledges or commits a message before it has handled it, or drops it'
const UNSAFE = 'a producer that takes a message for sent before the broker has stored it safely'

export function ownCodeCause(record: RunRecord, history: History, { name, key }: Anomaly): Cause | undefined {
  if (!isOwnCode(record.scenario)) return undefined
  const topic = topicsOf(history).find((each) => each.key === key)
  if (topic === undefined || (name !== 'lost-message' && name !== 'duplicate-message')) return USUAL[name]
  const { appLosses } = record
  const isExplained =
    name === 'lost-message' && appLosses?.key === key && appLosses?.steps.some(({ mistake }) => mistake)
  if (isExplained) return serviceCause(record, 'lost-input')
  const [why, ...mistakes] = name === 'lost-message' ? causeOfLoss(record, history, topic) : causeOfDuplicate(topic)
  return { why, next: mistakes.map((mistake) => fixOf(mistake, record)).join(' ') }
}

/** Explains the first loss, which the report has as its example. */
function causeOfLoss({ faults, scenario }: RunRecord, history: History, topic: Topic): Suspicion {
  const { id = '' } =
    fatesOf(topic, finalPhaseStart(history) ?? Infinity, finalReadOf(topic) ?? 'broker').lost?.[0] ?? {}
  const { passed, groups = [], isAutoAcked } = topic.broker?.value ?? {}
  const who = listed(groups.map((group) => `the group '${group}'`))
  const early = isAutoAcked ? 'auto-ack' : 'early-commit'
  if (topic.received.some((each) => each.id === id))
    return [
      `The consumer reported '${id}' as handled. This points to a write that failed or was not awaited, if \`finalRead\` lists all results.`,
      'ignored-error',
    ]
  if (passed?.includes(id))
    return [
      `The broker has '${id}', but ${who} committed past it. This points to ${EARLY}. It may also have begun at the topic's end.`,
      early,
      'starts-at-latest',
    ]
  if (passed || isProducerAlone(topic))
    return [`The broker does not have '${id}'. This points to ${UNSAFE}.`, 'unsafe-send']
  const instances = instancesOf(scenario)
  if (faults.length > 0 && faults.every(({ nodes }) => nodes.every((node) => instances.includes(node))))
    return [
      `The faults hit only your application. This points to ${EARLY}, unless the application also sends these messages.`,
      early,
    ]
  return [`This points to ${EARLY}, or to ${UNSAFE}.`, early, 'unsafe-send']
}

function causeOfDuplicate(topic: Topic): Suspicion {
  return isProducerAlone(topic)
    ? ['This points to a send that was repeated, although the broker had stored the first one.', 'repeated-send']
    : [
        'A message comes again if its acknowledgement is lost, or its send is repeated. This points to a consumer that is not idempotent.',
        'not-idempotent',
      ]
}
