import { describe, expect, it } from 'vitest'
import { tallyLine, tallyOf } from './plain-line-reporter.ts'

type State = 'passed' | 'failed' | 'skipped' | 'pending'

/** Fakes a vitest test module, with only the members that the reporter uses. */
function file(states: readonly State[], errors: { own?: number; suite?: number } = {}): never {
  const many = (count = 0) => Array.from({ length: count }, () => ({ message: 'x' }))
  return {
    errors: () => many(errors.own),
    children: {
      allSuites: () => [{ errors: () => many(errors.suite) }],
      allTests: () => states.map((state) => ({ result: () => ({ state }) })),
    },
  } as never
}

describe('the summary line at the end of a test run', () => {
  it.each([
    [{ passed: 12, failed: 0, skipped: 0 }, '12 passed, 0 failed'],
    [{ passed: 12, failed: 1, skipped: 3 }, '12 passed, 1 failed, 3 skipped'],
  ])('prints the counts %j as %j', (tally, line) => expect(tallyLine(tally)).toBe(line))

  it('counts tests by result, and counts each error outside a test as a failure', () => {
    const files = [
      file(['passed', 'failed', 'skipped', 'pending']),
      file([], { own: 1 }),
      file(['passed'], { suite: 1 }),
    ]
    expect(tallyOf(files, [{ message: 'unhandled' }])).toEqual({ passed: 2, failed: 4, skipped: 1 })
  })
})
