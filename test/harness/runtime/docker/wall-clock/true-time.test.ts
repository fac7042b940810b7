import { describe, expect, it } from 'vitest'
import { LoggedTimes } from '../../../../../harness/runtime/docker/wall-clock/true-time.ts'

const START_MS = Date.parse('2026-03-01T23:59:58Z')
const HOUR_MS = 3_600_000
const iso = (ms) => new Date(ms).toISOString()
const FORMATS = {
  json: (ms) => `{"level":"info","ts":"${iso(ms)}","msg":"tick"}`,
  seconds: (ms) => `${Math.floor(ms / 1_000)} tick`,
  undated: () => 'tick',
}

/** The skew begins at second 0. The server logs at each of `seconds`, with a clock that is `aheadMs` ahead under the skew. */
function ignoresSkews({ aheadMs, zoneMs = 0, format = 'json', seconds = [1, 2, 3], skew = {} }) {
  const line = (second, ahead) =>
    `${iso(START_MS + second * 1_000)} ${FORMATS[format](START_MS + second * 1_000 + zoneMs + ahead)}`
  const times = new LoggedTimes()
  times.noteUnskewed([line(-1, 0)])
  times.noteSkewed(
    [line(-1, 0), ...seconds.map((second) => line(second, aheadMs)), line(6, 0)],
    { offsetUs: -HOUR_MS * 1_000, ratePpm: 0, periodUs: 0, sinceUs: START_MS * 1_000, ...skew },
    (START_MS + 5_000) * 1_000,
  )
  return times.ignoresSkews
}

describe('the log of a server under a wall clock fault', () => {
  it.each([
    ['dates', { aheadMs: 0 }],
    ['seconds since 1970', { aheadMs: 0, format: 'seconds' }],
    ['another time zone', { aheadMs: 0, zoneMs: 5.5 * HOUR_MS }],
  ])('shows the true time in %s', (_, log) => {
    expect(ignoresSkews(log)).toBe(true)
  })

  it.each([
    ['follows the skew', { aheadMs: -HOUR_MS }],
    ['follows a skew that cancels its time zone', { aheadMs: -HOUR_MS, zoneMs: HOUR_MS }],
    ['shows the time since its start', { aheadMs: 0, zoneMs: 100_000 }],
    ['has no times', { aheadMs: 0, format: 'undated' }],
    ['has the true time only for a moment', { aheadMs: 0, seconds: [1, 1.2] }],
    ['cannot show so small a skew', { aheadMs: 1_000, skew: { offsetUs: 1e6 } }],
    ['cannot show a skew of whole days', { aheadMs: 48 * HOUR_MS, skew: { offsetUs: 48 * HOUR_MS * 1_000 } }],
    ['may have met a strobe while that was off', { aheadMs: 0, skew: { periodUs: 1e5 } }],
  ])('is no evidence if it %s', (_, log) => {
    expect(ignoresSkews(log)).toBe(false)
  })
})
