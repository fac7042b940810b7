import { expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('transactions of etcd', () => {
  // Both workloads are tested because `append` uses the conditions (`compare`) of etcd's transactions, and
  // `rw-register` does not.
  it.each(['append', 'rw-register'])(
    'are strictly serializable under the workload %s, and agree with the Raft log',
    async (workload) => {
      const args = `run --system etcd --nodes 1 --workload ${workload} --nemesis none --time 2s --seed 1 --json`
      const { exitCode, stdout, stderr } = await ordeal([...args.split(' '), '--out', temporaryFolder()])
      expect(exitCode, stderr).toBe(0)
      const { results } = JSON.parse(stdout) as RunRecord
      expect(Object.fromEntries(results.map((result) => [result.checker, result]))).toMatchObject({
        isolation: { verdict: 'valid', stats: { level: 'strict-serializable' } },
        'raft-log': { verdict: 'valid' },
      })
    },
  )
})
