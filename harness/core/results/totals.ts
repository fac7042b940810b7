/** The totals with which every result opens. They come from the `totals` that the checkers declare. */
import { doubtsOf, isFinding } from '../doubts/doubt.ts'
import type { Anomaly, CheckResult, DamageKind } from '../verdict.ts'
import { earlierTotals, sum } from './earlier-totals.ts'
import { isNoLoss } from './missed-write.ts'
import type { RunRecord } from './record.ts'

/** Unless a count is exact, the true number is at least that high. `isAllowed` says that this damage breaks no guarantee of the run. */
export type Count = { readonly count: number; readonly isExact: boolean; readonly isAllowed?: true }

/** A count is absent if nothing checked it. */
export type Totals = {
  readonly noun: string
  /** The system's word for an acknowledgement, such as 'confirmed'. */
  readonly verb: string
  readonly acknowledged?: Count | undefined
  readonly lost?: Count | undefined
  /** Those inputs may still wait in a service's outbox, so they are only known to be missing. */
  readonly mayBeLate?: true
  /** This many more were not read at the end, so they may be lost or only late. */
  readonly unread?: number | undefined
  /** If only a sample of the acknowledged writes was checked, this many were read back and found. */
  readonly readBack?: number
  readonly duplicated?: Count | undefined
  readonly stale?: Count | undefined
}

/** Each of these anomalies proves one case of its damage, even if its checker counts nothing. */
export const PROOFS: { readonly [damage in DamageKind]: readonly string[] } = {
  lost: ['lost-write', 'lost', 'lost-sent', 'lost-message', 'lost-element', 'lost-input', 'missed'],
  duplicated: ['duplicate', 'duplicate-message', 'duplicate-element', 'duplicate-effect', 'write-committed-twice'],
  stale: ['stale-read'],
}

export function proves(anomaly: Anomaly, damage: DamageKind): boolean {
  if (damage === 'lost' && isNoLoss(anomaly)) return false
  return anomaly.damage === damage || PROOFS[damage].includes(anomaly.name)
}

/** A lost write or a stale read may lie behind these anomalies. */
const UNEXPLAINED = ['nonlinearizable', 'lost-update']

const WRITES = { noun: 'write', verb: 'acknowledged' }

type Judged = Pick<RunRecord, 'results' | 'verdict' | 'service' | 'conditions' | 'app' | 'appLosses'> & {
  readonly counts: Pick<RunRecord['counts'], 'byFunction'>
}

export function totalsOf(record: Judged): Totals {
  const { results, counts, verdict } = record
  const [best] = results.filter(({ totals }) => totals).sort((a, b) => rankOf(b) - rankOf(a))
  const [result, counted = {}] = best === undefined ? earlierTotals(results, counts.byFunction) : [best, best.totals]
  const lost = result?.lostAtMs ? sum(Object.values(result.lostAtMs)) : result?.totals?.lost
  const { noun, verb, acknowledged, unread = 0, isLowerBound } = { ...WRITES, ...counted }
  const found = results.flatMap(({ anomalies }) => anomalies)
  const isIncomplete =
    result?.verdict !== 'not-applicable' && result?.reason !== undefined && !hasOnlyFindings([result])
  const isDoubted =
    (verdict === 'unknown' && !hasOnlyFindings(results)) ||
    isIncomplete ||
    found.some(({ name, replicas }) => UNEXPLAINED.includes(name) || replicas?.damage === 'replicas-differ') ||
    // Checkers of registers count only the losses of acknowledged writes.
    found.some((each) => each.replicas?.damage === 'lost' && !proves(each, 'lost'))
  const countOf = (damage: keyof typeof PROOFS, isComplete = true): Count | undefined => {
    // A checker without a verdict has proved no loss, whatever it counted.
    const count = damage === 'lost' && counted.lost && result?.verdict === 'unknown' ? 0 : counted[damage]
    // A read that misses a lost write looks stale, but that write is counted already.
    const isProved = found.some((each) => proves(each, damage)) && !(damage === 'stale' && result?.lostAtMs)
    if (!count && isProved) return { count: 1, isExact: false }
    if (count === undefined || (count === 0 && acknowledged === 0)) return undefined
    const isAllowed =
      count > 0 && (verdict === 'valid' || (verdict === 'invalid' && damage === 'duplicated' && !isProved))
    return { count, isExact: isComplete && !isDoubted && !isLowerBound, ...(isAllowed && { isAllowed }) }
  }
  // If a checker says when the lost writes were acknowledged, a complete count agrees with that.
  const proved = countOf('lost', unread === 0 && counted.lost === (lost ?? 0))
  // The nodes' files may prove that the writes which nobody read are lost too.
  const missing = (counted.lost ?? 0) + unread
  const areAllLost = unread > 0 && lossTimesOf(results, missing) !== undefined
  return {
    noun,
    verb,
    acknowledged: acknowledged === undefined ? writesOf(record) : { count: acknowledged, isExact: true },
    lost: areAllLost ? { count: missing, isExact: true } : proved,
    unread: areAllLost ? 0 : Math.max(0, Math.min(unread, missing - (proved?.count ?? 0))),
    ...((record.app ?? record.appLosses)?.outboxWaitMs !== undefined && proved?.count !== 0 && { mayBeLate: true }),
    duplicated: countOf('duplicated'),
    // Reads have missed the lost writes too, but checkers count each write only once.
    stale: countOf('stale', !proved?.count),
  }
}

