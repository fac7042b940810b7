import { expect, it } from 'vitest'
import { prepareAttempts } from '../../harness/execute/directed/prepare-attempts.ts'
import { runForms } from '../../harness/execute/directed/run-forms.ts'
import { formProgress } from '../../reports/text/form-progress.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'

async function progressOf(set) {
  const forms = prepareAttempts(['committed-write-survives:holders-crash'], { system: 'raft-kv', set, seed: '1' }, 1)
  const [{ attempts }] = await Array.fromAsync(runForms(forms, { repeat: 1, out: temporaryFolder() }, {}))
  return { text: formProgress(attempts, 2, 21), folder: attempts.shown.folder }
}

it('a form that has failed prints its finding, its cause and its page at once', async () => {
  const { text, folder } = await progressOf(['bug=ack-on-leader-write'])
  expect(text).toMatch(/^2\/21 {2}committed-write-survives:holders-crash: .*\n +An acknowledged write was lost/)
  expect(text).toMatch(/Likely cause \([a-z-]+\): /)
  expect(text.endsWith(` ${folder}/report.html`)).toBe(true)
})

it('a form that has held prints one line', async () => {
  expect((await progressOf([])).text).toBe('2/21  committed-write-survives:holders-crash: guarantee held')
})
