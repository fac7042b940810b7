import { expect, it } from 'vitest'
import { logChecker } from '../../../checkers/log/log.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'

it('lets a new process poll on from the middle of a log only if its client was kept alive', () => {
  const history = historyOf([
    { f: 'send', value: 1, returns: [0, 1] },
    { f: 'poll', value: 'next', returns: { from: 0, next: 1, records: [[0, 1]] } },
    { f: 'send', value: 2, type: 'info' },
    { f: 'poll', value: 'next', returns: { from: 1, next: 1, records: [] }, process: 1 },
  ])
  const verdicts = [{ keepsClients: true }, {}].map((facts) => logChecker.check(history, facts, DEFAULT_BUDGET).verdict)
  expect(verdicts).toEqual(['valid', 'invalid'])
})
