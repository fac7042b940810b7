/**
 * To clients, a lost write and a stale read look alike once a newer write has replaced the missed one. The checkers then
 * say `stale-read`, which claims less. If the nodes' logs show that the write is gone, the anomaly gets its true name.
 */
import type { InsideRecord } from '../../core/results/inside-record.ts'
import { leadAnomaly, namingAnomaly } from '../../core/results/lead-anomaly.ts'
import { type Anomaly, type CheckResult, namingOf } from '../../core/verdict.ts'

const REGISTER_CHECKERS: readonly string[] = ['linearizability', 'acknowledged-writes']

export function withLostWrite(
  results: readonly CheckResult[],
  lost: InsideRecord['lostWrite'],
): readonly CheckResult[] {
  if (lost === undefined) return results
  const renamed = (anomaly: Anomaly): Anomaly => {
    const { name, sentence, ops, replicas } = anomaly
    if (!ops.includes(lost.op) || (name !== 'stale-read' && name !== 'lost-write')) return anomaly
    const proved = { ...anomaly, ...(replicas && { replicas: { ...replicas, damage: 'lost' as const } }) }
    if (name === 'lost-write') return proved
    return { ...proved, ...namingOf(anomaly, 'lost-write'), sentence: `${sentence}; a write was lost: ${lost.proof}` }
  }
  const named = results.map((result) => {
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
  return withCountedLossNamed(named, lost)
}

/** The witness that misses the lost write need not be a stale read. It is then restated, since a loss that is counted must be reported. */
function withCountedLossNamed(
  results: readonly CheckResult[],
  { op, proof }: NonNullable<InsideRecord['lostWrite']>,
): readonly CheckResult[] {
  const ofRegisters = results.filter(({ checker }) => REGISTER_CHECKERS.includes(checker))
  const reported = withoutHidden(results).flatMap(({ anomalies }) => anomalies)
  const witness = leadAnomaly(reported.filter(({ ops }) => ops.includes(op)))
  const isCounted = ofRegisters.some(({ totals }) => totals?.lost)
  if (witness === undefined || !isCounted || reported.some(({ name }) => name === 'lost-write')) return results
  const sentence = `${witness.sentence}; a write was lost: ${proof}`
  const { ops, key } = witness
  const loss = { name: 'lost-write', restates: witness.name, sentence, ops, ...(key !== undefined && { key }) }
  return results.map((result) =>
    result.anomalies.includes(witness) ? { ...result, anomalies: [loss, ...result.anomalies] } : result,
  )
}

/**
 * The nodes' events are first recorded around the anomaly at which the checkers stopped, because they may show that it is a loss.
 * Returns true if a hidden loss names the run even so. The report explains that one, so the events are recorded again.
 */
export function isNamedByHidden(results: readonly CheckResult[], inside: InsideRecord | undefined): boolean {
  return namingAnomaly(withLostWrite(results, inside?.lostWrite))?.wasHidden === true
}

/** A hidden loss has its own proof, so the events around it must not change the names of other anomalies. */
export function withoutProof({ lostWrite: _, ...inside }: InsideRecord): InsideRecord {
  return inside
}

export function withoutHidden(results: readonly CheckResult[]): readonly CheckResult[] {
  return results.map((result) => ({ ...result, anomalies: result.anomalies.filter(({ wasHidden }) => !wasHidden) }))
}
