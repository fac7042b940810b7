/** Runs --nemesis all on several systems. All applicable fault families take turns, and no anomaly may be found. */
import { expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

/**
 * At least this many fault types must be measured to be in force. In such a short run, there is no time to measure some
 * of them.
 */
const IN_FORCE_LEAST = 8

describeWithEngine('ordeal run --nemesis all', () => {
  it.each([
    ['etcd', 'register'],
    ['rabbitmq', 'queue'],
    ['kafka', 'log'],
  ])('injects many kinds of faults into %s under the workload %s and finds no anomaly', async (system, workload) => {
    const args = ['--system', system, '--workload', workload, '--nemesis', 'all', '--time', '45s', '--seed', '1']
    const { exitCode, stdout, stderr } = await ordeal(['run', ...args, '--out', temporaryFolder(), '--json'])
    expect([0, 5], stderr).toContain(exitCode)
    const { results, faults } = JSON.parse(stdout) as RunRecord
    expect(results.flatMap(({ anomalies }) => anomalies)).toEqual([])
    const inForce = new Set(faults.filter(({ phases }) => phases.verified !== undefined).map(({ type }) => type))
    expect(inForce.size).toBeGreaterThanOrEqual(IN_FORCE_LEAST)
  })
})
