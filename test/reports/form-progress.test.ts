import { expect, it } from 'vitest'
import { STALL_NAMES } from '../../harness/core/results/script-record.ts'
import { prepareAttempts } from '../../harness/execute/guarantees/prepare-attempts.ts'
import { runForms } from '../../harness/execute/guarantees/run-forms.ts'
import { formProgress, formsCount } from '../../reports/text/form-progress.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'

async function progressOf(set, change = (attempts) => attempts, form = 'holders-crash') {
  const forms = prepareAttempts([`committed-write-survives:${form}`], { system: 'raft-kv', set, seed: '1' }, 1)
  const [{ attempts }] = await Array.fromAsync(runForms(forms, { repeat: 1, out: temporaryFolder() }, {}))
  return { text: formProgress(change(attempts), 2, 21), folder: attempts.shown.folder, attempts }
}

it('a form that has failed prints its finding and its page at once', async () => {
  const { text, folder } = await progressOf(['bug=ack-on-leader-write'])
  expect(text).toMatch(/^2\/21 {2}committed-write-survives:holders-crash: .*\n +An acknowledged write was lost/)
  expect(text).not.toMatch(/cause/i)
  expect(text.endsWith(` ${folder}/report.html`)).toBe(true)
})

it.each(STALL_NAMES)('a stale read beside %s says both, and violates no guarantee', async (name) => {
  const violations = ['stale-read', name]
  const stall = { status: 'found', sign: 'lagging', sentence: 'n1 never caught up' }
  const stalled = {
    checker: 'progress',
    verdict: 'invalid',
    anomalies: [{ name, ...stall, ops: [] }],
  }
  const withStall = ({ shown: { record, folder }, results, ...rest }) => ({
    ...rest,
    results: results.map((result) => ({ ...result, violations })),
    shown: { folder, record: { ...record, stall, violations, results: [...record.results, stalled] } },
  })
  const { text } = await progressOf(['bug=leader-local-read'], withStall, 'deposed-leader-reads')
  expect(text.replaceAll(/\s+/g, ' ')).toMatch(
    /: stale read A client read an old value: .* The cluster .*: n1 never caught up\./,
  )
})

it('a form that has held prints one line', async () => {
  expect((await progressOf([])).text).toBe('2/21  committed-write-survives:holders-crash: guarantee held')
})

it('an untested form does not say that it missed its situation', async () => {
  const { attempts } = await progressOf([])
  expect(formProgress(attempts, 2, 21, true)).toBe('2/21  committed-write-survives:holders-crash: no verdict')
})

it('the closing count gives no verdict to a form that did not run', async () => {
  const [held, failed] = [await progressOf([]), await progressOf(['bug=ack-on-leader-write'])]
  expect(formsCount([held.attempts, held.attempts, failed.attempts], 7)).toBe(
    'Of 7 forms, 2 held, 1 failed and 4 gave no verdict.',
  )
})
