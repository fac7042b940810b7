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
import { serverCount } from '../../core/roles.ts'
import type { Anomaly, CheckResult } from '../../core/verdict.ts'
import { nodesOf, ReplicaAnswers, shows, valueText, versionText } from './replica-answers.ts'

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
  readonly servers: number
  /** Until the replicas have caught up, one that lacks a write may only be late. */
  readonly isCaughtUp: boolean
}

/** `missing` began after `write` was acknowledged, and shows an older state. It is a write if it got a revision that is too low. */
type Miss = { readonly write: KeyAccess; readonly missing: KeyAccess; readonly all: readonly KeyAccess[] }

/** Returns the results with `replicas` set on each anomaly whose damage the answers can name. */
export function withNamedDamage({ scenario, results, closing }: Judged, whole: History): readonly CheckResult[] {
  const isOpen = ({ checker, stats, anomalies }: CheckResult): boolean =>
    CHECKERS.includes(checker) &&
    MODELS.some((model) => model === stats['model']) &&
    anomalies.some(isOfAnswers) &&
    anomalies.every(({ replicas }) => replicas === undefined)
  if (!results.some(isOpen)) return results
  const evidence = {
    whole,
    answers: new ReplicaAnswers(
      whole,
      results.some(({ stats }) => stats['model'] === 'list-append'),
    ),
    servers: serverCount(scenario),
    isCaughtUp: haveCaughtUp(results, closing),
  }
  const named = results.map((result) => (isOpen(result) ? namedResult(result, evidence) : result))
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
    const [all, last, own] = [evidence.answers.accesses.of(name), evidence.answers.atTheEnd(name), new Set(calls)]
    const isGone = (write: KeyAccess) => damageAmong(last, write, all, evidence) === 'lost'
    return all.filter((write) => own.has(write.call) && isGone(write)).map(({ call }) => call)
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
  const miss = MISSES.includes(anomaly.name) ? missOf(anomaly, answers.accesses.of(anomaly.key)) : undefined
  const fate = miss && fateOf(anomaly, miss, evidence)
  // A proof by revisions assumes that all replicas count alike, so any key can refute it. A proof by reads concerns only its own key.
  const isOfReads = isLoss(anomaly) && anomaly.key !== undefined && miss?.missing.kind !== 'write'
  const mayDiffer = isCaughtUp && fate?.isGone !== true
  const difference = mayDiffer && (isOfReads ? answers.differenceOn(anomaly.key) : answers.anyDifference(anomaly.key))
  const replicas = difference ? ({ damage: 'replicas-differ', sentence: difference.sentence } as const) : fate?.replicas
  if (replicas === undefined) return anomaly
  const isNewLoss = replicas.damage === 'lost' && !isLoss(anomaly)
  const name = miss?.write.kind === 'add' ? 'lost-element' : 'lost-write'
  return {
    ...anomaly,
    ...(miss && isOutdated(miss, whole) && { sentence: missText(anomaly, miss, whole) }),
    ...(isNewLoss && { name, formerName: anomaly.name }),
    replicas,
  }
}

/** Finds the first operation of the witness that misses one of its acknowledged writes, and the newest write that it misses. */
function missOf({ ops }: Anomaly, all: readonly KeyAccess[]): Miss | undefined {
  const calls = new Set(ops)
  const witness = all.filter(({ call }) => calls.has(call))
  // A witness may show a write only by a read of its value.
  const writes = all.filter(
    (write) =>
      isWrite(write) && witness.some((each) => each === write || (!isWrite(each) && each.value === write.value)),
  )
  for (const missing of witness) {
    const write = writes.findLast((each) => each.end < missing.call && lacks(missing, each, all))
    if (write !== undefined) return { write, missing, all }
  }
  return undefined
}

function isWrite({ kind }: KeyAccess): boolean {
  return kind === 'write' || kind === 'add'
}

