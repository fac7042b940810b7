import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { Case } from '../../../harness/core/case.ts'
import type { CampaignRecord } from '../../../harness/core/results/campaign-record.ts'
import type { CaseResult } from '../../../harness/core/results/case-result.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { type Patch, patchedOrdeal, runCommand, UNPATCHED } from '../../support/patched-ordeal.ts'

/** This patch makes n2 throw when it takes its tenth snapshot, which happens with some of the seeds below. */
const TENTH_SNAPSHOT: Patch = {
  file: 'systems/raft-kv/raft/apply.ts',
  replace: [
    [
      "  mark(turn, 'log compacted')\n",
      `  mark(turn, 'log compacted')
  const number = ((snapshot as { number?: number }).number ?? 0) + 1
  if (number === 10 && turn.context.node === 'n2') throw new Error('no room for a tenth snapshot')\n`,
    ],
    ['machineToSnapshot(machine) },', 'machineToSnapshot(machine), number } as typeof snapshot,'],
  ],
}
/** Every worker thread loads the sources again, so these campaigns use only one. */
const EXPLORE = ['explore', '--workers', '1']
const SEEDS = ['--standard', '--set', 'snapshots=30', '--seeds', '4']

const caseIn = (folder: string) => JSON.parse(readFileSync(join(folder, 'case.json'), 'utf8')) as Case
const resultIn = (folder: string) => JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) as CaseResult

/** The timeout is long because a test runs several commands in sequence, each in a new process. */
const TIMEOUT_MS = 180_000

describe('a simulated node that throws during a campaign', { timeout: TIMEOUT_MS }, () => {
  it('is reported as a finding whose run can be replayed and shrunk, and the other seeds are still checked', async () => {
    const command = patchedOrdeal([TENTH_SNAPSHOT])
    const out = temporaryFolder()
    const explored = await runCommand(command, [...EXPLORE, '--json', '--out', out, ...SEEDS])
    expect(explored.exitCode).toBe(1)
    const record = JSON.parse(explored.stdout) as CampaignRecord
    expect(record.verdicts).toEqual({ valid: 2, invalid: 2, unknown: 0 })
    const [first] = record.failing
    expect(first?.anomaly).toMatchObject({ checker: 'crash', name: 'node-crashed' })
    expect(first?.anomaly?.sentence).toMatch(/^n2 threw an error .*: Error: no room for a tenth snapshot$/)

    const run = String(first?.folder)
    expect(readFileSync(join(run, 'failures.txt'), 'utf8')).toMatch(/at compact \(.*apply\.ts/)
    expect((await runCommand(command, ['replay', run])).stdout).toContain('the same run, bit for bit')
    expect((await runCommand(command, ['check', run])).exitCode).toBe(1)

    const smaller = temporaryFolder()
    expect((await runCommand(command, ['shrink', run, '--time', '10s', '--out', smaller])).exitCode).toBe(0)
    const shrunk = join(smaller, 'raft-kv-campaign-shrunk', 'latest')
    expect(resultIn(shrunk).results[0]).toMatchObject({ checker: 'crash', verdict: 'invalid' })
    expect(caseIn(shrunk).timeNs).toBeLessThan(caseIn(run).timeNs)
  })

  it('is reported as never ready if it throws at start-up', async () => {
    const command = patchedOrdeal([
      {
        file: 'systems/raft-kv/raft/step.ts',
        replace: [['  restartElectionTimer(turn)\n', "  throw new Error('no config')\n"]],
      },
    ])
    const out = temporaryFolder()
    const explored = await runCommand(command, [...EXPLORE, '--json', '--out', out, '--seeds', '2'])
    const { verdicts, failing } = JSON.parse(explored.stdout) as CampaignRecord
    expect([explored.exitCode, verdicts]).toEqual([1, { valid: 0, invalid: 2, unknown: 0 }])
    expect(failing[0]?.anomaly).toMatchObject({ checker: 'crash', name: 'never-ready' })
    const ran = await runCommand(command, ['run', '--time', '1s', '--out', out])
    expect([ran.exitCode, ran.stdout]).toEqual([1, expect.stringContaining('did not become ready')])
  })
})

describe('a campaign that cannot continue', { timeout: TIMEOUT_MS }, () => {
  it('prints its counts of verdicts after SIGINT', async () => {
    const args = ['explore', '--seeds', '1000000', '--out', temporaryFolder()]
    const { exitCode, stdout } = await runCommand(UNPATCHED, args, (stderr, kill) => {
      if (/^\d+ of 1000000 seeds/m.test(stderr)) kill('SIGINT')
    })
    expect(exitCode).toBe(130)
    expect(stdout).toMatch(/^✓ VALID {2}raft-kv · \d+ seeds? .*cut off: 1\s000\s000 were wanted/m)
    expect(stdout).toMatch(/^ {2}verdicts +valid \d+$/m)
  })

  it('prints its summary and exits with 4 when the simulated system breaks its contract', async () => {
    const command = patchedOrdeal([
      {
        file: 'systems/raft-kv/raft/apply.ts',
        replace: [["  mark(turn, 'log compacted')\n", "  turn.effects.push({ type: 'remove', file: 'none' })\n"]],
      },
    ])
    const args = [...EXPLORE, '--seeds', '50', '--out', temporaryFolder()]
    const { exitCode, stdout, stderr } = await runCommand(command, args)
    expect([exitCode, stderr]).toEqual([4, expect.stringContaining('SIM_SYSTEM_CONTRACT')])
    expect(stdout).toMatch(/cut off: 50 were wanted/)
  })

  it('still runs all seeds, with a warning, when it cannot write its output folder', async () => {
    const out = join(temporaryFolder(), 'file')
    writeFileSync(out, '')
    const args = [...EXPLORE, '--bug', 'ack-on-leader-write', '--seeds', '4', '--json', '--out', out]
    const { exitCode, stdout, stderr } = await ordealHere(args)
    const { seeds, verdicts } = JSON.parse(stdout) as CampaignRecord
    expect([exitCode, seeds, verdicts.invalid > 0]).toEqual([1, 4, true])
    expect(stderr).toMatch(/warning: the run of seed \d+ was not kept: .*ENOTDIR/)
    expect(existsSync(join(out, 'latest'))).toBe(false)
  })
})
