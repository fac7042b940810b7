/**
 * A simulated node's wall clock shows the true time since 1970, skewed by the active faults. It keeps running while the
 * process is dead. No timer depends on it, so changing it is not a simulator event.
 */
import { EPOCH_US, isSameSkew, offsetAt, type SkewSince, type WallSkew } from '../../core/faults/wall-skew.ts'

export class WallClock {
  /** The active skews, by fault id. */
  readonly #skews = new Map<number, SkewSince>()

  /**
   * Returns the clock's reading at this simulator time, in microseconds since 1970. It may go back when a fault begins
   * or ends.
   */
  at(timeUs: number): number {
    const trueUs = EPOCH_US + timeUs
    return this.#skews.size === 0 ? trueUs : trueUs + offsetAt(this.#skews.values(), timeUs)
  }

  set(timeUs: number, fault: number, skew: WallSkew): void {
    const present = this.#skews.get(fault)
    if (present === undefined || !isSameSkew(present, skew)) this.#skews.set(fault, { ...skew, sinceUs: timeUs })
  }

  reset(fault: number): void {
    this.#skews.delete(fault)
  }
}
