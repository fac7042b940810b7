/**
 * The recheck of the log checker, an independent second implementation. The checker keeps maps and finds each anomaly
 * as it comes. This code instead puts everything that operations report about a log into one list, sorts it by offset
 * and by value, and compares neighbours. What polls skipped is the difference of two sorted lists.
 * The cost is O(n log n), where n counts the sends, the records polled, and the reported offsets that polls passed.
 */

import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../harness/core/history/op.ts'
import { clientOf, type Windows } from '../../harness/core/windows.ts'
import { callsWithSteps } from './recheck-rows.ts'
import { recheckSteps } from './recheck-steps.ts'

type Send = { readonly value: number; readonly call: ClientOp; readonly end: ClientOp | undefined }
type Seen = { readonly from: number; readonly next: number; readonly records: readonly (readonly [number, number])[] }
type Poll = { readonly call: ClientOp; readonly end: ClientOp | undefined }
type Log = { readonly sends: Send[]; readonly polls: Poll[] }

/**
 * A send's or poll's report that a value is at an offset. If reports disagree, the one with the lowest `rank` is
 * believed, and sends rank before polls.
 */
type Claim = { readonly offset: number; readonly value: number; readonly rank: number }

export function recheckLog(history: History, windows?: Windows): readonly RecheckFinding[] {
  const calls = callsWithSteps(history)
  return calls === undefined ? recheckPlain(history, windows) : recheckSteps(calls)
}

function recheckPlain(history: History, windows: Windows | undefined): readonly RecheckFinding[] {
  const logs = new Map<string | undefined, Log>()
  const open = new Map<number, (end: ClientOp) => void>()
  for (const op of history.ops()) {
    if (!isClientOp(op) || (op.f !== 'send' && op.f !== 'poll')) continue
    if (op.type === 'invoke')
      open.set(op.process, begun(logAt(logs, op.key), { ...op, process: clientOf(op.process, windows) }))
    else open.get(op.process)?.(op)
  }
  return [...logs].flatMap(([key, log]) =>
    [...wrongWith(log)].map((name) => (key === undefined ? { name } : { name, key })),
  )
}

/**
 * Appends a send or poll to the log's lists when it is invoked, so that they stay in order of invocation. Returns a
 * callback that fills in its completion.
 */
function begun({ sends, polls }: Log, call: ClientOp): (end: ClientOp) => void {
  if (call.f === 'poll') {
    const at = polls.push({ call, end: undefined }) - 1
    return (end) => void polls.splice(at, 1, { call, end })
  }
  const value = call.value as number
  const at = sends.push({ value, call, end: undefined }) - 1
  return (end) => void sends.splice(at, 1, { value, call, end })
}

function wrongWith({ sends, polls }: Log): ReadonlySet<string> {
  const ok = sends.flatMap(({ value, call, end }) =>
    end?.type === 'ok' ? [{ value, call, end, offset: (end.value as [number | null, number])[0] }] : [],
  )
  const acknowledged = ok.flatMap(({ offset, ...send }) => (offset === null ? [] : [{ ...send, offset }]))
  const seen = polls.flatMap(({ end }) => (end?.type === 'ok' ? [end.value as unknown as Seen] : []))
  const shown = new Set(seen.flatMap(({ records }) => records.map(([, value]) => value)))
  let rank = 0
  const claims: readonly Claim[] = [
    ...acknowledged.map(({ offset, value }) => ({ offset, value, rank: rank++ })),
    ...seen.flatMap(({ records }) => records.map(([offset, value]) => ({ offset, value, rank: rank++ }))),
  ]
  const byOffset = claims.toSorted((a, b) => a.offset - b.offset || a.rank - b.rank)
  // This maps each value to the first offset that an operation reported for it.
  const places = new Map(claims.toReversed().map(({ value, offset }) => [value, offset]))
  const placed = ok.map(({ offset, ...send }) => ({ ...send, offset: offset ?? places.get(send.value) }))
  return new Set([
    ...mismatched(byOffset),
    ...unsentReads(sends, polls),
    ...leftOut(new Set(ok.map(({ value }) => value)), shown, seen, byOffset),
    ...overwritten(acknowledged, shown, seen),
    ...fallenBehind(sends, ok, shown, seen, places),
    ...inOwnOrder(polls),
    ...(isGrowing(placed) ? [] : ['nonmonotonic-send']),
  ])
}

function mismatched(byOffset: readonly Claim[]): readonly string[] {
  const differs = (sorted: readonly Claim[], same: 'offset' | 'value', other: 'offset' | 'value') =>
    sorted.some((claim, i) => claim[same] === sorted[i - 1]?.[same] && claim[other] !== sorted[i - 1]?.[other])
  const byValue = byOffset.toSorted((a, b) => a.value - b.value)
  return [
    ...(differs(byOffset, 'offset', 'value') ? ['inconsistent-offsets'] : []),
    ...(differs(byValue, 'value', 'offset') ? ['duplicate'] : []),
  ]
}