/** A finding, such as an exit or a late replica, makes a run unknown, but leaves no count open. */
function hasOnlyFindings(results: readonly CheckResult[]): boolean {
  const doubts = doubtsOf({ results })
  return doubts.length > 0 && doubts.every(isFinding)
}

/** Checkers count different things, so one of them gives all totals: one that found damage, or else the one that counts most. */
function rankOf({ verdict, totals: { acknowledged, lost, duplicated, stale } = {} }: CheckResult): number {
  const hasDamage = verdict === 'invalid' && Boolean(lost || duplicated || stale)
  return (hasDamage ? 3 : 0) + (acknowledged === undefined ? 0 : lost === undefined ? 1 : 2)
}

/** Returns the times of the losses from the checker that counted this many. */
export function lossTimesOf(results: readonly CheckResult[], count: number | undefined): CheckResult['lostAtMs'] {
  return results.find(({ lostAtMs }) => lostAtMs && sum(Object.values(lostAtMs)) === count)?.lostAtMs
}

/** Only the workload's rules say which answers changed something. Without them, only plain writes are certain. */
function writesOf({ service, conditions, counts: { byFunction } }: Judged): Count | undefined {
  if (service && conditions?.rules) return { count: sum(service.successes.write), isExact: true }
  const isExact = Object.keys(byFunction).every((f) => f === 'read' || f === 'write')
  return byFunction['write'] && { count: byFunction['write'].ok, isExact }
}

/** Adds up the totals of several runs. A run without totals makes each sum a lower bound. */
export function addedTotals(runs: readonly (Totals | undefined)[]): Totals | undefined {
  const added = (name: 'acknowledged' | keyof typeof PROOFS): Count | undefined => {
    const counts = runs.flatMap((run) => run?.[name] ?? [])
    if (counts.length === 0) return undefined
    const count = sum(counts.map((each) => each.count))
    const isAllowed = count > 0 && counts.every((each) => each.isAllowed || each.count === 0)
    return { count, isExact: runs.every((run) => run?.[name]?.isExact), ...(isAllowed && { isAllowed }) }
  }
  const first = runs.find(Boolean)
  const damage = { lost: added('lost'), duplicated: added('duplicated'), stale: added('stale') }
  const unread = sum(runs.map((run) => run?.unread ?? 0))
  const isMixed = runs.some((run) => run && run.noun !== first?.noun)
  const readBack = sum(runs.map((run) => run?.readBack ?? 0))
  const counts = { acknowledged: added('acknowledged'), unread, ...damage, ...(readBack > 0 && { readBack }) }
  return first && { ...(isMixed ? WRITES : first), ...counts }
}
