import assert from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { failedAssertion, scenarioThrew } from '../../../harness/core/plan/users-error.ts'
import { assertionRows } from '../../../harness/core/results/assertion.ts'
import { isExpected } from '../../../harness/core/results/expectation.ts'
import { leadAnomaly, leadingResults } from '../../../harness/core/results/lead-anomaly.ts'
import { unrehearsedFamilies } from '../../../harness/scenario/unrehearsed-steps.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { staged } from './stage.ts'

function thrownBy(code) {
  try {
    code()
  } catch (error) {
    return error
  }
}

describe('a failed assertion', () => {
  it.each([
    ['node:assert', () => assert.equal(1, 2)],
    ['vitest', () => expect(1).toBe(2)],
  ])('of %s is recognised with the line that made it', (_, code) => {
    const { message, place } = failedAssertion(thrownBy(code), 5)
    expect(message).toMatch(/1.*2/)
    expect(place.file).toMatch(/interpreter\/assertions\.test\.ts$/)
  })

  it('loses the colours of its message, and is not confused with other errors', () => {
    const ofJest = Object.assign(new Error('\u001b[31mred\u001b[39m'), { matcherResult: {} })
    expect(failedAssertion(ofJest, 5).message).toBe('red')
    expect(failedAssertion(new TypeError('assert'), 5)).toBeUndefined()
  })

  it('has no password in its message', () => {
    const error = thrownBy(() => assert.fail('amqp://guest:asserted-7@n1 is down'))
    expect(failedAssertion(error, 5).message).toBe('amqp://guest:{secret:password}@n1 is down')
  })

  it('in the rehearsal leaves the launcher to an exact step after it', () => {
    const file = join(temporaryFolder(), 'mine.ts')
    writeFileSync(file, "yield* t.kill('it', { when: { log: 'won' }, exact: true })")
    expect(unrehearsedFamilies({ cutShortAt: [[{ file, line: 1 }]] }, [])).toEqual(['kill', 'hold'])
  })

  it('leaves out the steps after it, and its faults are healed', async () => {
    const { done, atEnd, assertions } = await staged(function* (t) {
      yield* t.kill('n1', { at: '1s' })
      assert.fail('no')
      yield* t.pause('n2')
    })
    expect([done, atEnd]).toEqual([['1000 kill n1'], ['start n1']])
    expect(assertions).toMatchObject([{ message: 'no', timeNs: 1e9 }])
  })

  it('does not count if the end of the run has cut a wait short', async () => {
    const steps = function* (t) {
      const { timeNs } = yield* t.wait('9s')
      assert.ok(timeNs >= 9e9)
    }
    const { assertions, verdict, reason } = await staged(steps, { timeMs: 2_000 })
    expect([assertions, verdict, reason]).toEqual([[], 'unknown', expect.stringContaining('before this assertion')])
  })

  it('meets only an expectation that names it', () => {
    const meets = (anomaly, ...kinds) => isExpected({ verdict: 'invalid', anomaly }, 'invalid', kinds)
    expect([meets(undefined, 'assertion-failed'), meets('any-loss', 'assertion-failed')]).toEqual([false, false])
    expect([meets('assertion-failed', 'assertion-failed'), meets(undefined, 'lost', 'assertion-failed')]).toEqual([
      true,
      true,
    ])
  })

  it('excuses no violation if it is expected', () => {
    const expected = { verdict: 'invalid', anomaly: 'assertion-failed' }
    expect(isExpected(expected, 'invalid', ['stale-read', 'assertion-failed'])).toBe(false)
  })

  it.each(['committed-entry-lost', 'of-a-plugin'])('does not hide the anomaly %s of a monitor', (name) => {
    const results = [
      ...assertionRows([{ message: 'no', timeNs: 0 }]),
      { isMonitor: true, anomalies: [{ name, ops: [] }] },
    ]
    expect(leadAnomaly(leadingResults(results).flatMap(({ anomalies }) => anomalies)).name).toBe(name)
  })
})

it("an error from ordeal's own code is not blamed on the user's scenario", () => {
  const error = new TypeError('oops')
  error.stack = `TypeError: oops\n    at f (${process.cwd()}/nemesis/scenarios/a.ts:1:1)\n    at async g (/home/me/a.test.ts:2:1)`
  expect(scenarioThrew(error)).toBe(error)
  expect(scenarioThrew(new TypeError('oops')).code).toBe('SCRIPT_THREW')
})

it.each([
  ['an async function', async (t) => await t.kill('n1')],
  ['an async generator', async function* () {}],
  ['a function that returns a promise', (t) => Promise.resolve(t.kill('n1'))],
])('the error for a plan that is %s says what to write', async (_, steps) => {
  await expect(async () => await staged(plan(steps))).rejects.toThrow('is a `function*`, and cannot be `async`')
})
