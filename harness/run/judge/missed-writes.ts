/**
 * A checker judges the history up to the first answers that break its guarantee. This file then names the damage from all stored answers,
 * including those of the closing phase and of the leaders' turns. It never changes a verdict.
 */

import { beforeClosing } from '../../core/history/before-closing.ts'
import type { History } from '../../core/history/history.ts'
import type { KeyAccess } from '../../core/history/key-accesses.ts'
import { CLOSING_CHECKER } from '../../core/results/closing.ts'
import { damageOnReplicas, isLoss, type WriteDamage } from '../../core/results/missed-write.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { shownInTurn } from '../../core/results/shown-in-turn.ts'
import { serverCount } from '../../core/roles.ts'
import { type Anomaly, type CheckResult, namingOf } from '../../core/verdict.ts'
import { type KeyWrite, KeyWrites } from './key-writes.ts'
import { nodesOf, ReplicaAnswers, valueText, versionText } from './replica-answers.ts'

/** Only with these checkers and models is it known what a read and a write mean. */
const CHECKERS = ['linearizability', 'acknowledged-writes', 'set-full', 'durable-writes', 'durable-commits']
const MODELS = [undefined, 'register', 'cas-register', 'versioned-register', 'set', 'list-append']
const MISSES = ['lost-write', 'lost-element', 'stale-read']
/** Replicas that differ also cause these anomalies. */
const CONTRADICTIONS = ['nonlinearizable', 'lost-update', 'revision-conflict']

type Judged = Pick<RunRecord, 'scenario' | 'results' | 'closing'>

type Evidence = {
  readonly whole: History
  readonly answers: ReplicaAnswers
  readonly writesOf: (key: string | undefined) => KeyWrites
  readonly servers: number
  /** Until the replicas have caught up, one that lacks a write may only be late. */
  readonly isCaughtUp: boolean
}

/** `missing` began after `write` was acknowledged or read, and shows an older state. It is a write if it got a revision that is too low. */
type Miss = { readonly write: KeyWrite; readonly missing: KeyAccess; readonly ofKey: KeyWrites }

/** Returns the results with `replicas` set on each anomaly whose damage the answers can name, and with a loss that those anomalies hide. */
export function withNamedDamage({ scenario, results, closing }: Judged, whole: History): readonly CheckResult[] {
  const isOpen = ({ checker, stats, anomalies }: CheckResult): boolean =>
    CHECKERS.includes(checker) &&
    MODELS.some((model) => model === stats['model']) &&
    anomalies.some(isOfAnswers) &&
    anomalies.every(({ replicas }) => replicas === undefined)
  const firstOpen = results.findIndex(isOpen)
  if (firstOpen < 0) return results
  const hasLists = results.some(({ stats }) => stats['model'] === 'list-append')
  const answers = new ReplicaAnswers(whole, hasLists)
  const keys = new Map<string | undefined, KeyWrites>()
  const writesOf = (key: string | undefined): KeyWrites => {
    if (!keys.has(key)) keys.set(key, new KeyWrites(answers.accesses.of(key), answers.atTheEnd(key)))
    return keys.get(key) as KeyWrites
  }
  const evidence = {
    whole,
    answers,
    writesOf,
    servers: serverCount(scenario),
    isCaughtUp: haveCaughtUp(results, closing),
  }
  const named = results.map((result) => (isOpen(result) ? namedResult(result, evidence) : result))
  const reported = named.flatMap(({ anomalies }) => anomalies)
  // A weak isolation level lets one transaction erase the write of another, which only that checker can tell from a loss.
  const hasTransactions = results.some(({ checker }) => checker === 'durable-commits')
  const loss = hasTransactions ? undefined : hiddenLoss(reported, evidence)
  const first = named[firstOpen] as CheckResult
  if (loss !== undefined) named[firstOpen] = { ...first, anomalies: [...first.anomalies, loss] }
  const differ = named.some(({ anomalies }) => anomalies.some(({ replicas }) => replicas?.damage === 'replicas-differ'))
  return differ ? named.map(withoutAdviceToWait) : named
}

