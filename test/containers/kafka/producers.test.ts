import { join } from 'node:path'
import { expect, it } from 'vitest'
import { run } from '../../../harness/run-from-code.ts'
import { clientRows } from '../../../reports/client-rows.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('several producers on one Kafka', () => {
  it('get their own results: a correct one, one that acknowledges a lost record late, and a stuck one', async () => {
    const program = `${process.execPath} ${join(import.meta.dirname, 'producer.mjs')}`
    const { record } = await run({
      system: 'kafka',
      nodes: 1,
      producer: ['none', 'late-loss', 'stuck'].map((bug) => `${program} ${bug}`),
      nemesis: 'none',
      time: '5s',
      rate: 60,
      clientRecovery: '3s',
      seed: 1,
      out: temporaryFolder(),
    })
    expect(clientRows(record).map(({ text }) => text)).toEqual([
      expect.stringMatching(/: valid; .* 0 lost/),
      expect.stringMatching(/: invalid; .* late\), 1 lost/),
      expect.stringMatching(/: invalid, stuck; .* 0 lost/),
      expect.stringContaining('0 crashes, 0 replacements'),
    ])
  }, 180_000)
})
