/** Waits for a while, as a part of `sequence` or `phases`. Unlike Jepsen's `sleep`, it occupies no worker. */
import { DONE, type Generator } from '../contracts/generator.ts'
import { pending } from './steps.ts'

/** The generator is pending for `durationNs` from the first call of `next`, and is then done. */
export function sleep(durationNs: number): Generator {
  return {
    next: (context) => sleepTo(context.timeNs + durationNs).next(context),
    update() {
      return this
    },
  }
}

function sleepTo(endNs: number): Generator {
  return {
    next(context) {
      return context.timeNs >= endNs ? DONE : pending(this, endNs)
    },
    update() {
      return this
    },
  }
}
