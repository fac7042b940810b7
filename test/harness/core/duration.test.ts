import { describe, expect, it } from 'vitest'
import { parseDurationMs } from '../../../harness/core/duration.ts'
import { vocabularyOf } from '../../../harness/core/plan/parameters.ts'
import { readSteps } from '../../../harness/core/plan/read.ts'
import { BUILT_IN_FAMILIES } from '../../../nemesis/index.ts'

const read = (step) => readSteps([step], vocabularyOf(BUILT_IN_FAMILIES))[0]

describe('a duration', () => {
  it.each([
    ['1m30s', 90_000],
    ['1 min 30 sec', 90_000],
    ['1h0m0.5s', 3_600_500],
    ['1s500ms', 1_500],
    ['5sec', 5_000],
    ['2 minutes', 120_000],
    ['.5s', 500],
    ['1d', 86_400_000],
    ['2000μs', 2],
  ])('%s means the same in an option, a step and a parameter', (text, ms) => {
    expect(parseDurationMs(text)).toBe(ms)
    expect(read({ at: text, skew: 'n1', by: `-${text}` })).toMatchObject({
      atNs: ms * 1e6,
      action: { parameters: { offsetMs: -ms } },
    })
  })

  it.each([
    '',
    '5',
    's',
    '1m30',
    '30s1m',
    '1s1s',
    '1m-30s',
    '1,5s',
    '1:30',
    '1M',
    '1e3s',
    '-1s',
    '+1s',
    '1constructor',
  ])("'%s' is refused in an option and as `at`", (text) => {
    expect(parseDurationMs(text)).toBeUndefined()
    expect(() => read({ at: text })).toThrow("'at' needs a time")
  })

  it('may have a plus where it counts from the step before', () => {
    expect(read({ after: '+10s' }).afterNs).toBe(10e9)
    expect(() => read({ at: '+10s' })).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('`after: 10s`') }),
    )
  })

  it('is refused as too long if a plan cannot hold it', () => {
    expect(() => read({ wait: '99999d' })).toThrow('at most 104 days')
  })
})
