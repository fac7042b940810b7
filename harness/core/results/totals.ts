/** The totals with which every result opens. They come from the checkers' stats, which the records of all releases have. */
import type { CheckResult } from '../verdict.ts'
import type { ProducerFigures } from './client-record.ts'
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
  /** This many more were not read at the end, so they may be lost or only late. */
  readonly unread?: number | undefined
  readonly duplicated?: Count | undefined
  readonly stale?: Count | undefined
}

/** Each of these anomalies proves one case of its damage, even if its checker counts nothing. */
export const PROOFS: { readonly [damage in 'lost' | 'duplicated' | 'stale']: readonly string[] } = {
  lost: ['lost-write', 'lost', 'lost-sent', 'lost-message', 'lost-element', 'lost-input', 'missed'],
  duplicated: ['duplicate', 'duplicate-message', 'duplicate-element', 'duplicate-effect', 'write-committed-twice'],
  stale: ['stale-read'],
}

/** A lost write or a stale read may lie behind these anomalies. */
const UNEXPLAINED = ['nonlinearizable', 'lost-update']

const WRITES = { noun: 'write', verb: 'acknowledged' }

type Counted = Partial<Pick<Totals, 'noun' | 'verb'>> & {
  readonly [name in 'acknowledged' | 'unread' | keyof typeof PROOFS]?: number | undefined
} & { readonly isLowerBound?: boolean }

type Source = {
  readonly result: CheckResult
  /** Returns a number from the checker's stats, or 0. */
  readonly stat: (name: string) => number
  /** The sum of `lostAtMs`, which earlier releases did not record. */
  readonly lost: number | undefined
  readonly calls: RunRecord['counts']['byFunction']
}

/** The first of these checkers that has judged the run gives its totals. */
const COUNTERS: { readonly [checker: string]: (source: Source) => Counted } = {
  'acknowledged-writes': ({ stat }) => ({
    acknowledged: stat('acknowledged'),
    lost: stat('lost'),
    stale: stat('stale'),
    // A lost write that is overwritten in time looks like a stale read, or leaves no trace.
    isLowerBound: stat('lost') + stat('stale') > 0,
  }),
  'set-full': ({ stat, lost, calls }) => ({
    acknowledged: stat('acknowledged'),
    lost: lost ?? Math.max(0, stat('lost') - (calls['add']?.info ?? 0)),
    unread: stat('neverRead'),
    duplicated: stat('duplicated'),
    stale: stat('stale'),
  }),
  log: ({ stat, lost, result: { stats, anomalies } }) => ({
    noun: 'record',
    acknowledged: stat('acknowledged'),
    lost: 'undecided' in stats ? (lost ?? 0) : Object(stats['anomalies'])['lost-write'],
    unread: stat('undecided'),
    duplicated: stat('duplicated'),
    isLowerBound: anomalies.length > 0 && !('undecided' in stats),
  }),
  'total-queue': ({ stat, lost, calls }) => {
    const placed = stat('lost prefix') + stat('lost middle') + stat('lost postfix')
    const proved = lost ?? Math.max(0, placed - (calls['dequeue']?.info ?? 0))
    return {
      noun: 'message',
      verb: stat('sent') > 0 ? 'sent' : 'confirmed',
      acknowledged: stat('confirmed') + stat('sent'),
      lost: proved,
      unread: stat('not delivered') - proved,
      duplicated: stat('delivered more than once'),
    }
  },
  pubsub: ({ stat, lost = 0 }) => ({ noun: 'event', verb: 'confirmed', acknowledged: stat('confirmed'), lost }),
  eventually: ({ stat }) => ({
    noun: 'input',
    verb: 'accepted',
    acknowledged: stat('accepted'),
    lost: stat('lost'),
    unread: stat('outstanding'),
    duplicated: stat('handledTwice'),
  }),
  delivery: ({ stat }) => ({
    noun: 'message',
    acknowledged: stat('acknowledged'),
    lost: stat('lost'),
    unread: stat('notReceived'),
    duplicated: stat('duplicated'),
  }),
  producer: ({ result }) => {
    const producers = Object.values(result.stats) as ProducerFigures[]
    const total = (name: 'acknowledged' | 'lost' | 'duplicated') => sum(producers.map((each) => each[name] ?? 0))
    return {
      noun: 'message',
      acknowledged: total('acknowledged'),
      lost: total('lost'),
      duplicated: total('duplicated'),
    }
  },
  'durable-writes': ({ stat }) => ({ lost: stat('keysWithLoss') }),
  // The search ends at the first violation of each key, so it can only count none.
  linearizability: ({ result }) => (result.verdict === 'valid' ? { lost: 0, stale: 0 } : {}),
  // These reads cover only a sample of the writes.
  'closing-reads': () => ({ lost: 0, isLowerBound: true }),
  isolation: ({ calls }) => ({ noun: 'transaction', verb: 'committed', acknowledged: calls['transaction']?.ok }),
}

type Judged = Pick<RunRecord, 'results' | 'verdict' | 'service' | 'conditions'> & {
  readonly counts: Pick<RunRecord['counts'], 'byFunction'>
}

export function totalsOf(record: Judged): Totals {
  const { results, counts, verdict } = record
  const [result] = Object.keys(COUNTERS).flatMap((name) =>
    results.filter(({ checker, stats }) => checker === name && Object.keys(stats).length > 0),
  )
  const lost = result?.lostAtMs && sum(Object.values(result.lostAtMs))
  const stat = (name: string) => Number(result?.stats[name]) || 0
  const counted = (result && COUNTERS[result.checker]?.({ result, stat, lost, calls: counts.byFunction })) ?? {}
  const { noun, verb, acknowledged, unread = 0, isLowerBound } = { ...WRITES, ...counted }
  const found = results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))
  const isIncomplete = result?.verdict !== 'not-applicable' && result?.reason !== undefined
  const isDoubted = verdict === 'unknown' || isIncomplete || found.some((name) => UNEXPLAINED.includes(name))
  const countOf = (damage: keyof typeof PROOFS, isComplete = true): Count | undefined => {
    // A checker without a verdict has proved no loss, whatever it counted.
    const count = damage === 'lost' && counted.lost && result?.verdict === 'unknown' ? 0 : counted[damage]
    // A read that misses a lost write looks stale, but that write is counted already.
    const isProved = PROOFS[damage].some((name) => found.includes(name)) && !(damage === 'stale' && lost)
    if (!count && isProved) return { count: 1, isExact: false }
    if (count === undefined || (count === 0 && acknowledged === 0)) return undefined
    const isAllowed =
      count > 0 && (verdict === 'valid' || (verdict === 'invalid' && damage === 'duplicated' && !isProved))
    return { count, isExact: isComplete && !isDoubted && !isLowerBound, ...(isAllowed && { isAllowed }) }
  }
  // A checker that has counted every loss also says when each was acknowledged.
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
    duplicated: countOf('duplicated'),
    stale: countOf('stale'),
  }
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
  return first && { ...(isMixed ? WRITES : first), acknowledged: added('acknowledged'), unread, ...damage }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0)
}
