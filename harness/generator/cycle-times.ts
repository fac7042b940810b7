/**
 * Runs generators in rotation, each for its own slot of time. Jepsen calls this `cycle-times`. For a quiet period
 * between faults, give a slot to a generator that only waits.
 */
import { DONE, type Generator } from '../contracts/generator.ts'
import { earliest, pending } from './steps.ts'

/** A generator, and how long it runs each time its turn comes. `forNs` must be a positive integer. */
export type Slot = { readonly forNs: number; readonly generator: Generator }

/**
 * The first slot begins at the first call of `next`. In each of its slots, a member continues where it stopped, and its
 * timers (such as `sleep`) keep running between its slots. All members receive all events. The generator is done as
 * soon as any member is done, even outside that member's slot. Each call of `next` costs O(slots).
 */
export function cycleTimes(...slots: readonly [Slot, ...Slot[]]): Generator {
  return rotating(slots, undefined)
}

/** `startedNs` is the time at which the first slot began. It is undefined before the first call of `next`. */
function rotating(slots: readonly Slot[], startedNs: number | undefined): Generator {
  const periodNs = slots.reduce((sum, { forNs }) => sum + forNs, 0)
  return {
    next(context) {
      const startNs = startedNs ?? context.timeNs
      const { at, endNs } = slotAt(slots, (context.timeNs - startNs) % periodNs)
      const slot = slots[at] as Slot
      const step = slot.generator.next(context)
      if (step.type === 'done') return DONE
      for (const [i, other] of slots.entries())
        if (i !== at && other.generator.next(context).type === 'done') return DONE
      const next = rotating(slots.with(at, { ...slot, generator: step.next }), startNs)
      return step.type === 'op' ? { ...step, next } : pending(next, earliest(step.wakeAtNs, context.timeNs + endNs))
    },
    update(event) {
      const updated = slots.map((slot) => ({ ...slot, generator: slot.generator.update(event) }))
      return updated.every(({ generator }, i) => generator === slots[i]?.generator)
        ? this
        : rotating(updated, startedNs)
    },
  }
}

/** Returns the slot that is active at this point of the period, and the time that remains in that slot. */
function slotAt(slots: readonly Slot[], inPeriodNs: number): { readonly at: number; readonly endNs: number } {
  let untilNs = 0
  for (const [at, { forNs }] of slots.entries()) {
    untilNs += forNs
    if (inPeriodNs < untilNs) return { at, endNs: untilNs - inPeriodNs }
  }
  return { at: 0, endNs: 0 }
}
