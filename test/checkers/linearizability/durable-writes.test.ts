import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { compose, watchOf } from '../../../checkers/compose.ts'
import { durableWrites } from '../../../checkers/linearizability/durable-writes.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { optionsOfRun } from '../../../harness/contracts/workload.ts'
import { checkersOf } from '../../../harness/execute/checkers-of-run.ts'
import { runFacts } from '../../../harness/run/judge/run-facts.ts'
import { WORKLOADS, workloadNamed } from '../../../harness/workloads/index.ts'
import { SCENARIO } from '../../support/simulate.ts'

const [add, write, append] = ['add', 'write', 'append'].map((f) => (value) => ({ f, value }))
const read = (returns) => ({ f: 'read', returns })
const unanswered = (operation) => ({ ...operation, type: 'info', process: 1 })
const cas = (from, to, returns) => ({ f: 'cas', value: [from, to], returns })
const ONLY_LOSSES = { check: 'durability' }

const factsOf = (name, settings) => runFacts({ ...SCENARIO, nemeses: [], settings }, workloadNamed(name))

function judged(name, sample, settings) {
  const facts = factsOf(name, settings)
  return compose(checkersOf(workloadNamed(name), facts), historyOf(sample), facts)[0]
}

describe('check=durability', () => {
  it.each([
    [
      'an unacknowledged add that was read and undone',
      'plain-set',
      [add(1), unanswered(add(2)), read([1, 2]), 'final', read([1])],
    ],
    ['a node that lags at the end', 'plain-set', [add(1), 'final', read([1]), read([])]],
    ['a stale read', 'plain-register', [write(1), write(2), read(1), 'final', read(2)]],
    [
      'an unacknowledged write that was read and undone',
      'plain-register',
      [write(1), unanswered(write(2)), read(2), 'final', read(1)],
    ],
    ['a wrongly refused compare-and-set', 'plain-register', [write(1), cas(1, 2, false), 'final', read(1)]],
  ])('accepts %s, which the default does not', (_, name, sample) => {
    expect([judged(name, sample, ONLY_LOSSES).verdict, judged(name, sample, {}).verdict]).toEqual(['valid', 'invalid'])
  })

  it.each([
    ['add', 'plain-set', [add(1), add(2), read([1, 2]), 'final', read([1])]],
    ['write', 'plain-register', [write(1), write(2), 'final', read(1), read(null)]],
    ['compare-and-set', 'plain-register', [write(1), cas(1, 2, true), 'final', read(1)]],
    ['list', 'list', [append(1), 'final', read(null)]],
  ])('finds a lost %s', (_, name, sample) => {
    expect(judged(name, sample, ONLY_LOSSES)).toMatchObject({
      checker: 'durable-writes',
      anomalies: [{ name: 'lost-write' }],
    })
  })

  it.each([
    ['no final read', [write(1), read(1), 'final', unanswered(read(null))]],
    ['no write was acknowledged', [unanswered(write(1)), 'final', read(null)]],
    ['got 7, which no write can have stored', [write(1), 'final', read(7)]],
  ])('is unknown with the reason "%s"', (reason, sample) => {
    expect(judged('plain-register', sample, ONLY_LOSSES)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining(reason),
    })
  })

  it('proves no loss while a node that may have the write is down', () => {
    const facts = { ...factsOf('plain-set', ONLY_LOSSES), isNotRecovered: true }
    const resultOf = (answer) => durableWrites.check(historyOf([add(1), 'final', read(answer)]), facts)
    expect(resultOf([])).toMatchObject({
      verdict: 'unknown',
      anomalies: [],
      reason: expect.stringContaining('lacks 1'),
    })
    expect(resultOf([1]).verdict).toBe('valid')
  })

  const value = fc.integer({ min: 1, max: 3 })
  const swap = fc.tuple(value, value, fc.boolean()).map((parts) => cas(...parts))
  const removal = value.map((element) => ({ f: 'remove', value: element }))

  it.each([
    ['plain-register', fc.oneof(value.map(write), swap), fc.option(value)],
    ['plain-set', fc.oneof(value.map(add), removal), fc.uniqueArray(value)],
    ['list', value.map(append), fc.option(fc.uniqueArray(value))],
  ])('agrees with its recheck on random histories of %s', (name, change, answer) => {
    const operation = fc.tuple(fc.oneof(change, answer.map(read)), fc.constantFrom('ok', 'ok', 'info', 'fail'))
    const agrees = fc.property(fc.array(operation), fc.array(answer, { maxLength: 2 }), (operations, answers) => {
      const main = operations.map(([each, type], i) => ({ ...each, type, process: i + 1 }))
      const history = historyOf([...main, 'final', ...answers.map(read)])
      const { anomalies } = durableWrites.check(history, factsOf(name, ONLY_LOSSES))
      expect(durableWrites.twin(history)).toHaveLength(anomalies.length)
    })
    fc.assert(agrees, { seed: 1, numRuns: 500 })
  })

  it('never stops a run at a violation of linearizability', () => {
    const isWatched = (settings) => watchOf(['linearizability'], factsOf('plain-set', settings)) !== undefined
    expect([isWatched({}), isWatched(ONLY_LOSSES)]).toEqual([true, false])
  })

  it('is offered only by the workloads that it can judge', () => {
    const offering = WORKLOADS.filter((each) =>
      optionsOfRun({ options: {} }, each).check?.values.includes('durability'),
    )
    expect(offering.map(({ name }) => name)).toEqual(['plain-register', 'plain-set', 'list'])
  })
})
