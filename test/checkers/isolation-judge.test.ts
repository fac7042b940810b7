import { checkAllLevels, checkIsolation, type Operation } from 'isolation-ts'
import { beforeEach, expect, it, vi } from 'vitest'
import { judgeTransactions } from '../../checkers/isolation/judge.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { guaranteeNamed } from '../../harness/core/isolation.ts'

vi.mock('isolation-ts', { spy: true })
beforeEach(() => {
  vi.clearAllMocks()
})

function judged(level: string, ...ops: Operation[]) {
  const history = ops.map((op, at) => ({ ops: [op], session: at, start: 2 * at, end: 2 * at + 1 }))
  return judgeTransactions(history, guaranteeNamed(level), DEFAULT_BUDGET)
}

it('checks no other isolation level if the history satisfies the strongest one', () => {
  const strict = judged('strict-serializable', ['w', 1, 1], ['r', 1, 1])
  expect(checkAllLevels).not.toHaveBeenCalled()
  expect(strict).toEqual(judged('serializable', ['w', 1, 1], ['r', 1, 1]))
})

it('checks the requested isolation level only once if it is also the weakest violated level', () => {
  expect(judged('strong-snapshot-isolation', ['w', 1, 1], ['r', 1, null]).anomalies).toMatchObject([
    { pattern: 'stale-read' },
  ])
  expect(checkIsolation).toHaveBeenCalledTimes(1)
})
