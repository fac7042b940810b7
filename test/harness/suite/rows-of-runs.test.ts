/** A suite says of a run only what is true of it, and only what its own report would say. */
import assert from 'node:assert/strict'
import { expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { suiteJunit } from '../../../reports/suite/junit.ts'
import { sentenceLists, totalsOfRuns } from '../../../reports/suite/rows.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

async function runOf(cell) {
  const [{ options }] = expandSuite(cell).cells
  return (await cellRunner(options)).run(1, { out: temporaryFolder(), keeps: () => false })
}

it('the witness of a failed assertion does not claim that its operations are missing', async () => {
  const nemesis = plan(function* (t) {
    yield* t.kill('leader', { for: '100ms' })
    assert.fail('it was too slow')
  })
  const { failure } = await runOf({ system: 'raft-kv', rate: 10, nemesis })
  expect(failure.witness).toMatch(/^the assertion in .* it was too slow$/)
})

it('an election has no totals, since it can lose no write', async () => {
  const run = await runOf({ system: 'bully', time: '2s', nemesis: 'none' })
  expect(run.figures.operations).toBeGreaterThan(0)
  expect(totalsOfRuns([run])).toBe('')
})

it('the reports say once for each cell that a limit on outages was not tested', async () => {
  const nemesis = plan([{ at: '1s', kill: 'majority', for: '2s' }])
  const run = { ...(await runOf({ system: 'raft-kv', rate: 10, maxOutage: '5s', nemesis })), seconds: 1 }
  const cell = { name: 'mine', line: 1, notRun: [], runs: [1, 2].map((seed) => ({ ...run, seed })) }
  const result = { name: 'suite', file: 'suite.yaml', cells: [cell], problems: [], notes: [] }
  const { lines } = sentenceLists(result, 9).find(({ title }) => title === 'Not checked')
  expect(lines.filter((line) => line.includes('limit'))).toEqual([
    expect.stringMatching(/^mine: With seed 1, the limit of 5s was not tested for 2\.0 s .* 1 other run\.$/),
  ])
  expect(suiteJunit(result)).toContain('Not checked: With seed 2, the limit of 5s was not tested')
})
