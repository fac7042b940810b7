/**
 * Turns missed writes and reads of unwritten values into readable anomalies. A missed write is lost if the operation
 * that missed it changed the register, or if all final reads miss it. Otherwise only a stale read is proved.
 */

import { type History, NO_NAME, OP_TYPES, valueAt } from '../../harness/core/history/history.ts'
import { partWith } from '../../harness/core/history/parts.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { failureText, opsOf, whoWhen } from '../operation-text.ts'
import { acknowledgedBy } from '../register-values.ts'
import { writesSharingRevisions } from './across-keys.ts'
import { type Miss, observationsOf, type SeenRevision, type Sweep, sawValueOf, type UnwrittenRead } from './sweep.ts'

/** At most this many anomalies of each kind are reported. All of them are counted. */
const REPORTED_MAX = 5

export type WriteFindings = {
  readonly anomalies: readonly KnownAnomaly[]
  /** Returns every lost write, of which `anomalies` has only the first few. */
  readonly losses: () => readonly KnownAnomaly[]
  /** The invocations of the lost writes. */
  readonly lostWrites: readonly number[]
  /** The invocations of the reads that missed a write which was not lost. */
  readonly staleReads: readonly number[]
  /**
   * The counts of anomalies. `lost` and `stale` count the acknowledged writes that were missed. `aborted` and `garbage`
   * count the distinct values that were read although nobody wrote them.
   */
  readonly figures: { readonly [name in 'lost' | 'stale' | 'aborted' | 'garbage']: number }
}

/** The reads after the index `final` can prove a loss. With `skipsStale`, a write is judged by a change that missed it, not by a later read. */
export function findings(
  history: History,
  { misses, unwrittenReads }: Sweep,
  final: number,
  skipsStale = false,
  hasOneLog = false,
): WriteFindings {
  const { keys, pair } = history.columns
  const writes = [...Map.groupBy(misses, ({ key }) => partWith(history, keys[key]))]
    .flatMap(([part, own]) => missedWrites(part, own, final, skipsStale))
    .sort((a, b) => (pair[a.first.invocation] as number) - (pair[b.first.invocation] as number))
  const { lost = [], stale = [] } = Object.groupBy(writes, ({ fate }) => fate)
  const changes = lost.length === 0 ? [] : misses.filter(({ isChange }) => isChange)
  const goneAtEnd = lost.flatMap(({ proof }) => (proof.isChange ? [] : proof))
  const gone = new Set([...goneAtEnd.map(({ due }) => due.invocation), ...missedBy(history, goneAtEnd)])
  const suspects = new Set(missedBy(history, changes))
  // If a write that was missed appears again, the cluster had split, and it was the later writes that did not last.
  const hasSplit = lost.some(({ last, shown }) => shown !== undefined && isTheWrite(history, shown, last))
  const withinKeys = conflicts(history, changes, suspects, gone)
  const acrossKeys = hasOneLog && lost.length > 0 ? writesSharingRevisions(history, gone) : []
  // Both lists may prove the same losses, so only the longer one counts.
  const pairs = acrossKeys.length > withinKeys.length ? acrossKeys : withinKeys
  const lostWrites = [...gone, ...pairs.map((both) => both[hasSplit ? 1 : 0])]
  const notStale = new Set([...lostWrites, ...suspects])
  const oldReads = misses.filter(({ isChange }) => !isChange)
  const staleWrites = missedBy(history, oldReads).filter((write) => !notStale.has(write))
  const aborted = unwrittenReads.filter(({ failed }) => failed.length > 0)
  const garbage = unwrittenReads.filter(({ failed }) => failed.length === 0)
  return {
    anomalies: [
      ...lost.slice(0, REPORTED_MAX).map((missed) => missedAnomaly(history, missed, 'lost-write')),
      ...stale.slice(0, REPORTED_MAX).map((missed) => missedAnomaly(history, missed, 'stale-read')),
      ...aborted.slice(0, REPORTED_MAX).map((read) => unwrittenAnomaly(history, read, 'aborted-read')),
      ...garbage.slice(0, REPORTED_MAX).map((read) => unwrittenAnomaly(history, read, 'garbage-read')),
    ],
    losses: () => lost.map((missed) => missedAnomaly(history, missed, 'lost-write')),
    lostWrites,
    staleReads: oldReads.flatMap(({ invocation, due }) => (notStale.has(due.invocation) ? [] : invocation)),
    figures: { lost: lostWrites.length, stale: staleWrites.length, aborted: aborted.length, garbage: garbage.length },
  }
}

