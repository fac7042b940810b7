/**
 * Compares what polls returned with what was sent, and with what other polls returned.
 * - `aborted-read`: a poll shows a value whose send definitely failed (Jepsen: G1a).
 * - `garbage-read`: a poll shows a value that nobody had begun to send when the poll ended.
 * - `lost-write`: no poll shows an acknowledged value, although a poll passed its offset.
 * - `poll-skip`: a poll passed an offset without showing what another poll shows there. So all replays must agree.
 *
 * Jepsen renumbers offsets densely, since transactions leave holes. Here a poll reports the range of offsets that it
 * covers, so it can miss only a record that is known to be in that range.
 */
import { lowerBound } from '../../harness/core/lower-bound.ts'
import { FAIL, NO, OK, rowsWhere } from './log-columns.ts'
import type { LogTable, OffsetClaim } from './log-table.ts'
import type { Oddity } from './oddity.ts'

export function unsentReads({ log: { sends, polls, records }, values }: LogTable): readonly Oddity[] {
  const found = new Map<string, Oddity>()
  for (let poll = 0, record = 0; poll < polls.by.length; poll++) {
    for (; record < polls.end.get(poll); record++) {
      const id = values.ofRecord[record] as number
      const hasBegun = values.isSent(id) && sends.by.get(id) < polls.completion.get(poll)
      if (hasBegun && sends.state.get(id) !== FAIL) continue
      const name = hasBegun ? 'aborted-read' : 'garbage-read'
      // One value can be both a garbage read (polled before its send began) and an aborted read (polled after that send
      // failed).
      const once = `${name} ${id}`
      if (found.has(once)) continue
      found.set(once, {
        name,
        description:
          `a poll shows record ${values.value(id)} at offset ${records.offset.get(record)}, ` +
          (hasBegun ? 'whose send definitely failed' : 'which nobody had tried to send by then'),
        invocations: [...values.senders(id), polls.by.get(poll)],
      })
    }
  }
  return [...found.values()]
}

/**
 * Finds the records that one of these polls did not return although their offset is in its range. Each missed value is
 * reported once, with the first poll that missed it.
 */
export function missedRecords(table: LogTable, suspects: Iterable<number>): readonly Oddity[] {
  const { log, offsets } = table
  const found = new Map<number, Oddity>()
  for (const poll of suspects) {
    const seen = offsetsOf(table, poll)
    const end = lowerBound(offsets, log.polls.next.get(poll))
    for (let rank = lowerBound(offsets, log.polls.from.get(poll)), i = 0; rank < end; rank++) {
      const offset = offsets[rank] as number
      while (i < seen.length && (seen[i] as number) < offset) i++
      if (seen[i] === offset) continue
      const claim = table.at(rank)
      const oddity = found.has(claim.id) ? undefined : missed(table, poll, claim)
      if (oddity !== undefined) found.set(claim.id, oddity)
    }
  }
  return [...found.values()]
}

/** Returns the offsets of a poll in ascending order. Only a poll with the anomaly nonmonotonic-poll has another order. */
function offsetsOf({ log }: LogTable, poll: number): readonly number[] {
  const offsets: number[] = []
  for (let record = log.firstRecord(poll); record < log.polls.end.get(poll); record++)
    offsets.push(log.records.offset.get(record))
  return offsets.sort((a, b) => a - b)
}

function missed(
  { log: { sends, polls }, values }: LogTable,
  poll: number,
  { offset, id, by }: OffsetClaim,
): Oddity | undefined {
  const passed = `a poll from ${polls.from.get(poll)} to ${polls.next.get(poll)} does not show ${values.value(id)} at offset ${offset}`
  const shower = values.shownBy[id] as number
  const invocations = [...values.senders(id), shower === NO ? by : shower, polls.after.get(poll), polls.by.get(poll)]
  if (shower !== NO) return { name: 'poll-skip', description: `${passed}, and another poll does`, invocations }
  if (sends.state.get(id) !== OK) return undefined
  const description = `${acknowledgedAt(values.value(id), offset)}. Consumers read past that offset, and never got the record`
  return { name: 'lost-write', description, invocations, lostSend: id }
}

function acknowledgedAt(record: number, offset: number): string {
  return `record ${record} was acknowledged to its producer at offset ${offset}`
}

/**
 * Finds overwritten records: acknowledged values that no poll shows, while a poll shows another value at their offset.
 */
export function overwrittenRecords({ log: { sends, polls, records }, values }: LogTable): readonly Oddity[] {
  const unshown = rowsWhere(sends.by.length, (send) => sends.offset.get(send) !== NO && !values.isShown(send))
  const shownAt = new Map<number, { value: number; by: number } | null>(
    unshown.map((send) => [sends.offset.get(send), null]),
  )
  for (let poll = 0, record = 0; poll < polls.by.length; poll++)
    for (; record < polls.end.get(poll); record++)
      if (shownAt.get(records.offset.get(record)) === null)
        shownAt.set(records.offset.get(record), { value: records.value.get(record), by: polls.by.get(poll) })
  return unshown.flatMap((send): readonly Oddity[] => {
    const offset = sends.offset.get(send)
    const instead = shownAt.get(offset)
    if (!instead) return []
    const description = `${acknowledgedAt(sends.value.get(send), offset)}. Consumers found record ${instead.value} there instead`
    return [{ name: 'lost-write', description, invocations: [sends.by.get(send), instead.by], lostSend: send }]
  })
}

/**
 * Offsets and values must correspond one to one. Two values at one offset are `inconsistent-offsets`, and a value that
 * was sent once but is at two offsets is a `duplicate`.
 */
export function inconsistentOffsets({ conflicts, values }: LogTable): readonly Oddity[] {
  return conflicts.map(([one, other]) => ({
    name: 'inconsistent-offsets',
    description: `one answer has record ${values.value(one.id)} at offset ${one.offset}, and another has record ${values.value(other.id)} there`,
    invocations: [one, other].flatMap(({ id, by }) => [...values.senders(id), by]),
  }))
}

export function duplicates({ copies, values }: LogTable): readonly Oddity[] {
  return copies.map(([one, other]) => ({
    name: 'duplicate',
    description:
      `a producer sent record ${values.value(one.id)} once, ` +
      `but it is stored at offsets ${Math.min(one.offset, other.offset)} and ${Math.max(one.offset, other.offset)}`,
    invocations: [one, other].flatMap(({ id, by }) => [...values.senders(id), by]),
  }))
}

/** Returns the offset after the highest that a poll reached, of the polls that began at `since` or later. */
export function reachedSince({ log: { polls } }: LogTable, since: number): number {
  let end = 0
  for (let poll = polls.by.length - 1; poll >= 0 && polls.by.get(poll) >= since; poll--)
    end = Math.max(end, polls.next.get(poll))
  return end
}
