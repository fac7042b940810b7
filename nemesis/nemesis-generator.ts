/**
 * Turns a schedule into operations of the nemesis worker: { f: 'apply', value: fault id } when a fault begins, and { f:
 * 'heal', value: fault id } when it ends. The conductor looks up the id in the schedule.
 */

import { type Context, DONE, type Generator, type Step } from '../harness/contracts/generator.ts'
import type { Schedule } from '../harness/core/results/record.ts'

type Moment = { readonly atNs: number; readonly f: 'apply' | 'heal'; readonly fault: number }

/**
 * Yields the operations in order of time. At equal times the lower id goes first, so an ending fault is healed before a
 * later one begins. Operations that are overdue because the nemesis was busy follow at once, in the same order. Under
 * timeLimit() a heal that is due at the very end is never requested, and the run's recovery phase heals that fault.
 */
export function nemesisGenerator(schedule: Schedule): Generator {
  const moments = schedule.flatMap(({ id, atNs, durationNs }): Moment[] => [
    { atNs, f: 'apply', fault: id },
    { atNs: atNs + durationNs, f: 'heal', fault: id },
  ])
  return new Moments(
    moments.sort((a, b) => a.atNs - b.atNs || a.fault - b.fault),
    0,
  )
}

class Moments implements Generator {
  readonly #moments: readonly Moment[]
  readonly #position: number

  constructor(moments: readonly Moment[], position: number) {
    this.#moments = moments
    this.#position = position
  }

  next({ timeNs, free }: Context): Step {
    const moment = this.#moments[this.#position]
    if (moment === undefined) return DONE
    if (timeNs < moment.atNs) return { type: 'pending', wakeAtNs: moment.atNs, next: this }
    if (!free.includes('nemesis')) return { type: 'pending', next: this }
    const op = { worker: 'nemesis', f: moment.f, value: moment.fault } as const
    return { type: 'op', op, next: new Moments(this.#moments, this.#position + 1) }
  }

  update(): Generator {
    return this
  }
}
