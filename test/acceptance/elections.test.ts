/** Tests the conditions under which the acceptance cases of elections count as met. */
import { expect, it, vi } from 'vitest'
import { CASES as COORDINATION } from './coordination.ts'
import { CASES } from './elections.ts'

const ordeal = vi.hoisted(() => vi.fn())
vi.mock('./support/ordeal.ts', () => ({ ordeal, ROOT: '.' }))
vi.mock('node:fs', () => ({ copyFileSync: () => {} }))

function runsAreValid(checker: string, stats: object): void {
  ordeal.mockReturnValue({ status: 0, record: { verdict: 'valid', results: [{ checker, stats, anomalies: [] }] } })
}

it.each([
  ['etcd', 'lease-ended-early', true],
  ['etcd', 'two-leaders', false],
  ['zookeeper', 'lease-ended-early', false],
])('when the system %s shows the violation %s, the case elections-real counts as met: %s', (system, name, met) => {
  const row = { system, runs: { unknown: 0 }, figures: { elections: 1 }, violations: [] }
  ordeal.mockReturnValue({ record: { rows: [...Array(14).fill(row), { ...row, violations: [{ name }] }] } })
  expect(CASES['elections-real']('out').met).toBe(met)
})

it('the case etcd-leases does not use the pause fault, under which etcd has a known lease bug', () => {
  runsAreValid('lease-expiry', {})
  expect(CASES['etcd-leases']('out').met).toBe(true)
  expect(ordeal.mock.lastCall?.[0]).not.toContain('pause')
})

it.each([0, 1])(
  'the case zookeeper-fenced-holder is met only if a stale write arrived (stale writes: %i)',
  (arrived) => {
    runsAreValid('leadership', { staleEffectsUnfenced: arrived, staleEffectsFenced: 0 })
    expect(COORDINATION['zookeeper-fenced-holder']('out').met).toBe(arrived > 0)
  },
)
