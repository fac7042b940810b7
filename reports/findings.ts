/**
 * Groups the anomalies of a run into findings. The same anomaly on many keys makes one finding, and the anomalies that
 * monitors saw inside the nodes are attached to the first finding.
 */

import { EVENTUALLY } from '../harness/core/eventually.ts'
import { fieldsIn } from '../harness/core/json.ts'
import { byRank, checksFailingWith, consequencesOfLoss, namingAnomaly } from '../harness/core/results/lead-anomaly.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { count, counted } from './format.ts'
import { type DistinctAnomaly, distinctAnomalies } from './run-sentences.ts'

export type AnomalyGroup = {
  readonly lead: DistinctAnomaly
  /** Further anomalies of the same kind, mostly on other keys, as far as the checker lists them. */
  readonly elsewhere: readonly DistinctAnomaly[]
  /** The total number of anomalies of this kind, including the lead and those that the checker only counted. */
  readonly total: number
  /** Anomalies of other kinds that concern the same writes or messages, or that come with a loss. */
  readonly consequences: readonly DistinctAnomaly[]
  /** The anomalies that were seen inside the nodes. Only the first finding has any. */
  readonly inside: readonly DistinctAnomaly[]
}

/** Returns the findings of a run, the most severe first. */
export function findingsOf(record: RunRecord): readonly AnomalyGroup[] {
  const all = distinctAnomalies(record).toSorted((a, b) => byRank(a.anomaly, b.anomaly))
  const asserted = all.filter(({ anomaly }) => anomaly.assertion !== undefined)
  const seen = all.filter((each) => each.anomaly.whiteBox !== true && !asserted.includes(each))
  const following = checksFailingWith(all.map(({ anomaly }) => anomaly.name))
  const follows = ({ checkers }: DistinctAnomaly) => Number(checkers.every((checker) => following.includes(checker)))
  const inside = all.filter(({ anomaly }) => anomaly.whiteBox === true).sort((a, b) => follows(a) - follows(b))
  // An anomaly that was seen inside the nodes leads only if no client saw the one that names the run.
  const name = namingAnomaly(record.results)?.name
  const isNamed = ({ anomaly }: DistinctAnomaly) => anomaly.name === name
  const naming = seen.some(isNamed) ? -1 : inside.findIndex(isNamed)
  let rest = [...(naming < 0 ? [] : inside.splice(naming, 1)), ...seen, ...asserted]
  const ofLoss = consequencesOfLoss(record.results)
  const findings: AnomalyGroup[] = []
  for (let [lead] = rest; lead !== undefined; [lead] = rest) {
    const kind = kindOf(lead)
    const alike = rest.filter((each) => kindOf(each) === kind)
    // The first operation of a witness is the write or message that the anomaly is about.
    const subjects = new Set(alike.flatMap(({ anomaly }) => anomaly.ops.slice(0, 1)))
    const others = rest.filter((each) => kindOf(each) !== kind)
    const implied = ofLoss.includes(lead.anomaly.name) ? ofLoss : []
    const consequences = others.filter(
      ({ anomaly }) => implied.includes(anomaly.name) || anomaly.ops.some((op) => subjects.has(op)),
    )
    const total = Math.max(alike.length, realCount(record, lead))
    findings.push({ lead, elsewhere: alike.slice(1), total, consequences, inside: findings.length === 0 ? inside : [] })
    rest = others.filter((each) => !consequences.includes(each))
  }
  return findings
}

/**
 * Returns a sentence such as 'linearizability is broken on 81 of 85 keys; 10 shown.' for each checker that counts
 * violated keys.
 */
export function brokenKeySentences({ results }: RunRecord): readonly string[] {
  return results.flatMap(({ checker, anomalies, stats: { violatedKeys, keys } }) => {
    if (typeof violatedKeys !== 'number' || typeof keys !== 'number' || violatedKeys === 0) return []
    const shown = anomalies.length < violatedKeys ? `; ${count(anomalies.length)} shown` : ''
    return [`${checker} is broken on ${count(violatedKeys)} of ${counted(keys, 'key')}${shown}.`]
  })
}

/**
 * Returns the value by which anomalies are grouped. An anomaly without a key concerns the whole system, so it is
 * grouped only with those that have the same sentence. Inputs have no keys, and each has a sentence of its own.
 */
function kindOf({ checkers, anomaly: { name, key, sentence } }: DistinctAnomaly): string {
  return JSON.stringify([checkers[0], name, key === undefined && checkers[0] !== EVENTUALLY ? sentence : ''])
}

/**
 * Reads the true number of such anomalies from the checker's statistics, because a checker lists only a limited number
 * of them.
 */
function realCount({ results }: RunRecord, { checkers, anomaly: { name } }: DistinctAnomaly): number {
  const counts = results
    .filter(({ checker }) => checkers.includes(checker))
    .flatMap(({ stats, anomalies }) => [
      stats[name] ?? stats[name.replace(/-(write|read|element|input)$/, '')],
      name === 'duplicate-effect' && stats['handledTwice'],
      // The queue checker counts lost messages by position: 'lost prefix', 'lost middle' and 'lost postfix'.
      Object.entries(stats).reduce((sum, [figure, n]) => sum + (figure.startsWith(`${name} `) ? Number(n) || 0 : 0), 0),
      fieldsIn(stats['anomalies'] ?? null)[name],
      anomalies.every((anomaly) => anomaly.name === name) ? stats['violatedKeys'] : 0,
    ])
  return Math.max(0, ...counts.filter((each) => typeof each === 'number'))
}
