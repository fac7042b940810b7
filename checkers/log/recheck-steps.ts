/**
 * Cross-checks the checker of transactions and consumer groups, using the tables from recheck-rows.ts. It decides only whether each kind of
 * anomaly occurs in each log. It shares no code with the checker, and finds cycles by topological sorting instead of a search.
 */
import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import {
  type ReadRow,
  type RecordRow,
  type Resumed,
  type RowCall,
  rowsOf,
  type Stored,
  type WrittenRow,
} from './recheck-rows.ts'

type Log = { readonly key: string; readonly written: readonly WrittenRow[]; readonly read: readonly ReadRow[] }
/**
 * `seenAt` gives for each operation when a poll first returned one of its records. `blind` lists the commits whose offsets are
 * unknown. `blindUntil` is the last time at which a poll whose result was not recorded may have consumed records.
 */
type Facts = {
  readonly seenAt: ReadonlyMap<RowCall, number>
  readonly blind: readonly RowCall[]
  readonly blindUntil: number
}
type Answers = { readonly [anomaly: string]: boolean }

export function recheckSteps(calls: readonly RowCall[]): readonly RecheckFinding[] {
  const rows = rowsOf(calls)
  const byKey = <Each extends { readonly key: string }>(all: readonly Each[]) => Map.groupBy(all, ({ key }) => key)
  const [written, read, stored, resumed] = [
    byKey(rows.written),
    byKey(rows.read),
    byKey(rows.stored),
    byKey(rows.resumed),
  ]
  const keys = [...new Set([...written.keys(), ...read.keys(), ...stored.keys()])]
  const logs = keys.flatMap((key) => logOf(key, written.get(key) ?? [], read.get(key) ?? []))
  const pairs = logs.flatMap((log) => {
    const senders = new Map(log.written.map(({ value, call }) => [value, call]))
    return log.read.flatMap(({ value, call }) =>
      senders.has(value) ? [[senders.get(value) as RowCall, call] as const] : [],
    )
  })
  const seenAt = new Map<RowCall, number>()
  for (const [writer, { completion }] of pairs) seenAt.set(writer, Math.min(completion, seenAt.get(writer) ?? Infinity))
  const lacks = ({ steps }: RowCall, name: string) => steps.some(([kind, answer]) => kind === name && !answer)

  const unanswered = calls.filter((call) => call.outcome !== 'fail' && lacks(call, 'poll'))
  const blind = unanswered.filter((call) => lacks(call, 'commit'))
  const facts = { seenAt, blind, blindUntil: unanswered.reduce((last, call) => Math.max(last, call.completion), -1) }
  const fates = new Map(logs.flatMap((log) => fatesIn(log, facts)))
  const outputs = Map.groupBy(logs.length < keys.length ? [] : fates.keys(), ({ input }) => input?.[0])
  const finalReplays = rows.dry.filter(({ invocation }) => invocation > (rows.written.at(-1)?.call.invocation ?? -1))
  const found = logs.flatMap((log) => {
    const { key } = log
    const claims = [...log.written.filter((row) => row.offset !== null && isCommitted(row.call, facts)), ...log.read]
    const offsets = [...new Set(claims.map(({ offset }) => offset as number))].sort((a, b) => a - b)
    const replays = finalReplays.filter((call) => call.keys.some((each) => String(each) === key))
    const commits = stored.get(key) ?? []
    const answers = [
      ofRecords(log, claims, offsets, facts),
      ofFates(log, fates, replays, facts),
      ofGroup(log, commits, resumed.get(key) ?? [], offsets, facts),
      ofProcessing(outputs.get(key) ?? [], commits, offsets, fates, facts),
    ]
    const names = answers.flatMap((each) => Object.keys(each).filter((name) => each[name]))
    return [...new Set(names)].map((name) => ({ name, key }))
  })
  return isCircular(pairs) ? [...found, { name: 'circular-information-flow' }] : found
}

/** Builds a log with one send per value, dropping failed duplicates. Returns nothing if two sends of a value may both have succeeded. */
function logOf(key: string, all: readonly WrittenRow[], read: readonly ReadRow[]): readonly Log[] {
  const possible = all.filter(({ call }) => call.outcome !== 'fail')
  const values = new Set(possible.map(({ value }) => value))
  if (values.size < possible.length) return []
  const written = all.filter(({ call, value }) => call.outcome !== 'fail' || (!values.has(value) && values.add(value)))
  return [{ key, written, read }]
}

function isCommitted(call: RowCall, { seenAt }: Facts): boolean {
  return call.outcome === 'info' ? seenAt.has(call) : call.outcome === 'ok'
}

