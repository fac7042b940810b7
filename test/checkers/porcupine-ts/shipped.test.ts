/**
 * Every shipped model on random histories with crashed operations, refusals and empty answers: small ones against plain
 * enumeration, long ones that are legal or illegal by construction. test/acceptance/porcupine/measure-shipped.ts does it at length.
 */
import { SHIPPED_MODELS } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { type Case, judged, longCases, smallCases } from '../support/shipped-battery.ts'
import { SHIPPED } from '../support/shipped-objects.ts'

/** Of each model; `npm run test:nightly` asks for more. */
const SMALL = Number(process.env['SHIPPED_HISTORIES'] ?? 200)
const LONG = SMALL / 20

/** A few tenths of a second. Where values are used once, no more than these may be needed. */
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

it('has an object for every model', () => {
  const names = SHIPPED.map(({ name }) => name.replace(/:\d+$/, ':N'))
  expect(new Set(names)).toEqual(new Set(SHIPPED_MODELS.map(({ name }) => name)))
})

describe.each(SHIPPED)('$name', ({ name, objects }) => {
  it('agrees with enumeration', { timeout: 30_000 + 100 * SMALL }, () => {
    const { linearizable, violation, undecided } = verdictsOf(smallCases(name, SMALL))
    expect(undecided).toBe(0)
    expect(linearizable).toBeGreaterThan(SMALL / 2)
    expect(violation).toBeGreaterThan(0)
  })

  it('decides long histories', { timeout: 30_000 + 1000 * LONG }, () => {
    expect(verdictsOf(longCases(name, false, LONG))).toEqual({
      linearizable: Math.ceil(LONG / 2),
      violation: Math.floor(LONG / 2),
      undecided: 0,
    })
  })

  it.runIf(objects.some(({ values }) => values > 0))(
    'is never wrong where values are repeated',
    { timeout: 30_000 + 2000 * LONG },
    () => {
      const { linearizable, violation } = verdictsOf(longCases(name, true, LONG))
      expect(linearizable + violation).toBeGreaterThan(0)
    },
  )
})

it('a fifo-queue needs no search for dequeues of unknown outcome beside empty answers', () => {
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
