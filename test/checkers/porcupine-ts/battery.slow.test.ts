/**
 * Compares the optimized search with a plain reference search on random histories of many objects, some with many
 * concurrent operations.
 */
import * as porcupine from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { BACKGROUND_TIMEOUT_MS } from '../../support/background-tests.ts'
import { type Checker, disagreement, failing, OBJECTS } from '../support/search-battery.ts'

/** The number of histories for each object. `npm run test:nightly` sets a higher one. */
const HISTORIES = Number(process.env['SEARCH_HISTORIES'] ?? 1200)

describe.each(OBJECTS)('for the model $model.name', (object) => {
  it('the optimized search agrees with a plain reference search on random histories', {
    timeout: BACKGROUND_TIMEOUT_MS + 200 * HISTORIES,
  }, () => {
    const tally = { linearizable: 0, violation: 0, undecided: 0, crashed: 0, wide: 0, widest: 0 }
    expect(disagreement(porcupine as unknown as Checker, object, 8, HISTORIES, tally)).toBe(undefined)
    expect(tally.linearizable).toBeGreaterThan(HISTORIES / 4)
    expect(tally.violation).toBeGreaterThan(HISTORIES / 20)
    expect(tally.crashed).toBeGreaterThan(HISTORIES / 4)
    expect(tally.wide).toBeGreaterThan(HISTORIES / 40)
    expect(tally.widest).toBeGreaterThan(40)
    expect(tally.undecided).toBeLessThan(HISTORIES / 10)
  })
})

it('the search stays within the number of steps that its pruning rules should need', () => {
  expect(failing(porcupine as unknown as Checker, 1)).toBe(undefined)
})
