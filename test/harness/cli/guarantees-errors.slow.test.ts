import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

vi.mock('../../../harness/execute/guarantees/run-forms.ts', async (original) => {
  const real = await original()
  async function* runForms(forms, ...rest) {
    yield* real.runForms(forms.slice(0, 1), ...rest)
    throw new EnvironmentError('NOT_JOINED', 'n3 never joined')
  }
  return { ...real, runForms }
})

const FORMS = ['committed-write-survives:holders-crash', 'committed-write-survives:first-read']
const BUG = ['--set', 'bug=ack-on-leader-write']
const guarantees = (out, ...words) =>
  ordealHere(['guarantees', ...words, '--system', 'raft-kv', '--seed', '1', '--out', out])

it.each([
  [[], 3],
  [BUG, 1],
  [[...BUG, '--expect', 'invalid'], 3],
])('an error in a later form keeps the earlier results, and with %j the exit code is %i', async (flags, exitCode) => {
  const out = temporaryFolder()
  expect(await guarantees(out, ...FORMS, ...flags)).toMatchObject({
    exitCode,
    stdout: expect.stringContaining('guarantees.html'),
    stderr: expect.stringContaining('n3 never joined'),
  })
  expect(readFileSync(join(out, 'guarantees.xml'), 'utf8')).toMatch(/<error [^>]*interrupted by an error/)
})

it('refuses --accept only if none of the forms looks for a stall', async () => {
  const accepting = (...forms) =>
    guarantees(temporaryFolder(), ...forms, 'old-term-entry-overwritten', '--accept', 'majority-stalled')
  expect(await accepting()).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('looks for a stall') })
  expect((await accepting(FORMS[0])).stderr).toContain('n3 never joined')
})
