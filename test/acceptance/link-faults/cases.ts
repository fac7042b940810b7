/**
 * Cases for link faults between containers. A fault must have the requested strength, and only in the requested
 * direction. Further cases measure bulk transfer over a delayed link, apply every link fault at every etcd node, run
 * etcd under link faults, and measure the cost of idle fault helpers.
 */

import { ordeal } from '../support/ordeal.ts'
import { faultsIn } from '../support/records.ts'
import { scriptCase } from '../support/script-case.ts'

const isNear = (value, wanted, by) => Math.abs(value - wanted) <= by

/** Returns a case of three runs, each of which must be valid and have all of its faults verified. */
function underFaults(family) {
  return (out) => {
    const runs = [1, 2, 3].map((seed) => {
      const { status, record, stderr } = ordeal(
        `run --system etcd --nodes 3 --nemesis ${family} --time 20s --seed ${seed} --json`,
        out,
      )
      if (record === undefined) return { seed, exit: status, error: stderr.slice(-400) }
      const verified = faultsIn(record, 'verified').length
      return { seed, exit: status, verdict: record.verdict, faults: record.faults.length, verified }
    })
    return {
      figures: { runs },
      met: runs.every(({ verdict, faults, verified }) => verdict === 'valid' && verified === faults),
    }
  }
}

export const CASES = {
  'one-link-delayed': scriptCase(
    'link-faults/measure-links.ts',
    ['delay'],
    ({ roundTripMs, oneWayMs, othersRoundTripMs, othersOneWayMs, holds }) =>
      holds &&
      isNear(roundTripMs, 100, 20) &&
      isNear(oneWayMs, 100, 20) &&
      Math.max(othersOneWayMs, ...Object.values(othersRoundTripMs)) < 1,
  ),
  'one-link-lossy': scriptCase(
    'link-faults/measure-links.ts',
    ['loss'],
    ({ percent, otherWayPercent, otherPairPercent }) =>
      percent >= 8 && percent <= 12 && otherWayPercent === 0 && otherPairPercent === 0,
  ),
  'bulk-at-10-ms': scriptCase(
    'link-faults/measure-links.ts',
    ['bulk'],
    ({ dataDelayedMbit, acknowledgementsDelayedMbit, bothDelayedMbit }) =>
      Math.min(dataDelayedMbit, acknowledgementsDelayedMbit, bothDelayedMbit) >= 200,
  ),
  'link-faults-by-node': scriptCase(
    'link-faults/measure-links.ts',
    ['table'],
    ({ held, of }) => of === 21 && held === of,
  ),
  'etcd-packet': underFaults('packet'),
  'etcd-netem': underFaults('netem'),
  'etcd-rate': underFaults('rate'),
  'idle-helpers': scriptCase(
    'link-faults/measure-helpers.ts',
    [],
    ({ pairs, ratio }) => pairs >= 5 && Math.max(ratio.together, ratio.one) <= 1.1,
  ),
}
