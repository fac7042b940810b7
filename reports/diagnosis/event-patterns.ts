/** Guesses which of the common mistakes of event-driven applications a run has met. Ordeal cannot see the code, so it never knows. */

import type { EventFate } from '../../harness/core/eventbridge.ts'
import { promisedName } from '../../harness/core/faults/conduct.ts'
import { applicationOf } from '../../harness/core/results/crash-points.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { hasStandInActed } from '../eventbridge.ts'
import { anomaliesOf } from '../run-sentences.ts'

const DUAL_WRITE =
  'Dual write: the input is saved first and its event is published afterwards. Save both in one transaction, with an outbox.'
const NO_CONFIRMS =
  'No publisher confirms: the input is accepted before the broker has stored its event. Wait for the confirmation of each publish.'
const NOT_DURABLE = 'Not durable: a server confirms what it has only in memory. Make queues and messages persistent.'
const EARLY_ACKNOWLEDGEMENT =
  'Acknowledgement before commit: acknowledge an event only after its effect is saved. ' +
  'If the consumer does that, check that it gets unacknowledged events again after a restart.'
const NO_IDEMPOTENCE =
  "No idempotence: an event came again and was handled again. Save the input's own key with the effect, and skip known keys."
const OF_FATE: { readonly [fate in EventFate]: string } = {
  'failed-entry':
    'Ignored failure: an entry failed in an answer with status 200. Check FailedEntryCount, and send failed entries again.',
  'no-bus':
    'No such bus: EventBridge answers with status 200 and drops the event. Create the bus and its rules before you publish.',
  dropped:
    'No dead-letter queue: EventBridge gave up a delivery and dropped the event. Give the target a dead-letter queue, and read it.',
  'dead-lettered':
    'Unhandled dead letter: EventBridge gave up a delivery and put the event into the dead-letter queue. Handle the events in that queue.',
}

/** Returns the usual cause and cure for each pattern that fits, one on each line, or undefined if none does. */
export function patternGuess(record: RunRecord): string | undefined {
  const names = new Set(anomaliesOf(record).map(({ anomaly }) => anomaly.name))
  const ofLoss = names.has('lost-input') ? lossPatterns(record) : []
  const alternatives = ofLoss.map((pattern, i) => (i === 0 ? pattern : `Or: ${pattern}`))
  return [...alternatives, ...(names.has('duplicate-effect') ? [NO_IDEMPOTENCE] : [])].join('\n') || undefined
}

/**
 * Guesses why events were lost. It blames the producer if the killed service is one that clients call, and otherwise a
 * consumer. Services that call no other service are taken to be brokers or databases, and are not blamed.
 */
function lossPatterns(record: RunRecord): readonly string[] {
  const fate = record.eventBridge?.fateOfFirstLost
  // If the EventBridge emulator logged anything besides normal deliveries, that may explain the loss, so do not blame a kill.
  if (hasStandInActed(record)) return fate === undefined ? [] : [OF_FATE[fate]]
  const application = applicationOf(record)
  // If the application also lost events outside the injected crashes, a crash is not the cause.
  if (application === undefined || application.outside.lost.length > 0) return []
  const { services, links, points } = application
  const killedAtRandom = record.faults.filter(
    ({ type, phases }) => promisedName(type, record.ownFamilies) === 'kill' && phases.applied !== undefined,
  )
  const suspects = services.filter(({ name, node }) =>
    points.length > 0
      ? points.some(({ killed, killedNs, lost }) => killed === name && killedNs !== undefined && lost.length > 0)
      : killedAtRandom.some(({ nodes }) => nodes.includes(node)),
  )
  const callers = suspects.filter(({ name }) => links.some(({ caller }) => caller === name))
  const isProducer = callers.some(({ hasClients }) => hasClients)
  const isServer = suspects.some((each) => !callers.includes(each) && links.some(({ callee }) => callee === each.name))
  return [
    ...(isProducer ? [DUAL_WRITE] : []),
    ...(isProducer || isServer ? [NO_CONFIRMS] : []),
    ...(isServer ? [NOT_DURABLE] : []),
    ...(callers.some(({ hasClients }) => !hasClients) ? [EARLY_ACKNOWLEDGEMENT] : []),
  ]
}
