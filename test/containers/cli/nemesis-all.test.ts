/** The same command on every system: all families of faults that fit take turns, and nothing is found. */
import { expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

/** In so short a run some have no time to be measured. */
const IN_FORCE_LEAST = 8

describeWithEngine('ordeal run --nemesis all', () => {
  it.each([
    ['etcd', 'register'],
    ['rabbitmq', 'queue'],
    ['kafka', 'log'],
  ])('makes %s with the workload %s bear many kinds of faults', async (system, workload) => {
    const words = ['--system', system, '--workload', workload, '--nemesis', 'all', '--time', '45s', '--seed', '1']
    const { exitCode, stdout, stderr } = await ordeal(['run', ...words, '--out', temporaryFolder(), '--json'])
    expect([0, 5], stderr).toContain(exitCode)
    const { results, faults } = JSON.parse(stdout) as RunRecord
    expect(results.flatMap(({ anomalies }) => anomalies)).toEqual([])
    const inForce = new Set(faults.filter(({ phases }) => phases.verified !== undefined).map(({ type }) => type))
    expect(inForce.size).toBeGreaterThanOrEqual(IN_FORCE_LEAST)
  })
})
