/**
 * Checks the order of each process's own operations.
 * - `nonmonotonic-poll`: offsets do not increase within a poll, or a client that should have continued went back.
 * - `poll-skip`: a client that should have continued skipped some offsets.
 * - `nonmonotonic-send`: the offsets of acknowledged records do not increase from one send of a process to its next. If
 *   an acknowledgement has no offset, the offset is taken from polls. With windows, this holds across all processes of a client.
 *
 * Jepsen distinguishes anomalies within one operation (prefix int-) from those between two. Here both have the same
 * name.
 */
import { NO, OK } from './log-columns.ts'
import type { LogHistory, Poll } from './log-history.ts'
import type { LogTable } from './log-table.ts'
import type { Oddity } from './oddity.ts'

/** If clients are kept alive, a new process continues from a position that an operation of unknown outcome may have moved. */
export function pollOrder({ polls, failedSeeks }: LogHistory, keepsClients = false): readonly Oddity[] {
  const last = new Map<number, Poll>()
  let seeks = 0
  return polls.flatMap((poll) => {
    for (
      let seek = failedSeeks[seeks];
      seek !== undefined && seek.invocation < poll.invocation;
      seek = failedSeeks[++seeks]
    )
      last.delete(seek.process)
    const before = last.get(poll.process)
    last.set(poll.process, poll)
    if (keepsClients && before === undefined && poll.asked === 'next') return orderWithin(poll)
    return [...orderWithin(poll), ...orderBetween(before, poll)]
  })
}

function orderWithin({ records, from, next, invocation }: Poll): readonly Oddity[] {
  let least = from
  for (let i = 0; i < records.length; i += 2) {
    const offset = records[i] as number
    if (offset < least || offset >= next) {
      const description = `a poll from ${from} to ${next} shows offset ${offset} where ${least} or a later one was due`
      return [{ name: 'nonmonotonic-poll', description, invocations: [invocation] }]
    }
    least = offset + 1
  }
  return []
}

function orderBetween(before: Poll | undefined, poll: Poll): readonly Oddity[] {
  const due = poll.asked === 'next' ? (before?.next ?? 0) : 0
  if (poll.from === due) return []
  const name = poll.from < due ? 'nonmonotonic-poll' : 'poll-skip'
  const description = `a client that had polled up to ${due} polls on from ${poll.from}`
  return [{ name, description, invocations: [...(before === undefined ? [] : [before.invocation]), poll.invocation] }]
}

export function sendOrder(table: LogTable, sender = 'process'): readonly Oddity[] {
  const { log } = table
  const { by, producer, state } = log.sends
  const last = new Map<number, number>()
  const found: Oddity[] = []
  for (let send = 0; send < by.length; send++) {
    const offset = log.isCommitted(send) ? table.placeOf(send) : NO
    if (offset === NO) continue
    const before = last.get(producer.get(send))
    last.set(producer.get(send), send)
    if (before === undefined || table.placeOf(before) < offset) continue
    const which = state.get(send) === OK ? 'an acknowledged' : 'a committed'
    const description = `${which} record is at offset ${offset}, and one that the same ${sender} sent before at ${table.placeOf(before)}`
    found.push({ name: 'nonmonotonic-send', description, invocations: [by.get(before), by.get(send)] })
  }
  return found
}
