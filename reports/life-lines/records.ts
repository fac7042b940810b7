/**
 * Builds the life line of a record in a log: its send, the offset that was acknowledged, and what polls returned at the
 * offsets where any client saw the record. It takes O(operations + records polled), and depends only on the shapes of
 * the log workload's values (harness/workloads/log-schema.ts).
 */
import type { History } from '../../harness/core/history/history.ts'
import { fieldsIn, type Json } from '../../harness/core/json.ts'
import { counted, seconds } from '../format.ts'
import { fewest, type LifeLine, type LifeStep, type Tone } from './life-line.ts'
import { type LifeOperation, listIn, named, operationsNamed, outcomeText, whoOf } from './operation.ts'

export type PollEvent = {
  readonly by: LifeOperation
  readonly from: number
  readonly next: number
  readonly at: ReadonlyMap<number, number>
}

/** The sends and polls of one log. */
export type LogTimeline = {
  readonly key: string | undefined
  /** The send operation of each record, keyed by the record's value. */
  readonly sent: ReadonlyMap<number, LifeOperation>
  /** The polls that ended ok, in order of invocation. */
  readonly polls: readonly PollEvent[]
}

/** `key` names the log. If it is undefined, the operations without a key are used. */
export function logTimeline(history: History, key: string | undefined): LogTimeline {
  const sent = new Map<number, LifeOperation>()
  const polls: PollEvent[] = []
  for (const operation of operationsNamed(history, ['send', 'poll'])) {
    if (operation.key !== key) continue
    if (operation.f === 'send' && typeof operation.asked === 'number') sent.set(operation.asked, operation)
    const { from, next, records } = fieldsIn(operation.value)
    if (operation.f !== 'poll' || operation.outcome !== 'ok' || typeof from !== 'number' || typeof next !== 'number')
      continue
    polls.push({ by: operation, from, next, at: new Map(listIn(records).filter(isRecord)) })
  }
  return { key, sent, polls }
}

function isRecord(record: Json): record is [number, number] {
  return Array.isArray(record) && record.length === 2 && record.every((each) => typeof each === 'number')
}

/**
 * Returns the timeline of one log record: its send and the polls that covered its offset. It is undefined if no
 * operation mentions the record. `witness` holds the invocation indexes of the anomaly's operations, which are
 * preferred when steps must be left out.
 */
export function recordLine(log: LogTimeline, value: number, witness: ReadonlySet<number>): LifeLine | undefined {
  const send = log.sent.get(value)
  const acknowledged = listIn(send?.outcome === 'ok' ? send.value : null)[0]
  const places = new Set(typeof acknowledged === 'number' ? [acknowledged] : [])
  for (const { at } of log.polls) for (const [offset, shown] of at) if (shown === value) places.add(offset)
  const isFailed = send === undefined || send.outcome === 'fail'
  const polled = pollSteps(log.polls, value, [...places], isFailed, witness)
  const steps = [
    ...(send === undefined ? [] : [sentStep(send, acknowledged, isFailed && polled.length > 0)]),
    ...polled,
  ]
  if (steps.length === 0) return undefined
  const { kept, left } = fewest(steps, ({ kind, tone, operation }) => {
    if (kind === 'sent') return 0
    return witness.has(operation) ? 1 : tone === 'bad' ? 2 : 3
  })
  return {
    subject: `record ${value}`,
    place: log.key === undefined ? 'the log' : `log ${named(log.key)}`,
    steps: kept,
    ...(left.length === 0 ? {} : { left: `and ${counted(left.length, 'more answer')} of polls` }),
  }
}

function sentStep(send: LifeOperation, offset: Json | undefined, isShown: boolean): LifeStep {
  const where = typeof offset === 'number' ? ` at offset ${offset}` : ''
  const description = `sent by ${whoOf(send)}, ${outcomeText(send, `acknowledged${where}`)}`
  const tone = send.outcome === 'ok' ? 'good' : send.outcome === 'info' || isShown ? 'doubtful' : 'plain'
  const toNs = send.outcome === 'info' ? send.startNs : (send.endNs ?? send.startNs)
  return { kind: 'sent', tone, operation: send.invocation, fromNs: send.startNs, toNs, description }
}

/**
 * Returns a step for the first poll with each distinct answer, and for every poll of the witness. The other polls are
 * only counted. `places` lists the offsets at which the record was seen, starting with the offset where it belongs.
 */
function pollSteps(
  polls: readonly PollEvent[],
  value: number,
  places: readonly number[],
  isFailed: boolean,
  witness: ReadonlySet<number>,
): readonly LifeStep[] {
  const answers = new Map<string, { readonly tone: Tone; readonly listed: PollEvent[]; readonly others: PollEvent[] }>()
  for (const poll of polls) {
    const answer = answerOf(poll, value, places, isFailed)
    if (answer === undefined) continue
    const { listed, others } = answers.get(answer.description) ?? { listed: [], others: [] }
    answers.set(answer.description, { tone: answer.tone, listed, others })
    const isListed = listed.length === 0 || witness.has(poll.by.invocation)
    ;(isListed ? listed : others).push(poll)
  }
  return [...answers].flatMap(([description, { tone, listed, others }]) =>
    listed.map(({ by, from, next }, i): LifeStep => {
      const last = others.at(-1)?.by
      const more =
        i > 0 || last === undefined
          ? ''
          : `; the same for ${counted(others.length, 'other')} until ${seconds(last.startNs)}`
      const [operation, fromNs, toNs] = [by.invocation, by.startNs, by.endNs ?? by.startNs]
      return {
        kind: 'poll',
        tone,
        operation,
        fromNs,
        toNs,
        description: `polled by ${whoOf(by)} (${from} to ${next}): ${description}${more}`,
      }
    }),
  )
}

/**
 * Describes what a poll returned at the record's proper offset, and at which other offsets it returned the record. The
 * result is undefined if the poll shows neither.
 */
function answerOf(
  { from, next, at }: PollEvent,
  value: number,
  [home, ...elsewhere]: readonly number[],
  isFailed: boolean,
): { readonly description: string; readonly tone: Tone } | undefined {
  const passes = home !== undefined && from <= home && home < next
  const found = home === undefined ? undefined : at.get(home)
  const also = elsewhere.filter((offset) => at.get(offset) === value)
  if (!passes && also.length === 0) return undefined
  const own = [...(found === value ? [home] : []), ...also]
  const parts = [
    ...(passes && found !== value
      ? [found === undefined ? `offset ${home} has no record` : `offset ${home} has ${found} instead`]
      : []),
    ...(own.length > 0 ? [`it is at offset ${own.join(' and at ')}`] : []),
  ]
  const tone = (passes && found !== value) || also.length > 0 || isFailed ? 'bad' : 'good'
  return { description: `${parts.join(', ')}${isFailed ? ', though its send did not succeed' : ''}`, tone }
}
