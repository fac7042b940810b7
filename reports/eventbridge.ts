/** Describes what ordeal's emulator of AWS EventBridge did, for the terminal and the HTML report. */
import type { EventFate, Happening, Happenings } from '../harness/core/eventbridge.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { count, listed } from './format.ts'
import type { Row } from './labelled-rows.ts'

const WORDS: { readonly [what in Happening]: string } = {
  accepted: 'accepted',
  'failed-entry': 'failed in status 200',
  'lost-answer': 'unanswered',
  delivered: 'delivered',
  duplicated: 'duplicated',
  delayed: 'late',
  overtaken: 'overtaken',
  'dead-lettered': 'dead-lettered',
  dropped: 'dropped',
  'no-bus': 'sent to a bus that did not exist',
  replayed: 'replayed',
}

const FATES: { readonly [fate in EventFate]: { readonly why: string; readonly next: string } } = {
  'failed-entry': {
    why: 'An entry of the first lost input failed in an answer with status 200.',
    next: 'Check FailedEntryCount, and send failed entries again.',
  },
  'no-bus': {
    why: 'An event of the first lost input went to a bus that did not exist. EventBridge answers with status 200, and drops it.',
    next: 'Create the bus and its rules before you publish.',
  },
  dropped: {
    why: 'EventBridge gave up a delivery for the first lost input, and dropped the event.',
    next: 'Give the target a dead-letter queue, and read it.',
  },
  'dead-lettered': {
    why: 'EventBridge gave up a delivery for the first lost input, and put the event into the dead-letter queue.',
    next: 'Handle the events in that queue.',
  },
}

/** Says what the emulator's own log shows about the first lost input, and what to do about it. */
export function lostEventCause({ eventBridge }: RunRecord, anomaly: string): (typeof FATES)[EventFate] | undefined {
  const fate = eventBridge?.fateOfFirstLost
  return fate === undefined || anomaly !== 'lost-input' ? undefined : FATES[fate]
}

/** Returns the report's rows on what the EventBridge emulator did, or none if the run did not use it. */
export function eventBridgeRows({ eventBridge }: RunRecord): readonly Row[] {
  if (eventBridge === undefined) return []
  const { counts: all, unread, firstBad, hits } = eventBridge
  const { delivered, ...counts } = all
  const tested = delivered === undefined ? 'nothing' : 'your code'
  const left = Object.entries(unread).map(([queue, messages]) => `${count(messages)} in ${queue}`)
  const untested = Object.keys(hits).filter((behaviour) => hits[behaviour] === 0)
  // Events are counted per field that holds the first mishandled request's id. Normal deliveries go last, as the line may be cut off.
  const ofInput = Object.entries(firstBad?.fields ?? {})
    .sort(([, a], [, b]) => Number(isUneventful(a)) - Number(isUneventful(b)))
    .map(([field, each]) => `with ${field}=${firstBad?.input}: ${countsText(each)}`)
    .join('; ')
  return [
    { label: 'tested', text: `${tested} against EventBridge's documented contract, and not AWS` },
    { label: 'events', text: countsText(counts) },
    ...(ofInput ? [{ label: 'events', text: ofInput }] : []),
    ...(untested.length > 0 ? [{ label: 'untested', text: `${listed(untested)} never hit` }] : []),
    ...(left.length > 0
      ? [{ label: 'unread', text: `messages in queues that no service read: ${left.join(', ')}` }]
      : []),
  ]
}

/** Returns true if the EventBridge emulator did anything but accept and deliver events. Only then can it explain a loss or duplicate. */
export function hasStandInActed({ eventBridge }: RunRecord): boolean {
  return eventBridge !== undefined && !isUneventful(eventBridge.counts)
}

function isUneventful(counts: Happenings): boolean {
  return Object.keys(counts).every((what) => what === 'accepted' || what === 'delivered')
}

function countsText(counts: Happenings): string {
  const parts = Object.entries(WORDS).flatMap(([what, words]) => {
    const times = counts[what as Happening]
    return times === undefined ? [] : `${count(times)} ${words}`
  })
  return parts.join(', ') || 'none'
}
