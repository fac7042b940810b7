/** Parses and formats durations as users type them: '500ms', '60s', '2m', '1h'. */
const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }

/** Node fires a timer at once if its delay is longer than this. */
export const TIMER_MAX_MS = 2 ** 31 - 1

/** Returns the duration in whole milliseconds, or undefined if the text is malformed or rounds to zero. */
export function parseDurationMs(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text)
  if (match === null) return undefined
  const ms = Math.round(Number(match[1]) * (UNIT_MS[match[2] as string] as number))
  return Number.isSafeInteger(ms) && ms >= 1 ? ms : undefined
}

/** Formats a duration in whole seconds if that is exact, and otherwise in milliseconds. */
export function formatDurationMs(ms: number): string {
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}
