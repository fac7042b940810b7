/** Extracts from a history what was sent to each producer's log or queue, and what the final read found there. */
import type { History } from '../../harness/core/history/history.ts'
import { CONTROL, LATE_ACKS, PRODUCER_SENDS } from '../../harness/core/producers.ts'
import { queueHistories } from '../total-queue/queue-history.ts'
import { doubtOf } from '../total-queue/settled.ts'

export type ProducerSend = {
  readonly message: number
  readonly invocation: number
  readonly completion: number
  readonly isControl: boolean
  /** `late` is an acknowledgement that came after the deadline. */
  outcome: 'ok' | 'late' | 'fail' | 'info'
  offset: number | null
}

/** A stored copy of a message. `read` is the invocation that found it. */
export type Copy = { readonly message: number; readonly read: number; readonly isRedelivered?: boolean }

export type ProducerHistory = {
  readonly key: string
  readonly sends: Map<number, ProducerSend>
  /** The copies are in the order of the log or queue. */
  readonly copies: Copy[]
  /** This says why a message that was not read need not be lost. */
  doubt?: string | undefined
}

type Placed = readonly [offset: number | null, message: number]
type Polled = { readonly from: number; readonly next: number; readonly records: readonly [number, number][] }

export function producerHistories(history: History): readonly ProducerHistory[] {
  const { columns } = history
  const read = queueHistories(history)
  const queues = read.type === 'queues' ? read.queues : []
  const byKey = Map.groupBy(history.operations(), ({ invocation }) => columns.keys[columns.key[invocation] as number])
  return [...byKey].map(([key = '', operations]) => {
    const [sends, copies] = [new Map<number, ProducerSend>(), [] as Copy[]]
    let end = 0
    let isQuiet = false
    for (const { invocation, completion = invocation, outcome } of operations) {
      const f = columns.functions[columns.f[invocation] as number] as string
      const answer: unknown = columns.value[completion]
      if (f === CONTROL || PRODUCER_SENDS.includes(f)) {
        const message = columns.value[invocation] as number
        const offset = Array.isArray(answer) ? answer[0] : null
        sends.set(message, { message, invocation, completion, isControl: f === CONTROL, outcome, offset })
      } else if (outcome === 'ok' && f === LATE_ACKS) noteLateAcks(sends, answer as readonly Placed[])
      else if (outcome === 'ok' && f === 'poll') {
        const polled = answer as Polled
        end = notePoll(copies, end, polled, invocation)
        isQuiet = polled.from === end && polled.records.length === 0
      }
    }
    const queue = queues.find((each) => each.key === key)
    for (const { message, invocation, redelivered } of queue?.deliveries ?? [])
      copies.push({ message, read: invocation, isRedelivered: redelivered })
    return {
      key,
      sends,
      copies,
      doubt: queue === undefined ? doubtOfLog(sends, copies, isQuiet) : doubtOf(history, queue),
    }
  })
}

function noteLateAcks(sends: ReadonlyMap<number, ProducerSend>, acks: readonly Placed[]): void {
  for (const [offset, message] of acks) {
    const send = sends.get(message)
    if (send?.outcome === 'info') Object.assign(send, { outcome: 'late', offset })
  }
}

/** The log has been read without a gap up to the offset `end`. Adds the records that continue it, and returns the new end. */
function notePoll(copies: Copy[], end: number, { from, next, records }: Polled, read: number): number {
  if (from > end) return end
  for (const [offset, message] of records) if (offset >= end) copies.push({ message, read })
  return Math.max(end, next)
}

/** The read is complete if it has found the control message that was sent last of all, and its last poll found nothing more. */
function doubtOfLog(
  sends: ReadonlyMap<number, ProducerSend>,
  copies: readonly Copy[],
  isQuiet: boolean,
): string | undefined {
  const last = [...sends.values()].at(-1)
  const isComplete = isQuiet && last?.isControl === true && copies.some(({ message }) => message === last.message)
  return isComplete ? undefined : 'the final polls are not known to have reached the end of the log'
}