/** Returns how many of the ascending numbers are below `limit`. */
function countBelow(numbers: readonly number[], limit: number): number {
  let count = 0
  for (let step = 2 ** (31 - Math.clz32(numbers.length)); step >= 1; step /= 2)
    if ((numbers[count + step - 1] ?? limit) < limit) count += step
  return count
}

type Claim = RecordRow & { readonly offset: number | null }

function ofRecords(
  { written, read }: Log,
  claims: readonly Claim[],
  offsets: readonly number[],
  facts: Facts,
): Answers {
  const first = claims.toReversed()
  const valueAt = new Map(first.map(({ offset, value }) => [offset, value]))
  const offsetOf = new Map(first.map(({ offset, value }) => [value, offset]))
  const senders = new Map(written.map(({ value, call }) => [value, call]))
  const shown = new Set(read.map(({ value }) => value))
  const visible = offsets.filter((offset) => shown.has(valueAt.get(offset) as number))
  const isUnsent = ({ value, call }: ReadRow) => (senders.get(value)?.invocation ?? Infinity) >= call.completion
  const placed = written.filter(({ call, value }) => isCommitted(call, facts) && offsetOf.has(value))
  const place = ({ offset, value }: WrittenRow) => offset ?? (offsetOf.get(value) as number)
  return {
    'inconsistent-offsets': claims.some(({ offset, value }) => valueAt.get(offset) !== value),
    duplicate: claims.some(({ offset, value }) => offsetOf.get(value) !== offset),
    'garbage-read': read.some(isUnsent),
    'aborted-read': read.some((row) => !isUnsent(row) && senders.get(row.value)?.outcome === 'fail'),
    'precommitted-read': read.some(({ value, call }) => senders.get(value) === call),
    'nonmonotonic-poll': read.some(({ offset, due }) => due !== undefined && offset < due),
    'poll-skip': read.some(
      ({ offset, due }) => due !== undefined && countBelow(visible, due) < countBelow(visible, offset),
    ),
    'nonmonotonic-send': [...Map.groupBy(placed, ({ life }) => life).values()].some((own) =>
      own.some((row, i) => i > 0 && place(row) <= place(own[i - 1] as WrittenRow)),
    ),
  }
}

type Fate = 'shown' | 'hidden' | 'open'
type Fates = ReadonlyMap<WrittenRow, Fate>

function fatesIn({ written, read }: Log, { seenAt, blindUntil }: Facts): readonly (readonly [WrittenRow, Fate])[] {
  const shown = new Map(read.toReversed().map(({ value, offset }) => [value, offset]))
  const top = read.reduce((most, { offset }) => Math.max(most, offset), -1)
  const ascending = (numbers: number[]) => numbers.sort((a, b) => a - b)
  const begins = ascending(read.map(({ offset, due = offset }) => Math.min(offset, due)))
  const ends = ascending(read.map(({ offset }) => offset))
  const isCovered = (offset: number) => countBelow(begins, offset + 1) > countBelow(ends, offset)
  const firstGap = [0, ...ends.map((offset) => offset + 1)].find((offset) => !isCovered(offset)) as number
  const newest = written.findLast(({ value }) => shown.has(value))
  return written.map((row, i) => {
    const { call, offset, value } = row
    if (shown.has(value)) return [row, 'shown']
    const mayBeTaken = call.invocation < blindUntil
    if (offset !== null) return [row, (mayBeTaken ? isCovered(offset) : offset <= top) ? 'hidden' : 'open']
    let at = i + 1
    while (written[at]?.call === call && !shown.has((written[at] as WrittenRow).value)) at++
    const settled = { ok: call.completion, info: seenAt.get(call) }[call.outcome] ?? Infinity
    const behind = written[at]?.call === call ? written[at] : settled < (newest?.call.invocation ?? -1) && newest
    return [row, behind && (!mayBeTaken || (shown.get(behind.value) as number) < firstGap) ? 'hidden' : 'open']
  })
}

function ofFates({ written }: Log, fates: Fates, replays: readonly RowCall[], facts: Facts): Answers {
  const having = (fate: Fate) => written.filter((row) => fates.get(row) === fate).map(({ call }) => call)
  const replayed = replays.reduce((last, { invocation }) => Math.max(last, invocation), -1)
  return {
    'lost-write': having('hidden').some((call) => isCommitted(call, facts)),
    'torn-transaction': having('hidden').some((call) => facts.seenAt.has(call)),
    unseen: having('open').some(({ outcome, completion }) => outcome === 'ok' && completion < replayed),
  }
}

function isLoose({ f, outcome }: RowCall): boolean {
  return f === 'commit' && outcome === 'info'
}

/** Returns true if the commit may have been applied between the two times. */
function mayFall(call: RowCall, from: number, to: number): boolean {
  return call.invocation < to && (isLoose(call) || call.completion > from)
}

