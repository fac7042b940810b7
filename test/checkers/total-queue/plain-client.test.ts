import { expect, it } from 'vitest'
import { totalQueue } from '../../../checkers/total-queue/total-queue.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'

it.each([
  [[1, 2, 1, null], 'valid', []],
  [[1, null], 'invalid', ['lost']],
  [[1, 2, 3, null], 'invalid', ['unexpected']],
  [[1, 'info', null], 'unknown', []],
  [['info', null], 'invalid', ['lost']],
  [[null, 1], 'unknown', []],
  [[1, null, 'fail'], 'unknown', []],
])('after 1 and 2 were enqueued, the dequeues %j are %s', (answers, verdict, names) => {
  const history = historyOf([
    ...[1, 2].map((value) => ({ f: 'enqueue', value })),
    ...answers.map((each, process) => ({
      f: 'dequeue',
      process,
      [typeof each === 'string' ? 'type' : 'returns']: each,
    })),
  ])
  const result = totalQueue.check(history, {}, DEFAULT_BUDGET)
  expect([result.verdict, [...new Set(result.anomalies.map(({ name }) => name))]]).toEqual([verdict, names])
  expect(totalQueue.twin(history).map(({ name }) => name)).toEqual(names)
})
