/**
 * Compares each decider (a fast algorithm for one data type) with the general search on random histories that meet its
 * preconditions, with crashed operations and falsified answers. Every legal order is replayed, and every shortest
 * illegal prefix is compared. The same comparison must also catch an error planted in each rule of a decider.
 */
import { checkOperations } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { BACKGROUND_TIMEOUT_MS } from '../../support/background-tests.ts'
import { DECIDERS, type DeciderUnderTest, deciderDisagreement } from '../support/decider-battery.ts'
import { DECIDER_PLANTS } from '../support/decider-plants.ts'
import { HELD_VALUE_PLANTS } from '../support/held-value-plants.ts'
import { LAYER_PLANTS } from '../support/layer-plants.ts'
import { withPlanted } from '../support/planted.ts'
import { TAKER_PLANTS } from '../support/taker-plants.ts'

/** The number of random histories for each decider. `npm run test:nightly` sets it to a million. */
const HISTORIES = Number(process.env['DECIDER_HISTORIES'] ?? 10_000)

describe.each(DECIDERS)('the fast decider for $name', (decider: DeciderUnderTest) => {
  it('agrees with the general search on random histories', { timeout: BACKGROUND_TIMEOUT_MS + HISTORIES * 20 }, () => {
    const tally = { linearizable: 0, violation: 0, declined: 0, crashed: 0, unsearched: 0 }
    expect(deciderDisagreement(decider, decider.decide, HISTORIES, tally)).toBe(undefined)
    if (decider.isPartial === undefined) {
      expect(tally.linearizable).toBeGreaterThan(HISTORIES / 5)
      expect(tally.declined).toBeLessThan(HISTORIES / 5)
    }
    expect(tally.violation).toBeGreaterThan(HISTORIES / 15)
    expect(tally.crashed).toBeGreaterThan(HISTORIES / 10)
    expect(tally.unsearched).toBeLessThan(HISTORIES / 20)
  })
})

it.each([...DECIDER_PLANTS, ...HELD_VALUE_PLANTS, ...LAYER_PLANTS, ...TAKER_PLANTS])(
  'the random comparison catches an error planted in the decider for $decider: $name',
  async (plant) => {
    const decider = DECIDERS.find(({ name }) => name === plant.decider) as DeciderUnderTest
    const found = await withPlanted(
      plant,
      (copy) => {
        const planted = decider.pick(copy)
        try {
          return deciderDisagreement(decider, planted, 6000)
        } catch (error) {
          return `threw ${String(error)}`
        }
      },
      decider.module,
    )
    expect(found).not.toBe(undefined)
  },
)

describe('checkOperations', () => {
  it.each(DECIDERS)('blames the same operation with the decider for $name as with the general search', (decider) => {
    for (const history of decider.histories(200)) {
      const model = { ...decider.model, decide: decider.decide }
      const decided = checkOperations(model, history)
      const searched = checkOperations(model, history, { decide: false })
      expect(decided.type).toBe(searched.type)
      if (decided.type === 'violation' && searched.type === 'violation') expect(decided.failed).toBe(searched.failed)
    }
  })
})
