import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { requireNoViolation } from '../../../harness/suite/stopped-forms.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const TIME_UP = new DOMException('the time is up', 'TimeoutError')
const STALE = { settings: { reads: 'serializable' } }

/** Runs a cell that would last for hours, and aborts it after its first reports of progress. */
async function stopped(options, reason = TIME_UP) {
  const cell = await cellRunner({ time: '10h', rate: '50', nemesis: 'partition', ...options })
  const end = new AbortController()
  const onProgress = (text) => /\b([3-9]\d|\d{3,})(\.\d)? ?s\b/.test(text()) && end.abort(reason)
  return cell.run(1, { out: temporaryFolder(), signal: end.signal, onProgress })
}

describe('a run that the budget stops', () => {
  it.each([{}, { expect: 'invalid:nonmonotonic-send' }])(
    'fails if it has recorded a violation, with %j',
    async (asked) => {
      expect(await stopped({ ...STALE, ...asked })).toMatchObject({ verdict: 'invalid', status: 'failed' })
    },
  )

  it.each([
    ['has recorded no violation', {}],
    ['has only known anomalies', { ...STALE, known: { 'stale-read': 'a link', nonlinearizable: 'a link' } }],
    ['may yet show the expected loss', { ...STALE, expect: 'invalid:lost-write' }],
  ])('has no verdict if it %s', async (_, options) => {
    await expect(stopped(options)).rejects.toBe(TIME_UP)
  })
})

it('a run that Ctrl-C stops is not checked, so that it ends at once', async () => {
  const interruption = new Error('interrupted')
  await expect(stopped(STALE, interruption)).rejects.toBe(interruption)
})

it.each([
  [1, true],
  [2, false],
])('an attempt that the budget stops after a read of %i has a violation: %s', (value, isViolated) => {
  const plans = prepareAttempts(['leader-crash-after-commit:small'], { system: 'raft-kv' }, 1)
  const folder = temporaryFolder()
  const write = (each) => ({ f: 'write', value: each, returns: [each, each] })
  const history = historyOf([write(1), write(2), { f: 'read', returns: [value, value] }])
  writeFileSync(join(folder, 'script.json'), JSON.stringify(plans[0].spec))
  writeFileSync(join(folder, 'history.jsonl'), [...history.ops()].map((op) => `${JSON.stringify(op)}\n`).join(''))
  const check = expect(() => requireNoViolation({ plans, finished: [], begun: [folder] }, {}))
  if (isViolated) check.toThrow('the budget was spent')
  else check.not.toThrow()
})