/** Returns true if the answer shows a state from before the write. Otherwise it shows the write, or one that may have replaced it. */
function lacks(answer: KeyAccess, write: KeyAccess, all: readonly KeyAccess[]): boolean {
  if (answer.revision !== undefined && write.revision !== undefined)
    return answer.revision <= write.revision && !shows(answer, write)
  if (answer.kind !== 'read' || shows(answer, write)) return false
  if (all.some(({ kind, value }) => kind === 'other' && (write.kind !== 'add' || value === write.value))) return false
  return write.kind === 'add' || all.every((each) => !isWrite(each) || !shows(answer, each) || each.end < write.call)
}

function damageAmong(reads: readonly KeyAccess[], write: KeyAccess, all: readonly KeyAccess[], evidence: Evidence) {
  const later = reads.filter(({ call }) => call > write.end)
  const nodes = (some: readonly KeyAccess[]) => some.flatMap(({ node }) => node ?? [])
  const called = evidence.whole.columns.nodes
  return damageOnReplicas({
    // A server that no client called has no name in the history, and gave no answer.
    replicas: called.length < evidence.servers ? [...called, 'uncalled'] : called,
    having: nodes(later.filter((read) => shows(read, write))),
    lacking: nodes(later.filter((read) => lacks(read, write, all))),
  })
}

/** Names the damage of this one write. `isGone` says that every replica lacks it in the end. */
function fateOf(anomaly: Anomaly, { write, missing, all }: Miss, evidence: Evidence) {
  const { answers, isCaughtUp } = evidence
  const last = answers.atTheEnd(anomaly.key)
  const later = all.filter(({ call, end }) => call !== missing.call && end > missing.call && end !== Infinity)
  const showing = answers.lastOfEach(later.filter((each) => each.kind === 'read' && shows(each, write)))
  const isShown = showing.length > 0 || later.some(({ replaced }) => replaced === write.value)
  const isGone = damageAmong(last, write, all, evidence) === 'lost' && (isCaughtUp || isLoss(anomaly))
  const isProved = isLoss(anomaly) && (missing.kind === 'write' || !showing.some(({ call }) => call > missing.call))
  // A replica that showed the write again had it, even if a newer write has replaced it since.
  const isKept =
    damageAmong(showing, write, all, evidence) === 'stale' &&
    !last.some((read) => lacks(read, write, all)) &&
    all.every((each) => each === write || !isWrite(each) || each.value !== write.value)
  const damage: WriteDamage = isGone || isProved ? 'lost' : isKept ? 'stale' : 'missed'
  const value = valueText(write.value)
  // That nobody saw a write again says nothing if a newer one may have replaced it.
  const never = damage === 'lost' && !isShown && `No later answer shows ${value}.`
  const sentence = showing.length > 0 && damage !== 'lost' ? `Later, ${nodesOf(showing)} returned ${value}.` : never
  // A proof by revisions names no value.
  return { isGone, replicas: { damage, ...(missing.kind === 'read' && sentence && { sentence }) } }
}

/** A checker's sentence may say that nothing showed the write again. That is false if an answer in the appendix is the first that does. */
function isOutdated({ write, missing, all }: Miss, whole: History): boolean {
  const later = all.filter((each) => each.kind === 'read' && each.call > missing.call)
  const firsts = [
    later.find((read) => shows(read, write)),
    later.find((read) => missing.kind === 'read' && !lacks(read, write, all)),
  ]
  return firsts.some((read) => read !== undefined && read.call >= beforeClosing(whole).length)
}

function missText({ key }: Anomaly, { write, missing }: Miss, { columns }: History): string {
  const at = (index: number) => `${((columns.time[index] as number) / 1e9).toFixed(3)} s`
  const got = write.kind === 'add' ? 'did not show it' : `got ${versionText(missing)}`
  const known = `the write of ${versionText(write)} was acknowledged at ${at(write.end)}`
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
