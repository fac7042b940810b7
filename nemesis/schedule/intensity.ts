/**
 * Defines how aggressive a rotation of fault families is: its pace, the number of simultaneous faults, their magnitude,
 * and how often a majority is taken out.
 *
 * | intensity | faults at once | a window lasts | quiet after it | a majority or all are hit       | magnitude      |
 * |-----------|----------------|----------------|----------------|---------------------------------|----------------|
 * | calm      | 1              | 4 to 8 s       | 6 to 10 s      | only if there is no other way   | tolerable only |
 * | normal    | 1 to 3         | 3 to 6 s       | 2 to 4 s       | in 1 of 4 windows that allow it | any            |
 * | harsh     | 2 to 4         | 3 to 6 s       | 1 to 2 s       | in 1 of 2 windows that allow it | any            |
 * | storm     | 2 to 4         | 0.2 to 1.2 s   | 0.1 to 0.4 s   | in 1 of 4 windows that allow it | any            |
 */
import type { Intensity } from '../../harness/core/scenario.ts'
import type { SchedulePace } from './pace.ts'

const SECOND_NS = 1_000_000_000
const FIRST_QUIET = { minNs: 2 * SECOND_NS, maxNs: 4 * SECOND_NS }

export type RotationStyle = {
  readonly pace: SchedulePace
  /** The number of simultaneous faults is drawn from this list for each window. */
  readonly atOnce: readonly number[]
  /** The chance, in percent, that a window that is allowed to hit a majority does so. */
  readonly outagePercent: number
  /** If true, families that have `planLasting` draw only faults under which the cluster can keep working. */
  readonly isTolerable: boolean
}

export const STYLES: { readonly [intensity in Intensity]: RotationStyle } = {
  calm: {
    pace: {
      firstQuiet: FIRST_QUIET,
      fault: { minNs: 4 * SECOND_NS, maxNs: 8 * SECOND_NS },
      quiet: { minNs: 6 * SECOND_NS, maxNs: 10 * SECOND_NS },
    },
    atOnce: [1],
    outagePercent: 0,
    isTolerable: true,
  },
  normal: {
    pace: {
      firstQuiet: FIRST_QUIET,
      fault: { minNs: 3 * SECOND_NS, maxNs: 6 * SECOND_NS },
      quiet: { minNs: 2 * SECOND_NS, maxNs: 4 * SECOND_NS },
    },
    atOnce: [1, 2, 2, 3],
    outagePercent: 25,
    isTolerable: false,
  },
  harsh: {
    pace: {
      firstQuiet: FIRST_QUIET,
      fault: { minNs: 3 * SECOND_NS, maxNs: 6 * SECOND_NS },
      quiet: { minNs: 1 * SECOND_NS, maxNs: 2 * SECOND_NS },
    },
    atOnce: [2, 3, 3, 4],
    outagePercent: 50,
    isTolerable: false,
  },
  storm: {
    pace: {
      firstQuiet: { minNs: 1 * SECOND_NS, maxNs: 2 * SECOND_NS },
      fault: { minNs: 0.2 * SECOND_NS, maxNs: 1.2 * SECOND_NS },
      quiet: { minNs: 0.1 * SECOND_NS, maxNs: 0.4 * SECOND_NS },
    },
    atOnce: [2, 3, 3, 4],
    outagePercent: 25,
    isTolerable: false,
  },
}
