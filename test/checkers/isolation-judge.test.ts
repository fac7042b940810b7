import { IsolationChecker, type Operation, type Transaction } from 'isolation-ts'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { judgeTransactions, surveyTransactions } from '../../checkers/isolation/judge.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { guaranteeNamed } from '../../harness/core/isolation.ts'
import { simulatedHistory } from './isolation-ts/simulated-history.ts'

afterEach(() => {
  vi.restoreAllMocks()
})

const inTurn = (...ops: Operation[]) =>
  ops.map((op, at) => ({ ops: [op], session: at, start: 2 * at, end: 2 * at + 1 }))
/** The search needs far more than a quick try for this serializable history. */
const HARD = simulatedHistory({ transactions: 300, sessions: 10, keys: 20, ops: 4, object: 'repeated' })
const SESSIONS = guaranteeNamed('strong-session-serializable')

describe('judgeTransactions', () => {
  it('reports the verdict before it explains it or judges another level', () => {
    const decide = vi.spyOn(IsolationChecker.prototype, 'decide')
    const explain = vi.spyOn(IsolationChecker.prototype, 'explain')
    const heard = []
    const onVerdict = (verdict) => heard.push([verdict, decide.mock.calls.length, explain.mock.calls.length])
    const history = inTurn(['w', 1, 1], ['r', 1, null])
    const judgement = judgeTransactions(history, guaranteeNamed('strict-serializable'), DEFAULT_BUDGET, null, {
      onVerdict,
    })
    expect(heard).toEqual([['invalid', 1, 0]])
    expect(judgement).toMatchObject({
      anomalies: [{ pattern: 'stale-read' }],
      strongestKept: ['strong-session-serializable'],
    })
  })

  it('spends no step on the levels that follow from an order that it has', () => {
    const decide = vi.spyOn(IsolationChecker.prototype, 'decide')
    const history = simulatedHistory({ transactions: 200, sessions: 5, keys: 4, ops: 4, object: 'list', times: true })
    const { strongestKept } = judgeTransactions(history, guaranteeNamed('serializable'), DEFAULT_BUDGET)
    expect(strongestKept).toEqual(['strict-serializable'])
    expect(decide.mock.results.filter(({ value }) => value.steps > 0)).toHaveLength(1)
  })

  it('ends a search at its time limit, as unknown with the levels that are kept', () => {
    const limits: number[] = []
    const signalAfter = (ms: number) => ({ aborted: limits.push(ms) > 0 })
    const judgement = judgeTransactions(HARD, SESSIONS, DEFAULT_BUDGET, null, { signalAfter })
    expect(judgement).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining('--time-limit') })
    expect(judgement.strongestKept).not.toEqual([])
    expect(judgement.undecided).toContain('strong-session-serializable')
    expect(limits.reduce((sum, ms) => sum + ms)).toBeLessThan(60_000)
  })

  it("prefers the user's time limit to its own", () => {
    const signalAfter = vi.fn()
    const budget = { ...DEFAULT_BUDGET, signal: { aborted: true } }
    expect(judgeTransactions(HARD, SESSIONS, budget, null, { signalAfter }).verdict).toBe('unknown')
    expect(signalAfter).not.toHaveBeenCalled()
  })

  it('takes the violation of a weaker level as the answer, without a long search', () => {
    const { decide } = IsolationChecker.prototype
    vi.spyOn(IsolationChecker.prototype, 'decide').mockImplementation(function (guarantee, budget) {
      return decide.call(this, guarantee, guarantee.level === 'serializable' ? { steps: 0 } : budget)
    })
    const history: Transaction[] = [
      {
        ops: [
          ['w', 1, 1],
          ['w', 2, 1],
        ],
      },
      {
        ops: [
          ['r', 1, 1],
          ['r', 2, null],
        ],
      },
    ]
    expect(judgeTransactions(history, SESSIONS, DEFAULT_BUDGET)).toMatchObject({
      verdict: 'invalid',
      anomalies: [{ pattern: 'fractured-read' }],
    })
  })
})

describe('surveyTransactions', () => {
  it('leaves a level undecided if its search runs out of steps, and says why', () => {
    const survey = surveyTransactions(HARD, { ...DEFAULT_BUDGET, steps: 2_000 }, null, {})
    expect(survey).toMatchObject({ verdict: 'unknown', broken: [], reason: expect.stringContaining('--steps') })
    expect(survey.kept).toContain('read-uncommitted')
    expect(survey.undecided).toContain('strong-session-serializable')
  })
})
