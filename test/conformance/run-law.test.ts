/**
 * Checks that a short run of each simulated system under kills and partitions is valid.
 * test/containers/conformance/run-law.test.ts does the same for the real systems.
 */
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
