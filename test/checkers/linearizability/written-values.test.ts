import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { compose } from '../../../checkers/compose.ts'
import { writtenValues } from '../../../checkers/linearizability/written-values.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { checkersOf } from '../../../harness/execute/checkers-of-run.ts'
import { runFacts } from '../../../harness/run/judge/run-facts.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { SCENARIO } from '../../support/simulate.ts'

const [add, write, append] = ['add', 'write', 'append'].map((f) => (value) => ({ f, value }))
const read = (returns) => ({ f: 'read', returns })
const cas = (from, to, returns = true) => ({ f: 'cas', value: [from, to], returns })
const failed = (operation) => ({ ...operation, type: 'fail' })
const unanswered = (operation) => ({ ...operation, type: 'info', process: 1 })

const factsOf = (name) => runFacts({ ...SCENARIO, nemeses: [], settings: { check: 'durability' } }, workloadNamed(name))

function foundIn(name, sample) {
  const results = compose(checkersOf(workloadNamed(name), factsOf(name)), historyOf(sample), factsOf(name))
  return results.flatMap(({ anomalies }) => anomalies.map((anomaly) => anomaly.name))
}

describe('a run with weak reads', () => {
  it.each([
    ['garbage-read', 'plain-register', [write(1), read(7), 'final', read(1)]],
    ['garbage-read', 'plain-register', [write(1), read(''), 'final', read(1)]],
    ['garbage-read', 'plain-register', [write(1), read(2), write(2), 'final', read(2)]],
    ['garbage-read', 'plain-register', [write(1), cas(7, 2), 'final', read(2)]],
    ['garbage-read', 'plain-set', [add(1), 'final', read([1, 7])]],
    ['garbage-read', 'list', [append(1), read([7]), 'final', read([1])]],
    ['aborted-read', 'plain-register', [write(1), failed(write(2)), read(2), 'final', read(1)]],
    ['aborted-read', 'plain-set', [add(1), failed(add(2)), 'final', read([1, 2])]],
    ['lost-update', 'plain-register', [write(1), cas(1, 2), cas(1, 3), 'final', read(3)]],
    ['duplicate-element', 'list', [append(1), 'final', read([1, 1])]],
    ['nonlinearizable', 'list', [append(1), append(2), 'final', read([2, 1])]],
  ])('still reports a %s in %s', (anomaly, name, sample) => {
    expect(foundIn(name, sample)).toEqual([anomaly])
  })

  it.each([
    ['an old value', 'plain-register', [write(1), write(2), read(1), read(null), 'final', read(2)]],
    ['a value that may have been written', 'plain-set', [add(1), unanswered(add(2)), read([2]), 'final', read([1])]],
    ['a value that was written twice', 'plain-register', [write(1), cas(1, 2), write(1), cas(1, 3), 'final', read(3)]],
    ['a late append', 'list', [unanswered(append(1)), append(2), 'final', read([2, 1])]],
  ])('may show %s', (_, name, sample) => {
    expect(foundIn(name, sample)).toEqual([])
  })
})

const value = fc.integer({ min: 1, max: 4 })
const change = fc.oneof(
  value.map(write),
  fc.tuple(value, value, fc.boolean()).map((parts) => cas(...parts)),
)
const versioned = fc.option(value).map((each) => (each === null ? [0, null] : [each + 10, each]))
const versionedChange = fc.oneof(
  value.map((each) => ({ ...write(each), returns: [each + 10, each] })),
  fc.tuple(value, value).map((parts) => cas(...parts, { applied: true, revision: 9 })),
  fc.tuple(value, value, versioned).map(([from, to, seen]) => cas(from, to, { applied: false, seen })),
)

it.each([
  ['plain-register', change, fc.option(value)],
  ['register', versionedChange, versioned],
  ['plain-set', value.map(add), fc.uniqueArray(value)],
  ['list', value.map(append), fc.option(fc.array(value, { maxLength: 3 }))],
])('written-values agrees with its recheck on random histories of %s', (name, changes, answer) => {
  const operation = fc.tuple(fc.oneof(changes, answer.map(read)), fc.constantFrom('ok', 'ok', 'info', 'fail'))
  const namesOf = (found) => found.map((each) => each.name).sort()
  const agrees = fc.property(fc.array(operation), (operations) => {
    const history = historyOf(operations.map(([each, type], i) => ({ ...each, type, process: i + 1 })))
    const { anomalies, doubts = [] } = writtenValues.check(history, factsOf(name))
    expect(doubts.map(({ code }) => code)).not.toContain('unreadable-history')
    expect(namesOf(writtenValues.twin(history, factsOf(name)))).toEqual(namesOf(anomalies))
  })
  fc.assert(agrees, { seed: 1, numRuns: 500 })
})
