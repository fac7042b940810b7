import { join } from 'node:path'
import { expect, it } from 'vitest'
import { run } from '../../../harness/run-from-code.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('a service that does not wait for its results to be stored', () => {
  it.each([
    ['kafka', '{brokers}', { steps: [{ mistake: 'early-commit' }], shortened: ['session.timeout.ms'] }],
    ['rabbitmq', '{url}', { steps: [{ mistake: 'no-confirms' }], shortened: [] }],
  ])('loses inputs on %s', { timeout: 240_000 }, async (system, address, app) => {
    const { record } = await run({
      system,
      nodes: 1,
      app: `'${process.execPath}' '${join(import.meta.dirname, 'billing.mjs')}' ${address}`,
      from: 'orders',
      to: 'invoices',
      nemesis: 'service-steps:kill-before-output',
      stallTime: '2s',
      settings: { quiet: '3s' },
      out: temporaryFolder(),
    })
    expect(record).toMatchObject({ verdict: 'invalid', reasons: [], app })
  })
})
