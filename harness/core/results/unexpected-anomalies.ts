/**
 * `--expect invalid:NAME` accepts one defect, and must not hide a second. One defect usually shows under several names, so lesser
 * anomalies may come with the expected one. Worse ones may not, and neither may damage of another kind.
 */
import type { Fact } from '../fact.ts'
import { type Anomaly, type Naming, namesOf } from '../verdict.ts'
import { ANOMALY_GROUPS, ANY_LOSS, type Grouped, standsFor } from './anomaly-groups.ts'
import { ANOMALY_KINDS, severityOf } from './anomaly-kinds.ts'

export type Broken = Grouped<Fact | (Naming & Pick<Anomaly, 'restates' | 'isOfRefusal'>)>

/** No other defect explains these kinds of damage. */
const DAMAGES: ReadonlyMap<string, readonly string[]> = new Map([
  ...ANOMALY_GROUPS,
  ['invented data', ['garbage-read', 'unexpected', 'unexpected-message', 'unexpected-effect']],
  ['effects of failed calls', ['aborted-read', 'failed-write-committed', 'delivered-though-failed', 'refused-effect']],
  ['outages', ['long-outage']],
])

/** Returns the names of what was found beside the expected anomaly, or in its place, and is no part of the same defect. */
export function unexpectedBeside(expected: string, broken: readonly Broken[]): readonly string[] {
  const wanted: readonly Broken[] = [{ name: expected }, ...broken.filter((each) => isWanted(expected, each))]
  // A fact about the nodes' logs has no symptom. If it is refuted, clients see that as a loss.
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

/** A loss that was first taken for a stale read is not the stale read that the user expects. It is still not linearizable. */
function isWanted(expected: string, each: Broken): boolean {
  const names = each.group === ANY_LOSS && expected !== 'nonlinearizable' ? [each.name] : namesOf(each)
  return each.group === expected || names.some((name) => standsFor(expected, name))
}

/** A simulated node that has lost entries may break an assertion, and a leader that acknowledges too early also refuses too early. */
function mayComeWithLoss(each: Broken): boolean {
  return each.name === 'node-crashed' || (!isFact(each) && each.isOfRefusal === true)
}

function restates(expected: string, each: Broken): boolean {
  return !isFact(each) && each.restates === expected && expected !== 'stale-read'
}

/** An anomaly without a rank, such as a plugin's or a failed assertion, cannot be compared, and so is a damage of its own. */
function damageOf(each: Broken): string | undefined {
  const { name, group } = each
  const [listed] = [...DAMAGES].find(([damage, names]) => damage === name || names.includes(name)) ?? []
  return group ?? listed ?? (isFact(each) || severityOf(name) < ANOMALY_KINDS.length ? undefined : name)
}

/** The checkers report a refuted fact again under names of their own, which are only known if the fact shows a stale read. */
function rankOf(each: Broken): number {
  if (!isFact(each)) return severityOf(each.name)
  return each.symptom === 'stale' ? severityOf('stale-read') : 0
}

function isFact(each: Broken): each is Grouped<Fact> {
  return 'status' in each
}
