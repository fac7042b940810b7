import { join } from 'node:path'
import { expect, it } from 'vitest'
import { doubtsOf } from '../../../harness/core/doubts/doubt.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { underApp } from '../../support/toy-broker/entries.ts'
import { toyService } from '../../support/toy-broker/system.ts'

it('does not pass a service that dies once after each kill, before it consumes', { timeout: 120_000 }, async () => {
  const out = temporaryFolder()
  const mark = `'${join(out, 'running')}{instance}'`
  const app = `if [ -e ${mark} ]; then rm ${mark}; exit 70; fi; : > ${mark}; ${toyService('correct')}`
  const record = await underApp('correct', { steps: 'kill-before-output', out, app })
  expect(record.verdict).toBe('unknown')
  expect(doubtsOf(record)).toContainEqual(
    expect.objectContaining({ code: 'unexpected-exit', sentence: expect.stringContaining('exit code 70') }),
  )
})
