/**
 * A simulated node's monotonic clock, in whole microseconds. It has an offset from true time and a rate, and can jump
 * forward. It belongs to the machine, so it keeps running while the process is dead. The integer arithmetic is exact
 * for centuries, at half to twice the true rate.
 */
import { PluginError } from '../../core/errors.ts'

const MILLION = 1_000_000
export const RATE_PPM_MIN = -500_000
export const RATE_PPM_MAX = 1_000_000

export class SimClock {
  #ratePpm = 0
  /** The clock showed `#baseLocalUs` at the true time `#baseUs`, and has kept its rate since. */
  #baseUs = 0
  #baseLocalUs: number

  constructor(offsetUs: number) {
    this.#baseLocalUs = offsetUs
  }

  /** The amount by which the clock runs faster than true time, in parts per million. */
  get ratePpm(): number {
    return this.#ratePpm
  }

  /** Returns the clock's reading at the true time `timeUs`, which must not be before the last change of rate. */
  at(timeUs: number): number {
    const elapsed = timeUs - this.#baseUs
    if (this.#ratePpm === 0) return this.#baseLocalUs + elapsed
    const millions = Math.floor(elapsed / MILLION)
    const rest = elapsed % MILLION
    const rate = MILLION + this.#ratePpm
    return this.#baseLocalUs + millions * rate + Math.floor((rest * rate) / MILLION)
  }

  /**
   * Returns the first true time, from the last change on, at which the clock shows at least `localUs` at its current
   * rate.
   */
  whenUs(localUs: number): number {
    const needed = Math.max(0, localUs - this.#baseLocalUs)
    if (this.#ratePpm === 0) return this.#baseUs + needed
    const rate = MILLION + this.#ratePpm
    const rounds = Math.floor(needed / rate)
    const rest = needed % rate
    return this.#baseUs + rounds * MILLION + Math.ceil((rest * MILLION) / rate)
  }

  /**
   * Jumps the clock forward at `timeUs` and sets its rate from then on. Throws PluginError CLOCK if either value is out
   * of range.
   */
  set(timeUs: number, ratePpm: number, jumpUs: number): void {
    const isValid = Number.isInteger(ratePpm) && ratePpm >= RATE_PPM_MIN && ratePpm <= RATE_PPM_MAX
    if (!isValid || !Number.isInteger(jumpUs) || jumpUs < 0)
      throw new PluginError('CLOCK', `a clock cannot run ${ratePpm} ppm fast after a jump of ${jumpUs} us`, {
        hint: `Whole numbers, the rate from ${RATE_PPM_MIN} to ${RATE_PPM_MAX}, the jump not below 0.`,
        facts: { ratePpm, jumpUs },
      })
    this.#baseLocalUs = this.at(timeUs) + jumpUs
    this.#baseUs = timeUs
    this.#ratePpm = ratePpm
  }
}
