import { checkHistory, modelOf } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { recheckLinearizability } from '../../../checkers/linearizability/recheck.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'
import { LOSSY_MODELS, lossyOps } from '../support/lossy-histories.ts'

/** The first values repeat, so no decider applies. The last writes are lost, so that no later one hides the loss. */
const HARD = { writes: 700, values: 640, lostFrom: 560, lost: 200, readsIn: 10, unknownIn: 8 }
/** No search of such a history ends within this budget. */
const FEW_STEPS = { ...DEFAULT_BUDGET, steps: 50 }

function judged(model, ops, budget = DEFAULT_BUDGET) {
  const history = historyFrom(ops)
  const run = { model, schema: {} }
  const result = linearizability.check(history, run, budget)
  return {
    ...result,
    rechecks: () => recheckLinearizability(history, run, [result], 2_000).map(({ opinion }) => opinion),
  }
}

describe.each(LOSSY_MODELS)('a long history of the model %s with many unknown outcomes', (model) => {
  it('is invalid if the reads miss writes, although no search finishes', () => {
    const { verdict, anomalies, rechecks } = judged(model, lossyOps(model, HARD).ops, FEW_STEPS)
    expect(verdict).toBe('invalid')
    expect(anomalies[0].ops.length).toBeLessThanOrEqual(6)
    expect(rechecks()).toEqual(['agrees'])
  })

  it('is undecided if nothing was lost', () => {
    expect(judged(model, lossyOps(model, { ...HARD, lost: 0 }).ops, FEW_STEPS).verdict).toBe('unknown')
  })
})

describe('a proven loss', () => {
  it.each(['list-append', 'set'])('is counted in a %s', (model) => {
    const { ops, lostValues } = lossyOps(model, { writes: 300, lost: 19, keys: 3 })
    const { anomalies, totals } = judged(model, ops)
    expect(totals).toEqual({ lost: 19, isLowerBound: true })
    for (const { name, ops: witness } of anomalies) {
      expect(name).toBe('lost-write')
      expect(lostValues).toContain(ops[witness[0]].value)
    }
  })

  it('does not wait for the search of another key', () => {
    const hard = lossyOps('counter', { writes: 400, unknownIn: 2, readsIn: 4 }).ops
    const op = (type, f, value) => ({ process: 9_000, key: 'other', type, f, value })
    const loss = [op('invoke', 'add', 1), op('ok', 'add', 1), op('invoke', 'read', null), op('ok', 'read', 0)]
    const { anomalies, stats, reason } = judged('counter', [...hard, ...loss])
    expect(anomalies).toMatchObject([{ key: 'other' }])
    expect(stats.steps).toBeLessThan(20_000)
    expect(reason).toContain("key 'k0' is undecided: its search was cut short")
  })

  it('is found in a file, with its lines', () => {
    const text = lossyOps('counter', HARD).ops.map((op) => `${JSON.stringify(op)}\n`)
    const { verdict, proof } = checkHistory(text.join(''), modelOf('counter'), { steps: 2_000 })
    expect(verdict).toBe('violation')
    expect(proof.sentence).toMatch(/^the read \(line \d+\) returned \d+, but .* make at least \d+$/)
  })

  it('is reported for a list although ten other keys have earlier violations', () => {
    const garbage = Array.from({ length: 10 }, (_, key) => ({ f: 'read', key: `k${key}`, returns: [1] }))
    const history = historyOf([...garbage, { f: 'append', value: 1 }, 'final', { f: 'read', returns: [] }])
    const { anomalies } = linearizability.check(history, { model: 'list-append', schema: {} }, DEFAULT_BUDGET)
    expect(anomalies.at(-1)).toMatchObject({ name: 'lost-write', key: 'k' })
  })
})