/**
 * Pairs each change with an earlier write that it missed, and uses no write twice. The two cannot both have lasted, so each pair
 * proves one loss. It proves no more, because the change may have come from a minority that was cut off.
 */
function conflicts(
  { columns: { key, pair, f, functions, value } }: History,
  changes: readonly Miss[],
  missed: ReadonlySet<number>,
  gone: ReadonlySet<number>,
): readonly (readonly [number, number])[] {
  const changed = new Set(changes.map(({ invocation }) => invocation))
  const unused = [...missed].filter((write) => !gone.has(write) && !changed.has(write)).reverse()
  const byKey = Map.groupBy(unused, (write) => key[write])
  return changes.flatMap(({ invocation, revision, key: id }) => {
    const writes = gone.has(invocation) ? [] : (byKey.get(id) ?? [])
    const at = writes.findIndex((write) => {
      const end = pair[write] as number
      return (
        end < invocation &&
        Number(acknowledgedBy(functions[f[end] as number] ?? '', valueAt(value, end) ?? null)) >= revision
      )
    })
    return at < 0 ? [] : [[writes.splice(at, 1)[0] as number, invocation] as const]
  })
}

/** Returns the invocations of all acknowledged writes that these operations missed. A `Miss` names only the newest of them. */
function missedBy({ columns, length }: History, misses: readonly Miss[]): readonly number[] {
  const { type, pair, key, f, functions, value } = columns
  const byInvocation = new Map(misses.map((miss) => [miss.invocation, miss]))
  const oldestSeenLater = new Map<number, number>()
  const missed: number[] = []
  for (let index = misses.length === 0 ? -1 : length - 1; index >= 0; index--) {
    const oldest = oldestSeenLater.get(key[index] as number) ?? Infinity
    const miss = byInvocation.get(index)
    if (miss !== undefined) oldestSeenLater.set(miss.key, Math.min(oldest, miss.revision - Number(miss.isChange)))
    if (oldest === Infinity || OP_TYPES[type[index] as number] !== 'ok') continue
    const revision = acknowledgedBy(functions[f[index] as number] as string, valueAt(value, index) ?? null)
    if (revision !== undefined && revision > oldest) missed.push(pair[index] as number)
  }
  return missed
}

/**
 * An acknowledged write that later operations failed to see. Of those operations, `last` is the last that proves the anomaly.
 * `shown` is an operation that began after `last` and did see the write or a newer one.
 */
type MissedWrite = {
  readonly fate: 'lost' | 'stale'
  readonly first: Miss
  /** If the write is lost, this operation shows how many older writes are gone with it. */
  readonly proof: Miss
  readonly last: Miss
  readonly count: number
  readonly shown: SeenRevision | undefined
}

