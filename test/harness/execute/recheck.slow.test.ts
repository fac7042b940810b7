import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { scenario } from '../../../harness/vitest.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/** A partitioned node answers serializable reads with old values, so this run is invalid with seed 1. */
const STALE_READS = { system: 'raft-kv', settings: { reads: 'serializable' }, nemesis: 'partition', time: '3s' }

function expectRecheckIn(out) {
  const files = globSync('**/record.json', { cwd: out }).filter((file) => !file.includes('latest'))
  expect(files).toHaveLength(1)
  const record = JSON.parse(readFileSync(join(out, files[0]), 'utf8'))
  expect(record.verdict).toBe('invalid')
  expect(record.confirmation?.twin).toContainEqual(
    expect.objectContaining({ checker: 'linearizability', opinion: 'agrees' }),
  )
  const page = readFileSync(join(out, files[0], '..', 'report.html'), 'utf8')
  expect(page).toContain('an independent checker confirms the violation')
}

describe('the record and the report of an invalid run include a recheck', () => {
  it.each([
    [
      'a scenario',
      {
        system: 'raft-kv',
        scenario: 'minority-write-rolled-back:client-deadline',
        settings: { bug: 'ack-on-leader-write' },
        seeds: [1],
      },
    ],
    ['a run', { ...STALE_READS, seeds: [1] }],
    ['a case of a campaign', { campaign: true, settings: { bug: 'ack-on-leader-write' }, seeds: [0] }],
  ])('when a suite cell is %s', async (_, cell) => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'suite.json'), JSON.stringify(cell))
    const args = ['suite', join(folder, 'suite.json'), '--out', join(folder, 'out')]
    expect((await ordealHere(args, { GITHUB_STEP_SUMMARY: '', GITHUB_ACTIONS: '' })).exitCode).toBe(1)
    expectRecheckIn(join(folder, 'out'))
  })

  it('when it is run through cellRunner(), as `ordeal bisect` and scenarios() do', async () => {
    const out = temporaryFolder()
    await (await cellRunner(STALE_READS)).run(1, { out })
    expectRecheckIn(out)
  })

  describe('when a vitest scenario runs it', () => {
    const out = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
    afterAll(() => {
      try {
        expectRecheckIn(out)
      } finally {
        rmSync(out, { recursive: true })
      }
    })
    scenario('and expects the stale read', { ...STALE_READS, expect: 'invalid', out })
  })
})
