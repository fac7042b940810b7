/**
 * Runs the timers of strobe faults, which flip a clock's offset at `sinceUs` plus each whole number of periods, by the
 * wall clock. Flips that were missed while the harness was busy are skipped.
 */
import type { SkewSince } from '../../../core/faults/wall-skew.ts'

export class Strobes {
  /** The timer of each strobe, by fault id. */
  readonly #timers = new Map<number, NodeJS.Timeout>()

  /** Starts a strobe. `turn` is called at the end of each period, with that time in microseconds since 1970. */
  begin(fault: number, { sinceUs, periodUs }: SkewSince, turn: (atUs: number) => void): void {
    const next = (atUs: number): void => {
      const timer = setTimeout(
        () => {
          turn(atUs)
          const passed = Math.floor((Date.now() * 1_000 - sinceUs) / periodUs)
          next(Math.max(atUs + periodUs, sinceUs + (passed + 1) * periodUs))
        },
        atUs / 1_000 - Date.now(),
      )
      this.#timers.set(fault, timer.unref())
    }
    this.end(fault)
    next(sinceUs + periodUs)
  }

  end(fault: number): void {
    clearTimeout(this.#timers.get(fault))
    this.#timers.delete(fault)
  }

  endAll(): void {
    for (const fault of [...this.#timers.keys()]) this.end(fault)
  }
}
