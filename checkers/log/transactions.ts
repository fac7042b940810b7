/**
 * Checks what transactions promise to consumers that read only committed records.
 * - `lost-write`: no poll shows a committed record, although polls show one that lies behind it.
 * - `torn-transaction`: the same for a record of a transaction, whatever its outcome, of which polls show another.
 * - `unseen`: the final polls ran dry before they reached an acknowledged record.
 *
 * Kafka does not isolate writes, so records of transactions may interleave in any way (G0 and int-send-skip in Jepsen).
 */
import { lowerBound } from '../../harness/core/lower-bound.ts'
import type { Flows } from './flows.ts'
import { FAIL, NO, OK, rowsWhere } from './log-columns.ts'
import type { LogTable } from './log-table.ts'
import type { LogValues } from './log-values.ts'
import type { Oddity } from './oddity.ts'
import type { OperationTable, SteppedLog } from './step-log.ts'

/** The text and the operations that prove that a poll returned a record later in the log than the missing one. */
type Proof = { readonly text: string; readonly invocations: readonly number[] }

/**
 * Finds the records that polls skipped and never returned, and adds them to `log.passed`. `lastBlindPoll` is the last poll with no recorded
 * result. It may have consumed a record sent before it, so such a record counts only if another poll covered its offset.
 */
export function losses(log: SteppedLog, table: LogTable, flows: Flows, lastBlindPoll: number): readonly Oddity[] {
  const { sends, polls } = log
  const { values } = table
  const { seenBy, completion } = flows.operations
  if (polls.by.length === 0) return []
  let furthest = 0
  for (let poll = 1; poll < polls.by.length; poll++)
    if (polls.next.get(poll) > polls.next.get(furthest)) furthest = poll
  const highest = polls.next.get(furthest) - 1
  const isCovered = coverOf(polls)
  const found: (readonly Oddity[])[] = []
  const passedBy = (send: number, behind: number, when: string) => {
    if (sends.by.get(send) < lastBlindPoll && !isCovered(0, table.placeOf(behind))) return
    const text = `polls show ${sends.value.get(behind)}, which was sent ${when}`
    const invocations = [sends.by.get(behind), values.shownBy[behind] as number]
    found.push(passed(log, send, flows, { text, invocations }))
  }
  const byOffset = { text: `one shows offset ${highest}`, invocations: [polls.by.get(furthest)] }
  for (let send = sends.by.length - 1, latest = NO, nextShown = NO; send >= 0; send--) {
    if (values.isRetried(send)) continue
    if (values.isShown(send)) {
      nextShown = send
      latest = Math.max(latest, send)
      continue
    }
    const [by, offset, state] = [sends.by.get(send), sends.offset.get(send), sends.state.get(send)]
    if (state === FAIL && seenBy.get(by) === NO) continue
    if (offset !== NO) {
      if (offset <= highest && (by >= lastBlindPoll || isCovered(offset, offset)))
        found.push(passed(log, send, flows, byOffset))
    } else if (nextShown !== NO && sends.by.get(nextShown) === by)
      passedBy(send, nextShown, 'later in the same transaction')
    // A log grows only at its end, so whatever is sent after a commit has a higher offset than the committed records.
    else if (latest !== NO && log.isCommitted(send))
      if (completion.get(state === OK ? by : seenBy.get(by)) < sends.by.get(latest))
        passedBy(send, latest, 'after its commit')
  }
  return found.reverse().flat()
}

/** Returns a test of whether the polls together cover all offsets from `first` to `last`. */
function coverOf(polls: SteppedLog['polls']): (first: number, last: number) => boolean {
  // The start and end offsets of the polls can be sorted separately, and still reveal every gap between the polled ranges.
  const [froms, nexts] = [polls.from.view().toSorted(), polls.next.view().toSorted()]
  const beginnings: number[] = []
  const ends: number[] = []
  for (let i = 0; i < froms.length; i++) {
    if (i === 0 || (froms[i] as number) > (nexts[i - 1] as number)) beginnings.push(froms[i] as number)
    if (i === froms.length - 1 || (nexts[i] as number) < (froms[i + 1] as number)) ends.push(nexts[i] as number)
  }
  return (first, last) => last < (ends[lowerBound(beginnings, first + 1) - 1] ?? 0)
}

function passed(log: SteppedLog, send: number, flows: Flows, proof: Proof): readonly Oddity[] {
  log.passed.add(send)
  const { sends } = log
  const [by, offset, state] = [sends.by.get(send), sends.offset.get(send), sends.state.get(send)]
  const seenBy = flows.operations.seenBy.get(by)
  const missing = `no poll shows ${sends.value.get(send)}${offset === NO ? '' : ` at offset ${offset}`}`
  const invocations = [by, ...proof.invocations, ...(seenBy === NO ? [] : [seenBy])]
  const found: Oddity[] = []
  if (log.isCommitted(send)) {
    const why = state === OK ? 'which was acknowledged' : 'whose transaction has other records that polls show'
    found.push({
      name: 'lost-write',
      description: `${missing}, ${why}, though ${proof.text}`,
      invocations,
      lostSend: send,
    })
  }
  if (seenBy !== NO) {
    const { key, value } = flows.seenRecord(by)
    const known = state === OK ? 'a committed transaction' : 'an aborted transaction'
    const description =
      `of ${state === OK || state === FAIL ? known : 'a transaction of unknown outcome'}, polls show ${value} in log ` +
      `'${key}', but ${missing}, though ${proof.text}; look for a delayed request of the same producer (KAFKA-17754)`
    found.push({ name: 'torn-transaction', description, invocations })
  }
  return found
}

/**
 * Finds the first acknowledged record that a consumer never got, although it read the log from the beginning after the
 * last send of the history had begun, and its last poll was empty. `lastSend` is the invocation of that send.
 */
export function unseen(
  log: SteppedLog,
  values: LogValues,
  { completion }: OperationTable,
  lastSend: number,
): readonly Oddity[] {
  const { sends, replays } = log
  const replay = replays.findLast(({ by, emptyPoll }) => by > lastSend && emptyPoll !== NO)
  if (replay === undefined) return []
  const isOpen = (send: number) => sends.state.get(send) === OK && !values.isShown(send) && !log.passed.has(send)
  const [first, ...more] = rowsWhere(
    sends.by.length,
    (send) => isOpen(send) && completion.get(sends.by.get(send)) < replay.by,
  )
  if (first === undefined) return []
  const description =
    `no poll shows ${sends.value.get(first)}${more.length > 0 ? ` or ${more.length} more records` : ''} after the acknowledgement, ` +
    'and a final reading from the beginning ended with an empty poll; look for a lost end of the log, or for an open ' +
    'transaction that holds consumers back'
  return [{ name: 'unseen', description, invocations: [sends.by.get(first), replay.by, replay.emptyPoll] }]
}
