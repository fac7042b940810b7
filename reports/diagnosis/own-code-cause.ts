/** Says what a test with `cluster()` showed about a violation, and what to check in the user's code, which ordeal cannot see. */

import { finalPhaseStart } from '../../checkers/stats.ts'
import { fatesOf, isProducerAlone, type Topic, topicsOf } from '../../harness/core/deliveries.ts'
import { finalReadOf } from '../../harness/core/final-read.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isOwnCode } from '../../harness/core/own-code.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { ServiceMistake, TriedStep } from '../../harness/core/results/service.ts'
import { instancesOf } from '../../harness/core/service.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { listed } from '../format.ts'
import { fixOf, serviceCause, whereToLook } from '../service-steps.ts'

export type CodeAdvice = { readonly why?: string | undefined; readonly next: string; readonly headline?: string }
/** What the run showed, if anything, and the mistakes that it leaves to be ruled out. */
type Suspicion = readonly [why: string | undefined, ...mistakes: ServiceMistake[]]

const CHECKS: { readonly [anomaly: string]: CodeAdvice } = {
  overlap: {
    headline: 'Two holders had the lock at the same time',
    why: 'One holder had not let go when the next one took the lock.',
    next: 'Check that a holder stops its work as soon as the lease is lost, or has not been renewed in time.',
  },
  'stale-read': {
    next: 'Check that your client asks for linearizable reads, and not for serializable or cached ones.',
  },
  'reordered-message': {
    next: 'Check that related messages have one key, and are sent and handled one at a time. `ordered` can be limited to a key.',
  },
}

export function ownCodeCause(record: RunRecord, history: History, { name, key }: Anomaly): CodeAdvice | undefined {
  if (!isOwnCode(record.scenario)) return undefined
  const topic = topicsOf(history).find((each) => each.key === key)
  if (topic === undefined || (name !== 'lost-message' && name !== 'duplicate-message')) return CHECKS[name]
  const { appLosses } = record
  const tells = (step: TriedStep) => step.mistake !== undefined || (step.name !== 'faults' && step.lost.length > 0)
  const isExplained = name === 'lost-message' && appLosses?.key === key && appLosses?.steps.some(tells)
  if (isExplained) return serviceCause(record, 'lost-input')
  // A test that reads its messages only at the end cannot blame a step, and an outbox may still have them.
  const unblamed =
    name === 'lost-message' && appLosses?.outboxWaitMs ? appLosses.steps.find(({ lost }) => lost.length > 0) : undefined
  const [why, ...mistakes] = name === 'lost-message' ? causeOfLoss(record, history, topic) : causeOfDuplicate(topic)
  if (unblamed !== undefined) return { why, next: whereToLook(unblamed, record) }
  return {
    why,
    next: `Check whether your code follows this advice. ${mistakes.map((each) => fixOf(each, record)).join(' ')}`,
  }
}

/** Explains the first loss, which the report has as its example. */
function causeOfLoss({ faults, scenario }: RunRecord, history: History, topic: Topic): Suspicion {
  const { id = '' } =
    fatesOf(topic, finalPhaseStart(history) ?? Infinity, finalReadOf(topic) ?? 'broker').lost?.[0] ?? {}
  const { passed, groups = [], isAutoAcked } = topic.broker?.value ?? {}
  const who = listed(groups.map((group) => `the group '${group}'`))
  const early = isAutoAcked ? 'auto-ack' : 'early-commit'
  if (topic.received.some((each) => each.id === id))
    return [`The consumer reported '${id}' as handled.`, 'ignored-error']
  if (passed?.includes(id)) return [`The broker has '${id}', but ${who} committed past it.`, early, 'starts-at-latest']
  if (passed || isProducerAlone(topic)) return [`The broker does not have '${id}'.`, 'unsafe-send']
  const instances = instancesOf(scenario)
  if (faults.length > 0 && faults.every(({ nodes }) => nodes.every((node) => instances.includes(node))))
    return ['The faults hit only your application.', early]
  return [undefined, early, 'unsafe-send']
}

function causeOfDuplicate(topic: Topic): Suspicion {
  return isProducerAlone(topic)
    ? ['The broker has more than one copy.', 'repeated-send']
    : ['A message comes again if its acknowledgement is lost, or its send is repeated.', 'not-idempotent']
}
