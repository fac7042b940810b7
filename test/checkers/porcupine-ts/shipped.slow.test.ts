/**
 * Tests every shipped model on random histories with crashed operations, refusals and empty answers. Small histories
 * are compared with plain enumeration, and long ones are legal or illegal by construction.
 * test/acceptance/porcupine/measure-shipped.ts does the same with many more histories.
 */
import { SHIPPED_MODELS } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { BACKGROUND_TIMEOUT_MS } from '../../support/background-tests.ts'
import { type Case, judged, longCases, smallCases } from '../support/shipped-battery.ts'
import { SHIPPED } from '../support/shipped-objects.ts'

/** The number of small histories for each model. `npm run test:nightly` sets a higher one. */
const SMALL = Number(process.env['SHIPPED_HISTORIES'] ?? 200)
const LONG = SMALL / 20

/**
 * The search's budget of steps for one history, which lasts a few tenths of a second. A history whose values are unique
 * must be decided within it.
 */
const STEPS = 200_000

function verdictsOf(cases: Iterable<Case>) {
  const verdicts = { linearizable: 0, violation: 0, undecided: 0 }
  for (const each of cases) {
    const { outcome, problem } = judged(each, { steps: STEPS })
    if (problem !== undefined) expect.fail(`${each.about}: ${problem}: ${JSON.stringify(each.history)}`)
    verdicts[outcome.type]++
  }
  return verdicts
}

it('the random tests have a history generator for every shipped model', () => {
  const names = SHIPPED.map(({ name }) => name.replace(/:\d+$/, ':N'))
  expect(new Set(names)).toEqual(new Set(SHIPPED_MODELS.map(({ name }) => name)))
})

describe.each(SHIPPED)('for the model $name', ({ name, objects }) => {
  it('the checker agrees with brute-force enumeration on small histories', {
    timeout: BACKGROUND_TIMEOUT_MS + 100 * SMALL,
  }, () => {
    const { linearizable, violation, undecided } = verdictsOf(smallCases(name, SMALL))
    expect(undecided).toBe(0)
    expect(linearizable).toBeGreaterThan(SMALL / 2)
    expect(violation).toBeGreaterThan(0)
  })

  it('the checker decides long histories with unique values correctly within the step limit', {
    timeout: BACKGROUND_TIMEOUT_MS + 1000 * LONG,
  }, () => {
    expect(verdictsOf(longCases(name, false, LONG))).toEqual({
      linearizable: Math.ceil(LONG / 2),
      violation: Math.floor(LONG / 2),
      undecided: 0,
    })
  })

  it.runIf(objects.some(({ values }) => values > 0))(
    'the checker never gives a wrong verdict on long histories with repeated values',
    { timeout: BACKGROUND_TIMEOUT_MS + 2000 * LONG },
    () => {
      const { linearizable, violation } = verdictsOf(longCases(name, true, LONG))
      expect(linearizable + violation).toBeGreaterThan(0)
    },
  )
})

it('a fifo-queue history with both crashed dequeues and empty answers is decided without a search', () => {
  let mixed = 0
  for (const each of longCases('fifo-queue', false, 120, 2)) {
    const dequeues = each.history.filter(({ input }) => input.f === 'dequeue')
    if (dequeues.every(({ output }) => output !== undefined) || dequeues.every(({ output }) => output !== null))
      continue
    mixed++
    const { outcome, problem } = judged(each, {})
    expect(problem).toBe(undefined)
    expect(outcome.steps).toBe(each.history.length)
  }
  expect(mixed).toBeGreaterThan(40)
})
