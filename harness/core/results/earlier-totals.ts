/** Up to release 0.5.0, results had no `totals`. This table reads them from the stats of such records, and never needs another row. */
import type { CheckerTotals, CheckResult } from '../verdict.ts'
import type { ProducerFigures } from './client-record.ts'
import type { RunRecord } from './record.ts'

type Source = {
  readonly result: CheckResult
  /** Returns a number from the checker's stats, or 0. */
  readonly stat: (name: string) => number
  /** The sum of `lostAtMs`, which earlier releases did not record. */
  readonly lost: number | undefined
  readonly calls: RunRecord['counts']['byFunction']
}

/** The first of these checkers that has judged the run gives its totals. */
const COUNTERS: { readonly [checker: string]: (source: Source) => CheckerTotals } = {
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

export function earlierTotals(
  results: readonly CheckResult[],
  calls: Source['calls'],
): readonly [CheckResult?, CheckerTotals?] {
  for (const [name, count] of Object.entries(COUNTERS)) {
    const result = results.find(({ checker, stats }) => checker === name && Object.keys(stats).length > 0)
    if (result === undefined) continue
    const lost = result.lostAtMs && sum(Object.values(result.lostAtMs))
    return [result, count({ result, stat: (figure) => Number(result.stats[figure]) || 0, lost, calls })]
  }
  return []
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0)
}
