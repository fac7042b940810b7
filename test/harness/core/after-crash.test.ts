import { expect, it } from 'vitest'
import { meetsExpectation } from '../../../harness/core/results/expectation.ts'
import { findingNamed, findingsOfRun } from '../../../harness/core/results/finding.ts'
import { hasOnlyKnown, isKnown } from '../../../harness/core/results/known.ts'

const NAME = 'crash-panic-in-apply-abcdef'
const CRASHED = { code: 'crash', name: NAME, sentence: 'n1 logged a crash' }
const EXITED = { code: 'unexpected-exit', sentence: 'n1 exited, and no fault explains that' }
const OTHER = { code: 'degraded', sentence: 'n2 served less' }

function runWith(doubts, exitSeconds = 14.2) {
  const first = { node: 'n1', timeNs: 14e9, lineNumber: 7, lines: ['panic: boom'] }
  return {
    verdict: 'unknown',
    results: [{ checker: 'servers', verdict: 'unknown', anomalies: [], stats: {}, doubts }],
    crashes: { found: [{ name: NAME, error: 'panic', frames: ['apply'], counts: { n1: 1 }, first }] },
    exits: [{ node: 'n1', timeNs: exitSeconds * 1e9 }],
  }
}

it('a crash and the exit that it caused are one finding, but a user may still name the exit', () => {
  const run = runWith([EXITED, CRASHED])
  expect(new Set(findingsOfRun(run).map(({ name }) => name))).toEqual(new Set([NAME]))
  expect(findingNamed(run, EXITED.code)).toMatchObject({ kind: 'failure' })
})

it('a known crash excuses its own exit, and no later one', () => {
  const passes = (seconds) => hasOnlyKnown([runWith([EXITED, CRASHED], seconds)], { [NAME]: 'a link' })
  expect([passes(14.2), passes(40)]).toEqual([true, false])
})

it('an expected crash excuses its own exit, and so does a known one beside an expected anomaly', () => {
  const lost = { checker: 'set', verdict: 'invalid', anomalies: [{ name: 'lost-write' }], stats: {} }
  const outcomes = [14.2, 40].map((seconds) => {
    const run = runWith([EXITED, CRASHED], seconds)
    const withLoss = { ...run, results: [...run.results, lost] }
    return [
      meetsExpectation({ verdict: 'unknown', anomaly: NAME }, 'unknown', [run]),
      meetsExpectation({ verdict: 'invalid', anomaly: 'lost-write' }, 'invalid', [withLoss], {
        known: { [NAME]: 'a link' },
      }),
    ]
  })
  expect(outcomes).toEqual([
    [true, true],
    [false, false],
  ])
})

it('an anomaly is not known merely because every object has a property of its name', () => {
  expect(isKnown({ name: 'constructor' }, { degraded: 'by design' })).toBe(false)
})

it('a crash that fails nothing excuses no exit', () => {
  expect(hasOnlyKnown([runWith([EXITED, OTHER])], { degraded: 'by design' })).toBe(false)
})

it('a sweep that got stuck has a finding that can be shrunk', () => {
  const { crashes: _, ...run } = runWith([{ code: 'plan-not-followed', sentence: 'no write for 90 s' }])
  const stuck = { ...run, logPoints: { ended: 'stuck' }, faults: [{ type: 'kill' }] }
  expect(findingNamed(stuck, 'not-recovered')).toEqual(findingsOfRun(stuck)[0])
  expect(findingsOfRun(stuck)).toHaveLength(1)
})
