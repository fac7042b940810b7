/** Builds the anomalies of the leadership and lease checkers. */

import { FAMILIES_WITH_STEP } from '../../harness/core/faults/built-in.generated.ts'
import { type OwnFamilies, promisedName, takesStep } from '../../harness/core/faults/conduct.ts'
import { type History, nemesisOps } from '../../harness/core/history/history.ts'
import { isFaultOp } from '../../harness/core/history/op.ts'
import type { OkAnswer } from '../../harness/core/tenures.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'

export function finding(name: string, sentence: string, witness: readonly OkAnswer<unknown>[]): Anomaly {
  const ops = new Set(witness.flatMap(({ invoked, completed }) => [invoked, completed]))
  return { name, sentence, ops: [...ops].sort((a, b) => a - b) }
}

export function at(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(3)} s`
}

/**
 * Returns the index of the op that plans the first clock fault. Leases assume that clocks run at the same rate, which
 * holds only before that op.
 */
export function firstClockFault(
  history: History,
  own: OwnFamilies | undefined,
  moreFamilies: readonly string[] = [],
): number {
  const usesWallClock = FAMILIES_WITH_STEP['wall-clock set'].every((family) => moreFamilies.includes(family))
  const skews = (family: string): boolean =>
    takesStep(family, own, 'clock set', 'clock jump') ||
    (usesWallClock && takesStep(family, own, 'wall-clock set')) ||
    moreFamilies.some((each) => each === family || each === promisedName(family, own))
  return nemesisOps(history).find((op) => skews(op.f))?.index ?? history.length
}

/** Returns the fault types found in the history, since a plan may inject types that the run's options omit. `cut` counts as `partition`. */
export function familiesIn(history: History): ReadonlySet<string> {
  const faults = nemesisOps(history).filter(isFaultOp)
  return new Set(faults.map(({ f }) => (f === 'cut' ? 'partition' : f)))
}
