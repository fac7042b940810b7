/** Finds the writers that are visible to each read. It may leave out a writer of a version that another visible one replaced. */
import type { Meter } from '../budget.ts'
import { firstIndex } from '../first-index.ts'
import { COMMITTED } from '../indexed/columns.ts'
import type { Observation } from '../reads/observe.ts'
import { NO_READ } from '../reads/reads.ts'

export type MustSee = (read: number, writer: number) => void

/** A binary search among the writers of a key costs about as much as looking at this many keys. */
const SEARCH_COST = 8

/** A transaction that one read saw is visible to other reads of the same reader. */
export function showSources(
  observation: Observation,
  to: 'all reads' | 'later reads',
  mustSee: MustSee,
  meter: Meter,
): void {
  const { indexed, reads, participants } = observation
  const { keys, starts: firstRows } = indexed.columns
  const { starts, items } = indexed.writes.written
  const { from, earlierCounts, hasSeveralSources } = reads
  const seenBy = new Int32Array(firstRows.length).fill(-1)
  // The reads of each key are a linked list, the latest first.
  const latestRead = new Int32Array(indexed.keyCount)
  const earlierRead = new Int32Array(from.length)
  participants.forEach((txn) => {
    const first = firstRows[txn] as number
    const end = firstRows[txn + 1] as number
    for (let read = first; read < end; read++) {
      if (from[read] === NO_READ) continue
      earlierRead[read] = latestRead[keys[read] as number] as number
      latestRead[keys[read] as number] = read
    }
    for (let read = first; read < end; read++) {
      const shownFrom = to === 'all reads' ? first : read
      for (let left = hasSeveralSources ? (earlierCounts[read] as number) : 0; left >= 0; left--) {
        const writer = left === 0 ? (from[read] as number) : reads.earlierSource(read, left - 1)
        if (writer < 0 || seenBy[writer] === txn) continue
        seenBy[writer] = txn
        meter.spend(end - first)
        const lastItem = starts[writer + 1] as number
        // One transaction that fills the whole database must not cost its size for each reader.
        if (lastItem - (starts[writer] as number) > SEARCH_COST * (end - first)) {
          showBySearch(observation, writer, shownFrom, end, mustSee)
          continue
        }
        for (let item = starts[writer] as number; item < lastItem; item++)
          for (
            let other = latestRead[items[item] as number] as number;
            other >= shownFrom;
            other = earlierRead[other] as number
          )
            if (other !== read) mustSee(other, writer)
      }
    }
  })
}

/** To the reads from `first` on and below `end`. */
function showBySearch(
  { indexed, reads, writersOf }: Observation,
  writer: number,
  first: number,
  end: number,
  mustSee: MustSee,
): void {
  for (let read = first; read < end; read++) {
    if (reads.from[read] === NO_READ) continue
    const { all } = writersOf(indexed.key(indexed.columns.keys[read] as number))
    if (all[firstIndex(0, all.length, (at) => (all[at] as number) >= writer)] === writer) mustSee(read, writer)
  }
}

/** The committed transactions before the reader in its session are visible. */
export function showSessions({ indexed, reads, participants }: Observation, mustSee: MustSee, meter: Meter): void {
  const { history, writes } = indexed
  const { keys, starts: firstRows, statuses } = indexed.columns
  const { starts, items } = writes.written
  const { from } = reads
  // Writes are numbered session by session. The writes of each key are a linked list, the latest first.
  const latestWrite = new Int32Array(indexed.keyCount).fill(-1)
  const earlierWrite = new Int32Array(items.length)
  const writerOf = new Int32Array(items.length)
  let count = 0
  let firstOfSession = 0
  const show = (read: number, key: number) => {
    for (let write = latestWrite[key] as number; write >= firstOfSession; write = earlierWrite[write] as number) {
      meter.spend(1)
      mustSee(read, writerOf[write] as number)
      if (!writes.commute(key)) break
    }
  }
  const execute = (txn: number) => {
    for (let read = firstRows[txn] as number, end = firstRows[txn + 1] as number; read < end; read++)
      if (from[read] !== NO_READ && (latestWrite[keys[read] as number] as number) >= firstOfSession)
        show(read, keys[read] as number)
    if (statuses[txn] !== COMMITTED) return
    for (let item = starts[txn] as number, end = starts[txn + 1] as number; item < end; item++) {
      const key = items[item] as number
      writerOf[count] = txn
      earlierWrite[count] = latestWrite[key] as number
      latestWrite[key] = count++
    }
  }
  for (const [session, txns] of Map.groupBy(participants, (txn) => history[txn]?.session)) {
    firstOfSession = count
    if (session !== undefined) txns.forEach(execute)
  }
}
