/**
 * To clients, a lost write and a stale read look alike once a newer write has replaced the missed one. The checkers then
 * say `stale-read`, which claims less. If the nodes' logs show that the write is gone, the anomaly gets its true name.
 */
import type { InsideRecord } from '../../core/results/inside-record.ts'
import type { Anomaly, CheckResult } from '../../core/verdict.ts'

const REGISTER_CHECKERS: readonly string[] = ['linearizability', 'acknowledged-writes']

export function withLostWrite(
  results: readonly CheckResult[],
  lost: InsideRecord['lostWrite'],
): readonly CheckResult[] {
  if (lost === undefined) return results
  const renamed = (anomaly: Anomaly): Anomaly =>
    anomaly.name === 'stale-read' && anomaly.ops.includes(lost.op)
      ? {
          ...anomaly,
          name: 'lost-write',
          formerName: anomaly.name,
          sentence: `${anomaly.sentence}; a write was lost: ${lost.proof}`,
        }
      : anomaly
  return results.map((result) => {
    if (!REGISTER_CHECKERS.includes(result.checker)) return result
    const { stats, totals } = result
    // One stale read has turned out to be a lost write. If the totals show no lost write yet, move one count from `stale` to `lost`.
    const { lost: counted, stale } = totals ?? stats
    const moved = counted === 0 && Number(stale) > 0 && { lost: 1, stale: Number(stale) - 1 }
    return {
      ...result,
      anomalies: result.anomalies.map(renamed),
      stats: { ...stats, ...moved },
      ...(totals && { totals: { ...totals, ...moved } }),
    }
  })
}
