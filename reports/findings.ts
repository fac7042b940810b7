/**
 * The anomalies of a run as findings: what one cause broke on many keys is one of them, and what monitors saw inside the nodes
 * belongs to what clients saw.
 */
import { severityOf } from '../harness/core/results/anomaly-kinds.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { count, counted } from './format.ts'
import { fieldsOf } from './life-lines/operation.ts'
import { type DistinctAnomaly, distinctAnomalies } from './run-sentences.ts'

export type Finding = {
  readonly lead: DistinctAnomaly
  /** More of this kind, most of them on other keys, as far as the checker lists them. */
  readonly elsewhere: readonly DistinctAnomaly[]
  /** How many there are in all, the lead among them. */
  readonly total: number
  /** Anomalies of other kinds that concern the same writes or messages. */
  readonly consequences: readonly DistinctAnomaly[]
  /** Only the first finding has these. */
  readonly inside: readonly DistinctAnomaly[]
}

/** The worst first. */
export function findingsOf(record: RunRecord): readonly Finding[] {
  const all = distinctAnomalies(record).toSorted((a, b) => severityOf(a.anomaly.name) - severityOf(b.anomaly.name))
  const seen = all.filter(({ anomaly }) => anomaly.whiteBox !== true)
  const inside = all.filter(({ anomaly }) => anomaly.whiteBox === true)
  // Where no client saw anything, what was seen inside leads.
  let rest = seen.length > 0 ? seen : inside.splice(0, 1)
  const findings: Finding[] = []
  for (let [lead] = rest; lead !== undefined; [lead] = rest) {
    const kind = kindOf(lead)
    const alike = rest.filter((each) => kindOf(each) === kind)
    // The first op of a witness is the write or message that it is about.
    const subjects = new Set(alike.flatMap(({ anomaly }) => anomaly.ops.slice(0, 1)))
    const others = rest.filter((each) => kindOf(each) !== kind)
    const consequences = others.filter(({ anomaly }) => anomaly.ops.some((op) => subjects.has(op)))
    const total = Math.max(alike.length, realCount(record, lead))
    findings.push({ lead, elsewhere: alike.slice(1), total, consequences, inside: findings.length === 0 ? inside : [] })
    rest = others.filter((each) => !consequences.includes(each))
  }
  return findings
}

/** 'linearizability is broken on 81 of 85 keys; 10 shown.', for each checker that counts keys. */
export function brokenKeySentences({ results }: RunRecord): readonly string[] {
  return results.flatMap(({ checker, anomalies, stats: { violatedKeys, keys } }) => {
    if (typeof violatedKeys !== 'number' || typeof keys !== 'number' || violatedKeys === 0) return []
    const shown = anomalies.length < violatedKeys ? `; ${count(anomalies.length)} shown` : ''
    return [`${checker} is broken on ${count(violatedKeys)} of ${counted(keys, 'key')}${shown}.`]
  })
}

/** Anomalies without a key concern the whole system: each is a finding. */
function kindOf({ checkers, anomaly: { name, key, sentence } }: DistinctAnomaly): string {
  return JSON.stringify([checkers[0], name, key === undefined ? sentence : ''])
}

/** A checker lists a limited number, and counts all. */
function realCount({ results }: RunRecord, { checkers, anomaly: { name } }: DistinctAnomaly): number {
  const counts = results
    .filter(({ checker }) => checkers.includes(checker))
    .flatMap(({ stats, anomalies }) => [
      stats[name] ?? stats[name.replace(/-(write|read|element)$/, '')],
      // A queue counts its losses by place: 'lost prefix', 'lost middle', 'lost postfix'.
      Object.entries(stats).reduce((sum, [figure, n]) => sum + (figure.startsWith(`${name} `) ? Number(n) || 0 : 0), 0),
      fieldsOf(stats['anomalies'] ?? null)[name],
      anomalies.every((anomaly) => anomaly.name === name) ? stats['violatedKeys'] : 0,
    ])
  return Math.max(0, ...counts.filter((each) => typeof each === 'number'))
}
