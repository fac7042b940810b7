/** Says why the messages of a recorder allow no verdict. */

import { type Fates, idsOf, shareText, type Topic } from '../../harness/core/deliveries.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'

/** A consumer is stuck if it has handled nothing for this long, and for most of the check's wait. */
const STUCK_NS = 3e9
/** A consumer no longer works if this many of the last messages are all dead letters. */
const DEAD_MAX = 10

const NO_CONSUMER = 'If the test has no consumer, pass { consumer: false } to messages()'
const RESUBSCRIBE =
  'Let it reconnect and subscribe again after an error, or exit. If it only waits for a timeout, raise check({ within })'
const SLOW = 'Each is still stored. If the consumer is only slow, raise check({ within }), or send less'

export function doubtAbout(history: History, topic: Topic, fates: Fates, final: number): Doubt | undefined {
  const { key, sendError, broker } = topic
  const { due, waiting = [], unsure = [] } = fates
  if (due.length === 0)
    return because(
      'no-success',
      `no message of '${key}' was acknowledged, so nothing was tested${sendError ? ` (${sendError})` : ''}`,
    )
  const [late, dead] = [[...waiting, ...unsure], new Set(fates.dead)]
  if (due.slice(-DEAD_MAX).every((message) => dead.has(message)))
    return because(
      'stuck-consumer',
      `the last messages of '${key}' all became dead letters`,
      'Find out why your consumer rejects them',
    )
  if (late.length === 0) return doubtAboutDuplicates(topic, fates)
  const sentence = `${shareText(late, due, key)} not received: ${idsOf(late)}`
  const { time } = history.columns
  const [endNs = 0, finalNs = endNs, movedNs = 0] = [time[broker?.invocation ?? final], time[final], time[topic.moved]]
  const idleNs = endNs - Math.max(finalNs, movedNs)
  if (broker?.value?.left && idleNs >= Math.max(STUCK_NS, (endNs - finalNs) / 2)) {
    const seen = `It handled nothing in the last ${Math.floor(idleNs / 1e9)} s, and ${sentence}${groupsText(topic)}`
    const fix = fates.arrivals.length === 0 ? `Start it, and record what it handles. ${NO_CONSUMER}` : RESUBSCRIBE
    return because(
      'stuck-consumer',
      `the consumer of '${key}' is stuck, although the broker has messages for it`,
      `${seen}. ${fix}`,
    )
  }
  if (unsure.length > 0) return because('no-final-read', sentence, whyUnsure(topic))
  const advice = fates.arrivals.length === 0 ? `. ${NO_CONSUMER}` : groupsText(topic)
  return because(
    'delivery-pending',
    sentence,
    (broker === undefined ? 'The final read found each, so the consumer is slow, is stuck or skips messages' : SLOW) +
      advice,
  )
}

/** `finding` is what follows only if the user's final read lists results. */
export function doubtAboutFinalRead({ key }: Topic, finding: string): Doubt {
  return because(
    'final-read-unclear',
    `nothing shows whether \`finalRead\` of '${key}' lists results or what the broker still has. If it lists results, ${finding}`,
  )
}

/** A handled message that the broker still has for the consumer can come again. */
function doubtAboutDuplicates(topic: Topic, { due }: Fates): Doubt | undefined {
  const { key, rules, broker } = topic
  if (rules.duplicates || broker === undefined || broker.value?.left === 0) return undefined
  const ids = new Set(due.map(({ id }) => id))
  const mayComeAgain =
    broker.value?.unsettled !== null ||
    broker.value.places.some(
      ({ kind, nameless, inputs }) => kind === 'due' && (nameless > 0 || inputs.some((id) => ids.has(id))),
    )
  if (!mayComeAgain) return undefined
  const sentence = `the broker may still deliver messages of '${key}' again, so duplicates are undecided`
  const advice = `Keep your consumer running until check() ends, let it acknowledge or commit, or give check() a longer \`within\`${groupsText(topic)}`
  return {
    ...because('delivery-pending', sentence, broker.value ? advice : whyUnsure(topic)),
    mayBe: 'duplicate-message',
  }
}

function whyUnsure({ read, broker }: Topic): string {
  const reads = [read, broker].filter((each) => each !== undefined)
  if (reads.length === 0) return 'Only a final read can tell lost messages from late ones'
  const failed = reads.find(({ value }) => value === undefined)
  if (failed !== undefined) return `The final read failed: ${failed.error}`
  if (broker?.value?.unsettled) return `That proves no loss, because ${broker.value.unsettled}`
  const place = broker?.value?.places.find(({ nameless }) => nameless > 0)?.place
  if (place !== undefined)
    return `Ordeal found no id that was sent in messages of ${place}. Give \`idOf\`, which gets the body as text, and then { bytes, key, headers }`
  return 'An acknowledgement or a delivery came only after the final read had begun'
}

function groupsText({ broker }: Topic): string {
  const { length = 0 } = broker?.value?.groups ?? {}
  return length > 1 ? `. This counts all ${length} groups of the topic, so name yours in the option \`group\`` : ''
}
