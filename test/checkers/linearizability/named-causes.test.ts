import { describe, expect, it } from 'vitest'
import { lostValue } from '../../../checkers/linearizability/anomalies/lost-value.ts'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { findModel } from '../../../checkers/linearizability/models/index.ts'
import { confirmsLoss } from '../../../checkers/linearizability/recheck-loss.ts'
import { splitHistory } from '../../../checkers/linearizability/split-history.ts'
import { finalPhaseStart } from '../../../checkers/stats.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { Random } from '../../../harness/core/random.ts'
import { kindsOf } from '../../../harness/core/results/expectation.ts'

const write = (value) => ({ f: 'write', value })
const append = (value) => ({ f: 'append', value })
const read = (returns) => ({ f: 'read', returns })
const unsure = (operation) => ({ ...operation, type: 'info', process: operation.value })
const check = (model, sample) => linearizability.check(historyOf(sample), { model, schema: {} }, DEFAULT_BUDGET)
const names = (model, sample) => kindsOf({ results: [check(model, sample)] }).join(' ')

describe('a missed write of a plain register', () => {
  it.each([
    ['the final reads show the value before it', [read(1), 'final', read(1)], 'lost-write stale-read'],
    ['the register ends empty', [read(2), 'final', read(null)], 'lost-write stale-read'],
    ['it comes back', [read(1), 'final', read(2)], 'stale-read'],
    ['one final read shows it', ['final', read(2), read(1)], 'stale-read'],
    ['a newer write replaces it', [read(1), write(3), 'final', read(3)], 'stale-read'],
    ['a write of unknown outcome replaces it', [read(1), unsure(write(3)), 'final', read(3)], 'stale-read'],
    ['no final read succeeds', [read(1), 'final', { ...read(null), type: 'fail' }], 'stale-read'],
    ['the old value may have been written again', [read(1), unsure(write(1)), 'final', read(1)], 'stale-read'],
  ])('has the right names if %s', (_, rest, expected) => {
    expect(names('cas-register', [write(1), write(2), ...rest])).toBe(expected)
  })

  it('is shown with the first read after the loss, so that the report blames the right fault', () => {
    const { anomalies } = check('cas-register', [write(1), read(1), read(null), read(null), 'final', read(null)])
    expect(anomalies).toMatchObject([{ name: 'lost-write', ops: [0, 1, 4, 5] }])
  })

  it('is lost for the detector exactly if it is for the recheck, and then never linearizable', () => {
    const historyModel = findModel('cas-register')
    const random = Random.stream(1, 'losses')
    let losses = 0
    for (let round = 0; round < 500; round++) {
      const anyRead = () => read(random.pick([null, 1, 2, 3]))
      const main = [1, 2, 3].flatMap((value) => [random.pick([write(value), unsure(write(value))]), anyRead()])
      const sample = [...main, 'final', anyRead(), anyRead()]
      const history = historyOf(sample)
      const [keyHistory] = splitHistory(history, historyModel, new Set()).keys
      const isLost = lostValue(history, { historyModel, keyHistory, describe: () => '' }) !== undefined
      expect(confirmsLoss(finalPhaseStart(history) ?? Infinity, historyModel, keyHistory), JSON.stringify(sample)).toBe(
        isLost,
      )
      if (isLost) expect(check('cas-register', sample).verdict).toBe('invalid')
      losses += Number(isLost)
    }
    expect(losses).toBeGreaterThan(40)
  })
})

describe('a wrong list', () => {
  it.each([
    ['ends empty', ['final', read(null)], 'lost-write nonlinearizable'],
    ['lacks an element for a while', [read([2]), 'final', read([1, 2])], 'nonlinearizable'],
    ['lacks only an append of unknown outcome', [unsure(append(3)), 'final', read([2, 1])], 'nonlinearizable'],
    ['has an element twice', [read([1, 2, 2])], 'duplicate-element nonlinearizable'],
    ['has an element twice that was sent twice', [unsure(append(2)), read([2, 1, 2])], 'nonlinearizable'],
  ])('has the right names if it %s', (_, rest, expected) => {
    expect(names('list-append', [append(1), append(2), ...rest])).toBe(expected)
  })

  it('names its duplicate', () => {
    const [{ sentence }] = check('list-append', [append(1), append(2), read([1, 2, 2])]).anomalies
    expect(sentence).toMatch(/^key 'k': 2 was appended once, .* shows it twice$/)
  })
})

describe('an aborted read', () => {
  it("quotes the client's error", () => {
    const failed = { ...write(1), type: 'fail', error: { code: 'HTTP_421', message: 'leadership lost\n' } }
    const [{ sentence }] = check('cas-register', [failed, read(1)]).anomalies
    expect(sentence).toContain('took the error "HTTP_421: leadership lost" for a definite failure')
  })
})

it('two long lists are printed where they differ, after the element that vanished', () => {
  const all = Array.from({ length: 90 }, (_, i) => 300 + i)
  const adds = all.map((value) => (value === 374 ? unsure({ f: 'add', value }) : { f: 'add', value }))
  const [{ sentence }] = check('set', [...adds, read(all), read(all.toSpliced(74, 1))]).anomalies
  expect(sentence.slice(0, 200)).toMatch(/lacks 374, which the read by .* shows and whose write was never acknowledged/)
  expect(sentence.match(/\[.*?\]/g)).toEqual(['[...,372,373,374,375,376,...]', '[...,372,373,375,376,377,...]'])
})