/** A replica whose position in the log stayed behind has not caught up. One whose answers alone stayed behind has had its time. */
function haveCaughtUp(results: Judged['results'], closing: Judged['closing']): boolean {
  const behind = results.filter(({ doubts = [] }) => doubts.some(({ code }) => code === 'replica-behind'))
  if (behind.some(({ checker }) => checker !== CLOSING_CHECKER && !CHECKERS.includes(checker))) return false
  return closing?.served !== undefined || behind.length > 0
}

function isOfAnswers({ name, whiteBox }: Anomaly): boolean {
  return !whiteBox && (MISSES.includes(name) || CONTRADICTIONS.includes(name))
}

function namedResult(result: CheckResult, evidence: Evidence): CheckResult {
  const anomalies = result.anomalies.map((each) => (isOfAnswers(each) ? namedAnomaly(each, evidence) : each))
  if (result.anomalies.every((each, at) => !isLoss(each) || isLoss(anomalies[at] as Anomaly)))
    return { ...result, anomalies }
  // The checker took writes for lost that are not, so only those count that every replica lacks.
  const { lostAtMs: _, damaged: { lost: counted = [], ...others } = {}, totals, ...rest } = result
  const { key, keys } = evidence.whole.columns
  const lost = [...Map.groupBy(counted, (call) => keys[key[call] as number])].flatMap(([name, calls]) => {
    const own = new Set(calls)
    return goneWrites(evidence.writesOf(name), evidence).flatMap(({ call }) => (own.has(call) ? call : []))
  })
  return {
    ...rest,
    anomalies,
    damaged: { ...others, ...(lost.length > 0 && { lost }) },
    totals: { ...totals, lost: lost.length, isLowerBound: true },
  }
}

function namedAnomaly(anomaly: Anomaly, evidence: Evidence): Anomaly {
  const { answers, isCaughtUp, whole } = evidence
  const miss = MISSES.includes(anomaly.name) ? missOf(anomaly, evidence) : undefined
  const fate = miss && fateOf(anomaly, miss, evidence)
  // A proof by revisions assumes that all replicas count alike, so any key can refute it. A proof by reads concerns only its own key.
  const isOfReads = isLoss(anomaly) && anomaly.key !== undefined && miss?.missing.kind !== 'write'
  const mayDiffer = isCaughtUp && fate?.isGone !== true
  const difference = mayDiffer && (isOfReads ? answers.differenceOn(anomaly.key) : answers.anyDifference(anomaly.key))
  const replicas = difference ? ({ damage: 'replicas-differ', sentence: difference.sentence } as const) : fate?.replicas
  if (replicas === undefined) return anomaly
  const isNewLoss = replicas.damage === 'lost' && !isLoss(anomaly)
  return {
    ...anomaly,
    ...(miss && isOutdated(miss, whole) && { sentence: missText(anomaly.key, miss, whole) }),
    ...(miss && isNewLoss && namingOf(anomaly, nameOfLoss(miss.write))),
    replicas,
  }
}

/** Attempts have the same names. `lost-write` is kept for writes that were acknowledged, because the totals count those. */
function nameOfLoss({ kind, wasOnlyRead }: KeyWrite): string {
  if (wasOnlyRead) return 'vanished-effect'
  return kind === 'add' ? 'lost-element' : 'lost-write'
}

