/**
 * `--expect invalid:NAME` accepts one defect, and must not hide a second. One defect usually shows under several names, so lesser
 * anomalies may come with the expected one. Worse ones may not, and neither may damage of another kind.
 */
import type { Fact } from '../fact.ts'
import { type Anomaly, type Naming, namesOf } from '../verdict.ts'
import { ANOMALY_GROUPS, ANY_LOSS, type Grouped, standsFor } from './anomaly-groups.ts'
import { ANOMALY_KINDS, severityOf } from './anomaly-kinds.ts'

export type Broken = Grouped<Fact | (Naming & Pick<Anomaly, 'restates' | 'isOfRefusal'>)>

/** The kinds of damage. An anomaly in one of these lists is accepted only if the expected anomaly is in the same list. */
const DAMAGES: ReadonlyMap<string, readonly string[]> = new Map([
  ...ANOMALY_GROUPS,
  ['invented data', ['garbage-read', 'unexpected', 'unexpected-message', 'unexpected-effect']],
  ['effects of failed calls', ['aborted-read', 'failed-write-committed', 'delivered-though-failed', 'refused-effect']],
  ['outages', ['long-outage']],
])

/** Returns the names of the anomalies and refuted facts that the expected defect does not explain. */
export function unexpectedBeside(expected: string, broken: readonly Broken[]): readonly string[] {
  const wanted: readonly Broken[] = [{ name: expected }, ...broken.filter((each) => isWanted(expected, each))]
  // A refuted fact without a symptom is about the nodes' logs. Clients would see such a defect as a lost write, so it counts as a loss.
  const damages = wanted.map((each) => (isFact(each) && each.symptom === undefined ? ANY_LOSS : damageOf(each)))
  const isLoss = damages.includes(ANY_LOSS)
  const rank = Math.min(...wanted.map(rankOf))
  const isAccepted = (each: Broken): boolean => {
    if (wanted.includes(each) || restates(expected, each)) return true
    const damage = damageOf(each)
    if (damage !== undefined) return damages.includes(damage) || (isLoss && mayComeWithLoss(each))
    return isLoss || isFact(each) || rankOf(each) >= rank
  }
  return [...new Set(broken.flatMap((each) => (isAccepted(each) ? [] : each.name)))]
}

/**
 * Returns true if this is the expected anomaly. A loss that was first reported as a stale read does not match `stale-read`, because it is worse. It
 * does match `nonlinearizable`, which is still true of it.
 */
function isWanted(expected: string, each: Broken): boolean {
  const names = each.group === ANY_LOSS && expected !== 'nonlinearizable' ? [each.name] : namesOf(each)
  return each.group === expected || names.some((name) => standsFor(expected, name))
}

/**
 * Returns true for two side effects of a bug that loses writes. A simulated node that has lost log entries may fail an assertion. And a leader that
 * answers before it commits may also refuse a compare-and-set that later takes effect.
 */
function mayComeWithLoss(each: Broken): boolean {
  return each.name === 'node-crashed' || (!isFact(each) && each.isOfRefusal === true)
}

function restates(expected: string, each: Broken): boolean {
  return !isFact(each) && each.restates === expected && expected !== 'stale-read'
}

/** Returns the kind of damage, if any. An anomaly without a severity, such as a plugin's, cannot be ranked, and so counts as its own kind. */
function damageOf(each: Broken): string | undefined {
  const { name, group } = each
  const [listed] = [...DAMAGES].find(([damage, names]) => damage === name || names.includes(name)) ?? []
  return group ?? listed ?? (isFact(each) || severityOf(name) < ANOMALY_KINDS.length ? undefined : name)
}

/**
 * Returns the severity, where 0 is the worst. The checkers report the defect behind a refuted fact again, under their own names. Unless the fact
 * shows a stale read, those names could be any, so the fact ranks worst and accepts them all.
 */
function rankOf(each: Broken): number {
  if (!isFact(each)) return severityOf(each.name)
  return each.symptom === 'stale' ? severityOf('stale-read') : 0
}

function isFact(each: Broken): each is Grouped<Fact> {
  return 'status' in each
}
