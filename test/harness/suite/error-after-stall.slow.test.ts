import { expect, it, vi } from 'vitest'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { mayRetry } from '../../../harness/execute/recorded-before-error.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const first = vi.hoisted(() => ({ changes: {} }))

vi.mock('../../../harness/execute/guarantees/run-forms.ts', async (original) => {
  const real = await original()
  async function* runForms(forms, ...rest) {
    const [form] = await Array.fromAsync(real.runForms(forms.slice(0, 1), ...rest))
    Object.assign(form.attempts.shown.record, first.changes)
    yield form
    throw new EnvironmentError('NODE_NOT_STARTED', 'n3 did not start')
  }
  return { ...real, runForms }
})

it.each([
  ['held', true, {}],
  ['did not reach its situation', true, { verdict: 'unknown' }],
  ['may have stalled', false, { verdict: 'unknown', stall: { status: 'doubted', sentence: 'no write succeeded' } }],
])('after a form that %s, an error in the next form allows a retry: %s', async (_, isRetried, changes) => {
  first.changes = changes
  const runner = await cellRunner({ system: 'raft-kv', scenario: 'committed-write-survives' })
  const error = await runner.run(1, { out: temporaryFolder() }).catch((thrown) => thrown)
  expect(error.message).toContain('n3 did not start')
  expect(mayRetry(error)).toBe(isRetried)
})