/** Finds the first operation of the witness that misses one of its writes, and the newest such write. An acknowledged one comes first. */
function missOf({ ops, key }: Anomaly, { writesOf, whole }: Evidence): Miss | undefined {
  const ofKey = writesOf(key)
  const calls = new Set(ops)
  const witness = ofKey.all.filter(({ call }) => calls.has(call))
  // A witness may show a write only by a read of its value.
  const seen = new Set(witness.filter(({ kind }) => kind === 'read').map(({ value }) => value))
  const named = ofKey.writes.filter(({ call, value }) => calls.has(call) || seen.has(value))
  const firstMiss = (writes: readonly KeyWrite[]): Miss | undefined => {
    for (const missing of witness) {
      const write = writes.findLast((each) => each.end < missing.call && ofKey.lacks(missing, each))
      if (write !== undefined) return { write, missing, ofKey }
    }
    return undefined
  }
  const miss = firstMiss(named.filter(({ wasOnlyRead }) => !wasOnlyRead)) ?? firstMiss(named)
  if (miss !== undefined) return miss
  // A read of a set stands for each element that it was the first to show. The checker's sentence may be about any of them.
  const misses = ofKey.writes
    .filter((write) => calls.has(ofKey.firstReadOf(write)?.call ?? -1))
    .flatMap((write) => firstMiss([write]) ?? [])
  const back = misses.find(({ write }) => ofKey.last.some((read) => ofKey.shows(read, write)))
  return back && isOutdated(back, whole) ? back : misses[0]
}

function damageAmong(reads: readonly KeyAccess[], write: KeyWrite, ofKey: KeyWrites, evidence: Evidence) {
  const later = reads.filter(({ call }) => call > write.end)
  const nodes = (some: readonly KeyAccess[]) => some.flatMap(({ node }) => node ?? [])
  const called = evidence.whole.columns.nodes
  return damageOnReplicas({
    // A server that no client called has no name in the history, and gave no answer.
    replicas: called.length < evidence.servers ? [...called, 'uncalled'] : called,
    having: nodes(later.filter((read) => ofKey.shows(read, write))),
    lacking: nodes(later.filter((read) => ofKey.lacks(read, write))),
  })
}

/** Returns the writes that every replica lacks in the end. */
function goneWrites(ofKey: KeyWrites, evidence: Evidence): readonly KeyWrite[] {
  return ofKey.writes.filter((write) => damageAmong(ofKey.last, write, ofKey, evidence) === 'lost')
}

/** Names the damage of this one write. `isGone` says that every replica lacks it in the end. */
function fateOf(anomaly: Anomaly, { write, missing, ofKey }: Miss, evidence: Evidence) {
  const { answers, isCaughtUp } = evidence
  const { all, last } = ofKey
  const later = all.filter(({ call, end }) => call !== missing.call && end > missing.call && end !== Infinity)
  const showing = answers.lastOfEach(later.filter((each) => each.kind === 'read' && ofKey.shows(each, write)))
  const isShown = showing.length > 0 || later.some(({ replaced }) => replaced === write.value)
  const isGone = damageAmong(last, write, ofKey, evidence) === 'lost' && (isCaughtUp || isLoss(anomaly))
  const isProved = isLoss(anomaly) && (missing.kind === 'write' || !showing.some(({ call }) => call > missing.call))
  // A replica that showed the write again had it, even if a newer write has replaced it since.
  const isKept =
    damageAmong(showing, write, ofKey, evidence) === 'stale' &&
    !last.some((read) => ofKey.lacks(read, write)) &&
    ofKey.isOnlyWriter(write)
  const damage: WriteDamage = isGone || isProved ? 'lost' : isKept ? 'stale' : 'missed'
  const value = valueText(write.value)
  // That nobody saw a write again says nothing if a newer one may have replaced it.
  const never = damage === 'lost' && !isShown && `No later answer shows ${value}.`
  const sentence = showing.length > 0 && damage !== 'lost' ? `Later, ${nodesOf(showing)} returned ${value}.` : never
  const { wasOnlyRead } = write
  // A proof by revisions names no value.
  const said = missing.kind === 'read' && sentence && { sentence }
  return { isGone, replicas: { damage, ...said, ...(wasOnlyRead && { wasOnlyRead }) } }
}