/** Finds values that a poll returned but that nobody can have sent. */
function unsentReads(sends: readonly Send[], polls: readonly Poll[]): readonly string[] {
  const sentAt = new Map(sends.map((send) => [send.value, send]))
  return polls.flatMap(({ end }) =>
    end?.type !== 'ok'
      ? []
      : (end.value as unknown as Seen).records.flatMap(([, value]) => {
          const send = sentAt.get(value)
          if (send === undefined || send.call.index > end.index) return ['garbage-read']
          return send.end?.type === 'fail' ? ['aborted-read'] : []
        }),
  )
}

/** Finds records that a poll did not return, although some operation reported them at an offset in the poll's range. */
function leftOut(
  ok: ReadonlySet<number>,
  shown: ReadonlySet<number>,
  seen: readonly Seen[],
  byOffset: readonly Claim[],
): readonly string[] {
  const claimed = byOffset.filter(({ offset }, i) => offset !== byOffset[i - 1]?.offset)
  return seen.flatMap(({ from, next, records }) => {
    const here = new Set(records.map(([offset]) => offset))
    return claimed.slice(startOf(claimed, from), startOf(claimed, next)).flatMap(({ offset, value }) => {
      if (here.has(offset)) return []
      if (shown.has(value)) return ['poll-skip']
      return ok.has(value) ? ['lost-write'] : []
    })
  })
}

/** Returns the index of the first claim whose offset is at least `offset`. */
function startOf(claimed: readonly Claim[], offset: number): number {
  let [low, high] = [0, claimed.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((claimed[middle] as Claim).offset < offset) low = middle + 1
    else high = middle
  }
  return low
}

function overwritten(
  acknowledged: readonly { offset: number; value: number }[],
  shown: ReadonlySet<number>,
  seen: readonly Seen[],
): string[] {
  const offsets = new Set(seen.flatMap(({ records }) => records.map(([offset]) => offset)))
  return acknowledged.flatMap(({ offset, value }) => (offsets.has(offset) && !shown.has(value) ? ['lost-write'] : []))
}

/**
 * Finds lost records that were acknowledged without an offset. No poll returned them, although polls passed everything
 * up to a record that was sent after their acknowledgement.
 */
function fallenBehind(
  sends: readonly Send[],
  ok: readonly { readonly value: number; readonly end: ClientOp; readonly offset: number | null }[],
  shown: ReadonlySet<number>,
  seen: readonly Seen[],
  places: ReadonlyMap<number, number>,
): string[] {
  let passed = 0
  for (const { from, next } of seen.toSorted((a, b) => a.from - b.from))
    if (from <= passed) passed = Math.max(passed, next)
  const isBefore = ({ value }: Send) => shown.has(value) && (places.get(value) as number) < passed
  const latest = sends.filter(isBefore).reduce((last, { call }) => Math.max(last, call.index), -1)
  return ok.flatMap(({ value, end, offset }) =>
    offset === null && !shown.has(value) && end.index < latest ? ['lost-write'] : [],
  )
}

/** Checks that each client's offsets increase within each poll, and continue from one poll to the next. */
function inOwnOrder(polls: readonly Poll[]): readonly string[] {
  const stands = new Map<number, number>()
  return polls.flatMap(({ call, end }) => {
    if (call.value !== 'next') stands.delete(call.process)
    if (end?.type !== 'ok') return []
    const { from, next, records } = end.value as unknown as Seen
    const due = stands.get(call.process) ?? 0
    stands.set(call.process, next)
    const offsets = [from - 1, ...records.map(([offset]) => offset), Math.max(next, from)]
    const grows = offsets.every((offset, i) => i === 0 || offset > (offsets[i - 1] as number))
    return [...(grows && from >= due ? [] : ['nonmonotonic-poll']), ...(from > due ? ['poll-skip'] : [])]
  })
}

/**
 * Returns true if the offsets of each process's sends increase. An offset comes from the acknowledgement, or else from
 * a poll.
 */
function isGrowing(placed: readonly { readonly offset: number | undefined; readonly call: ClientOp }[]): boolean {
  const last = new Map<number, number>()
  return placed.every(({ offset, call: { process } }) => {
    if (offset === undefined) return true
    const before = last.get(process) ?? -1
    last.set(process, offset)
    return offset > before
  })
}

function logAt(logs: Map<string | undefined, Log>, key: string | undefined): Log {
  const known = logs.get(key)
  if (known !== undefined) return known
  const fresh: Log = { sends: [], polls: [] }
  logs.set(key, fresh)
  return fresh
}
