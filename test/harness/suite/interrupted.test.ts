import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { interruptedIn } from '../../../harness/suite/interrupted.ts'
import { appendToJournal, beginJournal } from '../../../harness/suite/journal.ts'
import { EXPLORATION_ERRORS_MAX, Scheduler } from '../../../harness/suite/scheduler.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const shard = { index: 1, total: 1 }
const PASSED = { cell: 0, seed: 1, verdict: 'valid', status: 'passed', seconds: 1 }

function folderWith(...entries) {
  const out = temporaryFolder()
  const plan = { name: 'a', file: 'a.yaml', identity: {}, cells: [{ name: 'a', line: 1 }] }
  const directory = beginJournal(out, { id: 'shard-1-of-1-a', plan, shard })
  for (const entry of entries) appendToJournal(directory, entry)
  return { out, directory }
}

it('an interrupted suite is continued for an error that may hide a violation, but not for passes alone', () => {
  const death = { cell: 0, seed: 2, error: 'n1 died', mayHideViolation: true }
  expect(interruptedIn(folderWith(PASSED).out)).toBeUndefined()
  expect(interruptedIn(folderWith(PASSED, death).out).attempts).toEqual([death])
})

it('a journal that cannot be read is named, and not continued', () => {
  const { out, directory } = folderWith()
  appendFileSync(join(directory, 'journal.jsonl'), 'half a line\n{"finished":true}\n')
  const onMessage = vi.fn()
  expect(interruptedIn(out, { onMessage })).toBeUndefined()
  expect(onMessage).toHaveBeenCalledWith(expect.stringMatching(/cannot be continued: .*journal.jsonl:2/))
})

it('a continued exploration gives up only after as many errors as make its result incomplete', () => {
  const guide = { nextFollowUp() {}, rate: () => 'good' }
  const scheduler = new Scheduler([{ leastMs: 0, exploration: { guide } }], {
    shard,
    budgetMs: 1e9,
    retries: 2,
    firstSeed: 1,
  })
  scheduler.skip([PASSED])
  let errors = 0
  for (let turn = scheduler.next(0); turn !== undefined; turn = scheduler.next(turn.startMs)) {
    scheduler.finish(turn, 'environment error', turn.startMs)
    errors += 1
  }
  expect(errors).toBe(EXPLORATION_ERRORS_MAX)
})
