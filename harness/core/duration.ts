/** Parses and formats durations as users type them in options, settings and plans: '500ms', '5sec', '2m', '1m30s'. */
import { parseAmount, type Units } from './amount.ts'

const SPELLINGS = [
  [1, ['ns']],
  [1e3, ['us', 'µs', 'μs']], // Keyboards give either the micro sign or the Greek letter.
  [1e6, ['ms', 'msec', 'millis', 'millisecond', 'milliseconds']],
  [1e9, ['s', 'sec', 'secs', 'second', 'seconds']],
  [60e9, ['m', 'min', 'mins', 'minute', 'minutes']],
  [3_600e9, ['h', 'hr', 'hrs', 'hour', 'hours']],
  [86_400e9, ['d', 'day', 'days']],
] as const

export type TimeUnit = (typeof SPELLINGS)[number][1][number]

export const NANOSECONDS: Units = Object.fromEntries(
  SPELLINGS.flatMap(([ns, units]) => units.map((unit) => [unit, ns])),
)

/** Node fires a timer at once if its delay is longer than this. */
export const TIMER_MAX_MS = 2 ** 31 - 1

/** Returns the duration in whole milliseconds, or undefined if the text is malformed, has a sign or rounds to zero. */
export function parseDurationMs(text: string): number | undefined {
  const ms = /^[+-]/.test(text) ? 0 : (parseAmount(text, NANOSECONDS, 1e6)?.number ?? 0)
  return Number.isSafeInteger(ms) && ms >= 1 ? ms : undefined
}

/** Formats a duration in whole seconds if that is exact, and otherwise in milliseconds. */
export function formatDurationMs(ms: number): string {
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}
