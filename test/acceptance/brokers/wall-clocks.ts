/** Runs a broker while its leader's wall clock is up to half an hour off, and reports safety and availability. */
import { rounded } from '../../bench/numbers.ts'
import { clockOffsetsMs, faultsIn, recorded } from '../support/records.ts'
import { family } from './runs.ts'

/** Availability is measured on the operations of function `f`. `figures` derives more figures from the record and the folder. */
export function wallClock({ args, f, figures: figuresOf }) {
  return (out) => {
    const { record } = recorded(`run ${args} --nemesis ${family('wall-half-hour')}`, out)
    const { verdict, reasons, availability, leaderChanges } = record
    const gaps = availability.map(({ longestGapNs }) => longestGapNs / 1e9)
    const figures = {
      shows: 'wall-clock',
      verdict,
      reasons,
      inForce: faultsIn(record, 'verified').length,
      impugned: faultsIn(record, 'impugned').length,
      offsetsMs: clockOffsetsMs(record),
      servedLeast: servedLeast(availability, f),
      longestGapSeconds: rounded(Math.max(0, ...gaps), 2),
      leaderChanges,
      ...figuresOf(record, out),
    }
    return { figures, met: verdict === 'valid' && figures.inForce > 0 && figures.impugned === 0 }
  }
}

/** Returns the smallest share of successful operations of function `f` during any one fault. */
function servedLeast(availability, f) {
  const shares = availability.flatMap(({ byFunction: { [f]: all } }) => (all === undefined ? [] : [all.ok / all.all]))
  return shares.length === 0 ? undefined : rounded(Math.min(...shares), 2)
}
