/**
 * Tests that a power loss alone loses no acknowledged write, and that a loss caused by disks that ignore fsync is
 * detected.
 */
import { describe, expect, it } from 'vitest'
import { play } from '../support/simulate.ts'

const base = { nodes: 3, timeMs: 15_000, rate: 50, concurrency: 6 }
const all = (...families: readonly string[]) => families.map((family) => ({ family, target: 'all' as const }))

describe('a power loss on every node', () => {
  it('loses no acknowledged write', () => {
    const { record } = play({ ...base, nemeses: all('power') })
    expect(record.verdict).toBe('valid')
    expect(record.faults.some(({ phases }) => phases.verified !== undefined)).toBe(true)
  })

  it('makes the run invalid if the disks acknowledge fsync without persisting', () => {
    const { record } = play({ ...base, nemeses: all('power', 'lying-disk') })
    expect(record.verdict).toBe('invalid')
  })
})
