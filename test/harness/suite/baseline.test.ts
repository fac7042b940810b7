import { describe, expect, it } from 'vitest'
import { withComparison, withOldFailuresPassed } from '../../../harness/suite/baseline.ts'
import { parseBaseline } from '../../../harness/suite/baseline-file.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { combine } from '../../../harness/suite/combine.ts'
import { failureRows, failureTitle } from '../../../reports/suite/rows.ts'

/** Returns the gated result of a suite in which every cell fails like `run`. */
async function gate(include, before?, run = {}) {
  const cells = []
  for (const { name, options } of expandSuite({ include }).cells)
    cells.push({ name, line: 1, seeds: [1], identity: (await cellRunner(options)).identity })
  const failure = { kind: 'lost-write', cause: '', witness: '', repeat: '' }
  const failed = { seed: 1, verdict: 'invalid', status: 'failed', found: ['lost-write'], failure, ...run }
  const attempts = cells.map((_, cell) => ({ ...failed, cell }))
  const journal = { id: 'a', plan: { cells, identity: {} }, shard: { index: 1, total: 1 }, attempts, isFinished: true }
  if (before === undefined) return combine([journal])
  const baseline = parseBaseline(before)
  return withComparison(combine([withOldFailuresPassed(journal, baseline)]), baseline, journal.plan)
}

const [A, B, C] = [{ name: 'a' }, { name: 'b' }, { name: 'c' }]
const SCRIPT = { system: 'raft-kv', scenario: 'leader-crash-after-commit:small' }

it.each([
  [[A], [B], 'a'],
  [[A], [{ time: '1h', rate: 500 }], 'a'],
  [[A], [{ system: 'raft-kv', nodes: 3, settings: { reads: 'linearizable' } }], 'a'],
  [[{ ...A, ...SCRIPT }], [{ ...SCRIPT, nodes: 3 }], 'a'],
  [[{ ...A, campaign: true }], [{ campaign: true }], 'a'],
  [[A, { ...B, rate: 7 }], [{ rate: 7 }, C], 'b a'],
  [[A], [{ nodes: 5 }], '-'],
  [[A], [{ nemesis: 'pause' }], '-'],
  [[A], [{ settings: { reads: 'serializable' } }], '-'],
  [[{ ...A, system: 'kafka', client: 'cat' }], [{ system: 'kafka', client: 'cat' }], 'a'],
  [[{ ...A, system: 'kafka', client: 'cat' }], [{ system: 'kafka', client: 'tee' }], '-'],
  [[A], [B, A], '- a'],
  [[A], [B, C], '- -'],
  [[A, B], [C], '-'],
])('with the baseline %j, the cells %j are excused by "%s"', async (before, now, names) => {
  const { cells } = await gate(now, await gate(before))
  expect(cells.map(({ status, runs }) => (status === 'passed' ? runs[0].excusedBy : '-')).join(' ')).toBe(names)
})

it('a row of several seeds says that its totals are a sum, and whose cause it shows', async () => {
  const totals = { noun: 'write', verb: 'acknowledged', acknowledged: { count: 5, isExact: true } }
  const result = await gate([A], undefined, { figures: { totals } })
  const [cell] = result.cells
  const [row] = failureRows({ ...result, cells: [{ ...cell, runs: [...cell.runs, { ...cell.runs[0], seed: 2 }] }] })
  expect([row.rows[0].text, row.cause]).toEqual([expect.stringMatching(/^In 2 runs together: 10 writes/), 'Seed 1: '])
  expect(failureRows(result)).toMatchObject([
    { rows: [{ label: 'totals', text: expect.stringMatching(/^5 writes/) }], cause: '' },
  ])
})

it('the title of a failure calls only its new anomalies new', async () => {
  const result = await gate([A], await gate([A]), { found: ['lost-write', 'stale-read'] })
  expect(failureRows(result).map(failureTitle)).toEqual(['a, seed 1: lost-write (known), with stale-read (new)'])
})

it.each([
  ['nonlinearizable', 'same', 'passed'],
  ['nonlinearizable', 'other', 'failed'],
  ['lost-write', 'same', 'failed'],
  ['long-outage', 'same', 'failed'],
])(
  'after a stale read in release 0.4, a run that adds %s in the %s history has %s',
  async (kind, fingerprint, status) => {
    const runs = [{ failure: { kind: 'stale-read' }, fingerprint: 'same' }]
    const before = { format: 1, cells: [{ ...A, status: 'failed', runs }] }
    expect(await gate([A], before, { found: ['stale-read', kind], fingerprint })).toMatchObject({ status })
  },
)

describe('an outage', () => {
  const real = (longOutageMs) => ({ found: ['long-outage'], figures: { longOutageMs } })
  const simulated = (ms) => ({ ...real(ms), fingerprint: 'f' })
  const released = { found: ['long-outage'], figures: { outage: { leastNs: 1e9, length: '1.0 to 4.0 s', cause: '' } } }
  const unknown = { status: 'unknown', found: ['unknown'] }

  it.each([
    ['cannot creep up', [1000, 1500, 1501, 1501, 1000].map(simulated), 'passed failed failed passed'],
    ['may vary by a second on real servers', [1000, 2000, 2001].map(real), 'passed failed'],
    ['is compared with one of release 0.4', [released, real(6000), real(6001)], 'passed failed'],
    [
      'keeps its first length past an unknown run',
      [real(1000), unknown, real(9000), real(9000)],
      'unknown failed failed',
    ],
  ])('%s in a chain of baselines', async (_, runs, statuses) => {
    const results = []
    for (const [i, run] of runs.entries()) results.push(await gate([{ name: `cell ${i}` }], results.at(-1), run))
    expect(results.slice(1).map(({ status }) => status)).toEqual(statuses.split(' '))
  })
})
