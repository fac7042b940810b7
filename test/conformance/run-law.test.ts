/** Checks the law of run-law.ts for the simulated systems. test/containers/conformance/run-law.test.ts checks the real ones. */
import { describe, expect, it } from 'vitest'
import { SYSTEMS } from '../../systems/index.ts'
import { txnKv } from '../../systems/txn-kv/system.ts'
import { expectValidRun } from './run-law.ts'

describe('a short run of a simulated system’s own workload under kills and partitions', () => {
  it.each(SYSTEMS.filter(({ runtime }) => runtime === 'sim'))('is valid for $name', (system) => expectValidRun(system))

  it('fails the law if the system has a deliberate defect', async () => {
    await expect(expectValidRun(txnKv, { bug: 'write-skew' })).rejects.toMatchObject({
      actual: { verdict: 'invalid' },
    })
  })
})
