/**
 * Turns a schedule into operations of the nemesis worker: { f: 'apply', value: fault id } when a fault begins, and { f:
 * 'heal', value: fault id } when it ends. The conductor looks up the id in the schedule.
 */

import { type Context, DONE, type Generator, type GeneratorStep } from '../../harness/contracts/generator.ts'
import type { PlannedFault } from '../../harness/core/faults/fault.ts'
import type { Schedule } from '../../harness/core/results/record.ts'

export type DueAction = { readonly atNs: number; readonly f: 'apply' | 'heal'; readonly planned: PlannedFault }

/**
 * Yields the operations in order of time. At equal times the lower id goes first, so an ending fault is healed before a
 * later one begins. Operations that are overdue because the nemesis was busy follow at once, in the same order. Under
 * timeLimit() a heal that is due at the very end is never requested, and the run's recovery phase heals that fault.
 */
export function nemesisGenerator(schedule: Schedule): Generator {
  return new Moments(momentsOf(schedule), 0)
}

export function momentsOf(schedule: Schedule): readonly DueAction[] {
  const moments = schedule.flatMap((planned): DueAction[] => [
    { atNs: planned.atNs, f: 'apply', planned },
    { atNs: planned.atNs + planned.durationNs, f: 'heal', planned },
  ])
  return moments.sort((a, b) => a.atNs - b.atNs || a.planned.id - b.planned.id)
}

class Moments implements Generator {
  readonly #moments: readonly DueAction[]
  readonly #position: number

  constructor(moments: readonly DueAction[], position: number) {
    this.#moments = moments
    this.#position = position
  }

  next({ timeNs, free }: Context): GeneratorStep {
    const moment = this.#moments[this.#position]
    if (moment === undefined) return DONE
    if (timeNs < moment.atNs) return { type: 'pending', wakeAtNs: moment.atNs, next: this }
    if (!free.includes('nemesis')) return { type: 'pending', next: this }
    const op = { worker: 'nemesis', f: moment.f, value: moment.planned.id } as const
    return { type: 'op', op, next: new Moments(this.#moments, this.#position + 1) }
  }

  update(): Generator {
    return this
  }
}