function ofGroup(
  log: Log,
  commits: readonly Stored[],
  resumed: readonly Resumed[],
  offsets: readonly number[],
  facts: Facts,
): Answers {
  const accepted = commits.filter(({ call, isInGroup }) => call.outcome === 'ok' && isInGroup)
  const began = accepted.map(({ call }) => call.invocation)
  const isTakenOver = ([tenure, own]: readonly [Stored['tenure'], readonly Stored[]]) => {
    if (tenure === undefined || !tenure.owns) return tenure !== undefined
    const last = (own.at(-1) as Stored).call
    return accepted
      .slice(countBelow(began, tenure.call.completion), countBelow(began, last.invocation))
      .some(({ call, tenure }) => tenure?.owns && call.process !== last.process && call.completion < last.invocation)
  }
  const byRecord = Map.groupBy(commits, ({ offset }) => countBelow(offsets, offset))
  const isMisplaced = ({ call, offset, tenure }: Resumed) => {
    let at = countBelow(began, tenure.call.invocation) - 1
    while (at >= 0 && (accepted[at] as Stored).call.completion >= tenure.call.invocation) at--
    const fitting = [...(byRecord.get(countBelow(offsets, offset)) ?? []).map((each) => each.call), ...facts.blind]
    return at >= 0 && !fitting.some((each) => each !== call && mayFall(each, began[at] as number, call.completion))
  }
  return {
    'former-owner-commit': [...Map.groupBy(accepted, ({ tenure }) => tenure)].some(isTakenOver),
    'committed-offset-ignored': resumed.some(isMisplaced),
    'processed-twice': isConsumedTwice(log, commits, facts),
  }
}

function isConsumedTwice({ read }: Log, commits: readonly Stored[], facts: Facts): boolean {
  const isRegular = ({ call, tenure }: Stored) => tenure?.isClean === true && !isLoose(call)
  const regular = commits.filter((each) => isRegular(each) && isCommitted(each.call, facts))
  const ends = new Map(regular.map(({ call, offset }) => [call, offset]))
  const wild = [...commits.filter((each) => !isRegular(each)), ...facts.blind.map((call) => ({ call, offset: 0 }))]
  const consumed = read.filter(({ call, offset }) => offset < (ends.get(call) ?? 0))
  return [...Map.groupBy(consumed, ({ offset }) => offset)].some(([offset, same]) =>
    same.some(({ call }, i) => {
      const earlier = same[i - 1]?.call ?? call
      const to = Math.max(earlier.completion, call.completion)
      return (
        earlier !== call && !wild.some((each) => each.offset <= offset && mayFall(each.call, earlier.invocation, to))
      )
    }),
  )
}

function ofProcessing(
  outputs: readonly WrittenRow[],
  commits: readonly Stored[],
  offsets: readonly number[],
  fates: Fates,
  facts: Facts,
): Answers {
  if (outputs.length === 0) return {}
  const exists = (row: WrittenRow) => fates.get(row) === 'shown' || isCommitted(row.call, facts)
  const mayExist = (row: WrittenRow) => exists(row) || (row.call.outcome === 'info' && fates.get(row) === 'open')
  const byInput = Map.groupBy(outputs, ({ input }) => input?.[1])
  const end = commits.reduce((most, { call, offset }) => (isCommitted(call, facts) ? Math.max(most, offset) : most), 0)
  return {
    'processed-twice': [...byInput.values()].some(
      (same) => new Set(same.filter(exists).map(({ call }) => call)).size > 1,
    ),
    'never-processed': offsets.some((offset) => offset < end && !byInput.get(offset)?.some(mayExist)),
  }
}

/**
 * Returns true if no commit order puts each reader after the writers whose records it polled. That is so if a
 * topological sort finds a cycle, or if a chain of such reads forces an operation to commit after it had ended.
 */
function isCircular(pairs: readonly (readonly [writer: RowCall, reader: RowCall])[]): boolean {
  const edges = pairs.filter(([from, to]) => from !== to && from.outcome !== 'fail')
  const readers = Map.groupBy(edges, ([writer]) => writer)
  const waiting = new Map<RowCall, number>()
  for (const [, reader] of edges) waiting.set(reader, (waiting.get(reader) ?? 0) + 1)
  const earliest = new Map<RowCall, number>()
  const ready = [...readers.keys()].filter((call) => !waiting.has(call))
  for (const call of ready) {
    const time = Math.max(call.invocation, earliest.get(call) ?? 0)
    if (time > call.completion) return true
    for (const [, reader] of readers.get(call) ?? []) {
      if (call.invocation < reader.completion) earliest.set(reader, Math.max(time, earliest.get(reader) ?? 0))
      const left = (waiting.get(reader) as number) - 1
      if (left > 0) waiting.set(reader, left)
      else if (waiting.delete(reader)) ready.push(reader)
    }
  }
  return waiting.size > 0
}