function missedWrites(history: History, misses: readonly Miss[], final: number, skipsStale: boolean): MissedWrite[] {
  const observations = observationsOf(history)
  return [...Map.groupBy(misses, ({ due }) => due.invocation).values()].map((same) => {
    const inOrder = same.toSorted((a, b) => a.invocation - b.invocation)
    const latest = inOrder.at(-1) as Miss
    const ofKey = observations.get(latest.key) ?? []
    const finalReads = ofKey.filter(({ invocation }) => invocation > Math.max(final, latest.due.invocation))
    const isGone =
      finalReads.length > 0 &&
      finalReads.every(({ revision }) => revision < latest.due.revision) &&
      !shownAgain(history, latest, ofKey)
    const last = isGone || !skipsStale ? latest : (inOrder.findLast(({ isChange }) => isChange) ?? latest)
    const write = { last, count: last === latest ? same.length : 1, shown: shownAgain(history, last, ofKey) }
    // The last final read may come from a node that lags, so only the newest of them says how much is gone.
    const proof = isGone
      ? { ...latest, ...finalReads.reduce((a, b) => (b.revision > a.revision ? b : a)), isChange: false }
      : last
    return { ...write, proof, first: same[0] as Miss, fate: isGone || last.isChange ? 'lost' : 'stale' }
  })
}

/** Finds a later operation that sees the write which earlier reads missed, or else the first that sees at least its revision. */
function shownAgain(history: History, last: Miss, observations: readonly SeenRevision[]): SeenRevision | undefined {
  const isLater = ({ invocation, revision }: SeenRevision) =>
    invocation > last.invocation && revision >= last.due.revision
  const first = observations.find(isLater)
  return first && (observations.find((each) => isLater(each) && isTheWrite(history, each, last)) ?? first)
}

/** A system that has lost a write may give its revision to another one, so the value must match too. */
function isTheWrite(history: History, { invocation, revision }: SeenRevision, { due }: Miss): boolean {
  return revision === due.revision && sawValueOf(history, invocation, due.invocation)
}

function missedAnomaly(
  history: History,
  { last, count, shown }: MissedWrite,
  name: 'lost-write' | 'stale-read',
): KnownAnomaly {
  const { due, invocation, revision, isChange } = last
  const others = count === 1 ? '' : ` (the last of ${count} that missed it)`
  const [writer, later] = [whoWhen(history, due.invocation), whoWhen(history, invocation)]
  const ofWrite =
    `a write by ${writer} was acknowledged at revision ${due.revision}. ` +
    `A later write by ${later} got revision ${revision}, not a higher one${others}. ` +
    (shown !== undefined && isTheWrite(history, shown, last)
      ? `Yet ${whoWhen(history, shown.invocation)} still saw the first write`
      : 'Nothing that began after it saw the first write')
  const ofRead =
    `revision ${due.revision} was acknowledged to ${writer}, ` +
    `but ${later}, which began after that, saw revision ${revision}${others}; ` +
    (shown === undefined
      ? 'nothing that began later saw it or a later one'
      : isTheWrite(history, shown, last)
        ? `revision ${shown.revision} was seen later by ${whoWhen(history, shown.invocation)}`
        : `nothing that began later saw that write, but ${whoWhen(history, shown.invocation)} saw another at revision ${shown.revision}`)
  const sentence = `${subject(history, invocation)}: ${isChange ? ofWrite : ofRead}`
  const proof = [due.invocation, invocation, ...(shown === undefined ? [] : [shown.invocation])]
  return { name, sentence, ops: opsOf(history, proof), ...keyOf(history, invocation) }
}

function unwrittenAnomaly(
  history: History,
  { invocation, value, failed }: UnwrittenRead,
  name: 'aborted-read' | 'garbage-read',
): KnownAnomaly {
  const why =
    failed[0] === undefined
      ? 'but nobody had tried to write it'
      : `but all that would have written it definitely failed${failureText(history, failed[0])}`
  const sentence = `${subject(history, invocation)}: ${whoWhen(history, invocation)} saw ${JSON.stringify(value)}, ${why}`
  return { name, sentence, ops: opsOf(history, [...failed, invocation]), ...keyOf(history, invocation) }
}

function subject(history: History, invocation: number): string {
  const { key } = keyOf(history, invocation)
  return key === undefined ? 'the register' : `key '${key}'`
}

function keyOf({ columns }: History, invocation: number): { readonly key?: string } {
  const id = columns.key[invocation] as number
  return id === NO_NAME ? {} : { key: columns.keys[id] as string }
}