/** Checkers stop at a first violation, so this looks on every key for a write that all replicas lack, unless an equally severe loss is reported. */
function hiddenLoss(reported: readonly Anomaly[], evidence: Evidence): Anomaly | undefined {
  const { answers, servers, isCaughtUp } = evidence
  const losses = reported.filter(isLoss)
  if (!isCaughtUp || losses.some(({ replicas }) => !replicas?.wasOnlyRead)) return undefined
  // Some checkers call a lost element a lost write. A refuted claim of that name must not outrank the proved loss.
  const named = reported.some(({ name }) => name === 'lost-write') && { name: 'lost-write' }
  let lesser: Anomaly | undefined
  for (const key of answers.accesses.keys) {
    const last = answers.atTheEnd(key)
    if (last.length < servers) continue
    // The keys are not kept, because together they are as large as the history.
    const ofKey = new KeyWrites(answers.accesses.of(key), last)
    const gone = goneWrites(ofKey, evidence)
    const acknowledged = gone.findLast(({ wasOnlyRead }) => !wasOnlyRead)
    if (acknowledged !== undefined) return { ...lossOf(key, acknowledged, ofKey, evidence), ...named }
    if (gone[0] !== undefined && losses.length === 0) lesser ??= lossOf(key, gone[0], ofKey, evidence)
  }
  return lesser
}

/** The witness has the read that begins the final series of misses. */
function lossOf(key: string | undefined, write: KeyWrite, ofKey: KeyWrites, { answers, whole }: Evidence): Anomaly {
  const reads = ofKey.all.filter(({ kind, call }) => kind === 'read' && call > write.end)
  const missing = reads[reads.findLastIndex((read) => !ofKey.lacks(read, write)) + 1] ?? (ofKey.last[0] as KeyAccess)
  const { wasOnlyRead } = write
  const loss: Anomaly = {
    name: nameOfLoss(write),
    sentence: `${missText(key, { write, missing, ofKey }, whole)}, and in the end no replica had that write`,
    ops: [whole.columns.pair[write.end] as number, write.end, missing.call, missing.end],
    ...(key !== undefined && { key }),
    wasHidden: true,
    replicas: { damage: 'lost', ...(wasOnlyRead && { wasOnlyRead }) },
  }
  const leader = answers.leaderAt(missing.call)
  return leader === undefined ? loss : shownInTurn(loss, leader)
}

/** A checker's sentence may say that nothing showed the write again. That is false if an answer in the appendix is the first that does. */
function isOutdated({ write, missing, ofKey }: Miss, whole: History): boolean {
  const later = ofKey.all.filter((each) => each.kind === 'read' && each.call > missing.call)
  const firsts = [
    later.find((read) => ofKey.shows(read, write)),
    later.find((read) => missing.kind === 'read' && !ofKey.lacks(read, write)),
  ]
  return firsts.some((read) => read !== undefined && read.call >= beforeClosing(whole).length)
}

function missText(key: string | undefined, { write, missing }: Miss, { columns }: History): string {
  const at = (index: number) => `${((columns.time[index] as number) / 1e9).toFixed(3)} s`
  const got = write.kind === 'add' ? 'did not show it' : `got ${versionText(missing)}`
  const known = write.wasOnlyRead
    ? `a read had returned ${versionText(write)} by ${at(write.end)}`
    : `the write of ${versionText(write)} was acknowledged at ${at(write.end)}`
  const later = `a ${missing.kind} that began at ${at(missing.call)} on ${nodesOf([missing])} ${got}`
  return `${key === undefined ? '' : `key '${key}': `}${known}, but ${later}`
}

/** Replicas that gave wrong answers keep the run invalid, however long it waits for them. */
function withoutAdviceToWait(result: CheckResult): CheckResult {
  if (result.checker !== CLOSING_CHECKER || result.doubts === undefined) return result
  const advice = 'Look for the cause in the log of the node that differs'
  return {
    ...result,
    doubts: result.doubts.map((each) => (each.code === 'replica-behind' ? { ...each, advice } : each)),
  }
}
