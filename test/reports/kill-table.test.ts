import { describe, expect, it } from 'vitest'
import { killTableText } from '../../reports/text/kill-table.ts'

const kill = (seed, checker, healthy = 'valid') => ({
  seed,
  verdict: 'invalid',
  caughtBy: { checker, anomaly: 'any' },
  healthy,
})
const SCRIPT = { fired: ['durability'], missed: [], wronglyFired: [], firedHealthy: [] }

describe('the table of `ordeal bugs`', () => {
  it('has one line for each defect, and counts those that the history alone shows', () => {
    const text = killTableText([
      { bug: 'seen', script: SCRIPT, seed: kill(3, 'durability'), clients: kill(41, 'linearizability') },
      { bug: 'hidden', seed: kill(707, 'log-matching'), searched: 708, searchedForClients: 708 },
    ])
    expect(text.split('\n')).toEqual([
      '   bug     script  seed  found by      from the history alone',
      '✓  seen    ✓          3  durability    seed 41, linearizability',
      '✓  hidden  -        707  log-matching  not in 708 seeds',
      '',
      '2 of 2 bugs found, by cases that pass without the bug',
      "1 of 2 bugs found from the clients' history alone, without monitors or logs",
      '',
    ])
  })

  it('marks the seeds of standard cases, and says how to repeat them', () => {
    const text = killTableText([{ bug: 'old', standard: true, seed: kill(3, 'durability'), clients: kill(41, 'set') }])
    expect(text).toMatch(/ \*3 +durability +seed \*41, set\n\n\* .*`ordeal explore --standard --bug NAME`/)
  })

  it.each([
    [{ searched: 20 }, 'not found in seeds 0 to 19'],
    [{}, 'no seed is known'],
    [
      { seed: kill(3, 'durability', 'invalid'), clients: kill(3, 'linearizability', 'invalid') },
      'seed 3 is invalid with the bug, and invalid without it',
    ],
    [
      { seed: kill(3, 'durability'), script: { ...SCRIPT, missed: ['raft-log'] } },
      'did not fire in its script: raft-log',
    ],
  ])('says why a defect does not count as found: %#', (row, problem) => {
    const text = killTableText([{ bug: 'some', ...row }])
    expect(text).toContain(`\n✗ some: ${problem}\n0 of 1 bug found, by`)
    expect(text).toContain('0 of 1 bug found from')
  })
})
