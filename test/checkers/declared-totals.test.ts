import { describe, expect, it } from 'vitest'
import { overallVerdict, runCheckers } from '../../checkers/compose.ts'
import { BUILT_IN_CHECKERS } from '../../checkers/index.ts'
import { declaredSamples, historyOf } from '../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { totalsOf } from '../../harness/core/results/totals.ts'
import { summarize } from '../../harness/run/judge/summary.ts'
import { totalsText } from '../../reports/total-sentences.ts'

const textOf = (results, history) =>
  totalsText(totalsOf({ results, verdict: overallVerdict(results), ...summarize(history) }))

/** No earlier record has a result of these checkers. */
const NEWER = ['tables', 'topology']

it.each(BUILT_IN_CHECKERS.filter(({ name }) => !['durable-commits', 'stats', ...NEWER].includes(name)))(
  '$name declares the totals that its stats give in an earlier record',
  (checker) => {
    for (const { history, facts } of declaredSamples(checker)) {
      const results = runCheckers([checker], history, facts, DEFAULT_BUDGET)
      const renamed = results.map((result) => ({ ...result, checker: 'any' }))
      const earlier = results.map(({ totals: _, ...result }) => result)
      expect(textOf(renamed, history)).toBe(textOf(earlier, history))
    }
  },
)

describe('the totals of a user’s checker', () => {
  const history = historyOf([{ f: 'order' }])
  const checker = (totals, anomalies = []) => ({
    name: 'orders',
    anomalies: { 'sold-twice': { meaning: 'an order was filled twice', damage: 'duplicated' } },
    applies: () => true,
    check: () => ({
      checker: 'orders',
      verdict: anomalies.length > 0 ? 'invalid' : 'valid',
      anomalies,
      stats: {},
      totals,
    }),
  })
  const resultsOf = (...checkers) => runCheckers(checkers, history, { schema: {} }, DEFAULT_BUDGET)

  it('open the report if they show damage that another checker missed', () => {
    const own = checker({ noun: 'order', acknowledged: 9, lost: 2, duplicated: 3 }, [{ name: 'sold-twice', ops: [] }])
    expect(textOf(resultsOf(checker({ acknowledged: 5, lost: 0 }), own), history)).toBe(
      '9 orders acknowledged, 2 lost, 3 duplicated; stale reads not checked',
    )
  })

  it('make the verdict unknown if a name is misspelt', () => {
    expect(resultsOf(checker({ losst: 2 }))).toMatchObject([
      { verdict: 'unknown', reason: expect.stringContaining('losst') },
    ])
  })
})
