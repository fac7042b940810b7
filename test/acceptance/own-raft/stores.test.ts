/** Tests which tries count as catching a planted mistake. */
import { expect, it } from 'vitest'
import { showsDamage, summaryOf } from './stores.ts'

function tryWith(verdict, anomalies, facts = []) {
  const results = [{ anomalies: anomalies.map((name) => ({ name })) }]
  return summaryOf({ plan: { scenario: 'scenario', form: 'form' }, verdict, facts, results })
}

it.each(['majority-stalled', 'no-write-served'])('the stall %s catches a mistake only beside a lost write', (stall) => {
  expect(showsDamage(tryWith('invalid', [stall]))).toBe(false)
  expect(showsDamage(tryWith('invalid', [stall, 'lost-write']))).toBe(true)
})

it('a refuted guarantee catches a mistake, but only if the verdict is invalid', () => {
  const facts = [{ name: 'write-survives-leader', kind: 'held', status: 'refuted' }]
  expect(showsDamage(tryWith('invalid', [], facts))).toBe(true)
  expect(showsDamage(tryWith('unknown', [], facts))).toBe(false)
})
