import { describe, expect, it } from 'vitest'
import { compose, withHiddenAnomalies } from '../../checkers/compose.ts'
import { FindingList } from '../../checkers/raft/monitor/findings.ts'
import { changeOf, streamOf } from '../../checkers/watch/declared.ts'
import { historyOf } from '../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { checkRun } from '../../harness/execute/checkers-of-run.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'

/** Returns the names that a suite sees, and 'undecided' if there may be more. */
function namesIn(history, workload, facts = {}) {
  const { schema, model, checkers } = workloadNamed(workload)
  const run = { schema, model, requestedFaults: [], expectsFinalPhase: true, ...facts }
  const checked = { results: compose(checkers.slice(0, -1), history, run) }
  const { results } = withHiddenAnomalies(checked, run, () => history)
  const names = results.flatMap(({ anomalies, reason, verdict }) => [
    ...anomalies.map(({ name }) => name),
    ...(reason && verdict !== 'not-applicable' ? ['undecided'] : []),
  ])
  return [...new Set(names)].sort().join(' ')
}

describe('behind a stale read of a plain register', () => {
  const write = (value, type = 'ok') => ({ f: 'write', value, type })
  const read = (returns) => ({ f: 'read', returns })
  const cas = (...value) => ({ f: 'cas', value, returns: true })
  const STALE = [write(1), write(2), read(1)]
  const OTHER_KEYS = [...'abcdefghij'].flatMap((key) => STALE.map((each) => ({ ...each, key })))

  it.each([
    ['stale-read', [read(null), cas(2, 3), 'final', read(3), read(1)]],
    ['lost-write stale-read', [write(3), 'final', read(2)]],
    ['nonlinearizable stale-read', [write(3, 'info'), read(3), write(4), 'final', read(3), read(1)]],
    ['lost-update stale-read', [cas(1, 3)]],
    ['nonlinearizable stale-read', [read(3), write(3)]],
    ['aborted-read garbage-read lost-update stale-read', [read(9), cas(1, 3), write(4, 'fail'), read(4)]],
  ])('the checker finds %s, even in the eleventh key', (names, rest) => {
    expect(namesIn(historyOf([...OTHER_KEYS, ...STALE, ...rest]), 'plain-register')).toBe(names)
  })

  it.each([
    [
      ['lost-update', 'lost-write'],
      [write(1), write(2), cas(1, 3), write(4), 'final', read(3)],
    ],
    [['lost-update'], [write(1), write(2), cas(1, 3), write(4), 'final', read(4)]],
    // One final read shows the write, so the other comes from a node that lags.
    [['lost-update'], [write(1), write(2), cas(1, 3), write(4), 'final', read(3), read(4)]],
  ])('a run on its own reports %j, if its first violation is a lost update', (names, operations) => {
    const { schema, model } = workloadNamed('plain-register')
    const facts = { schema, model, requestedFaults: [], expectsFinalPhase: true }
    const [{ anomalies }] = checkRun(['linearizability'], historyOf(operations), facts, DEFAULT_BUDGET, {})
    expect(anomalies.map(({ name }) => name)).toEqual(names)
  })
})

describe('where reads may be stale', () => {
  const write = (value, revision = value, key = 'k') => ({ f: 'write', key, value, returns: [revision, value] })
  const read = (value) => ({ f: 'read', returns: [value, value] })
  const STALE = [write(1), write(5), read(1)]
  const OLD = { readsMayBeOld: true }

  it.each([
    ['there are no final reads', [], {}, 'stale-read'],
    ['only the last final read misses it', ['final', read(5), read(1)], {}, 'stale-read'],
    ['all final reads miss it', ['final', read(1)], {}, 'lost-write stale-read'],
    ['the final reads leave out a node', ['final', read(1)], { finalReadsMayBeOld: true }, 'stale-read undecided'],
    ['a revision goes back', [write(3), read(3), write(7), 'final', read(7)], {}, 'lost-write stale-read'],
  ])('a missed write has the right names if %s', (_, rest, facts, names) => {
    expect(namesIn(historyOf([...STALE, ...rest]), 'register', { ...OLD, ...facts })).toBe(names)
  })

  it('final reads prove no loss if the history is cut off among them', () => {
    const builder = new HistoryBuilder()
    for (const op of [...historyOf([...STALE, 'final', read(1), read(5)]).ops()].slice(0, -1)) builder.add(op)
    expect(namesIn(builder.finish(), 'register')).toBe('stale-read undecided')
  })

  it.each([4, 5])('the revision %i of another key proves a loss only if keys share their counter', (revision) => {
    const history = historyOf([...STALE, write(6, revision, 'other'), write(7), 'final', read(7)])
    expect(namesIn(history, 'register', OLD)).toBe('stale-read')
    expect(namesIn(history, 'register', { ...OLD, hasOneLog: true })).toBe('lost-write stale-read')
  })

  it('a refused compare-and-set may miss a write only if it can bypass the log', () => {
    const refused = { f: 'cas', value: [5, 6], returns: { applied: false, seen: [1, 1] } }
    const history = historyOf([...STALE, refused, write(7), 'final', read(7)])
    expect(namesIn(history, 'register', OLD)).toBe('stale-read')
    expect(namesIn(history, 'register', { ...OLD, hasOneLog: true })).toBe('nonlinearizable stale-read')
  })

  it('a set loses an element only if all final reads lack it', () => {
    const add = { f: 'append', value: 1, returns: [1, 1] }
    const [has, lacks] = [[1], []].map((list) => ({ f: 'read-list', returns: [list.length, list] }))
    expect(namesIn(historyOf([add, 'final', lacks]), 'set', OLD)).toBe('lost-element')
    expect(namesIn(historyOf([add, 'final', has, lacks]), 'set', OLD)).toBe('')
    expect(namesIn(historyOf([add, lacks]), 'set')).toBe('stale-read')
  })
})

it.each([
  ['lost-write', 'list', [1, 2, 3], [1, 3]],
  ['lost-write nonlinearizable', 'list', [3, 2, 1], [1, 3]],
  ['duplicate-element', 'list', [1, 2, 3], [1, 2, 3, 2]],
  ['duplicate-element nonlinearizable', 'list', [1, 2], [1, 2, 3, 2]],
  ['lost-write', 'plain-set', [1, 3], [1, 3]],
  ['lost-write nonlinearizable', 'plain-set', [1, 3, 9], [1, 3]],
])('a suite finds %s in a %s of 1, 2 and 3 that shows %j and finally %j', (names, workload, early, last) => {
  const adds = [1, 2, 3].map((value) => ({ f: workload === 'list' ? 'append' : 'add', value }))
  const history = historyOf([...adds, { f: 'read', returns: early }, 'final', { f: 'read', returns: last }])
  expect(namesIn(history, workload)).toBe(names)
})

/** Thirty lost updates of key 1, which ends with the value 30. */
const LOST_UPDATES = Array.from(
  { length: 30 },
  (_, i) => `r 1 ${i || null},w 1 ${i + 100};r 1 ${i || null},w 1 ${i + 1}`,
)

it.each([
  ['lost-update write-skew', `${LOST_UPDATES.join(';')};r 1 30,r 2 null,w 2 1;r 1 30,r 2 null,w 1 31`],
  ['lost-update', 'r 1 null,w 1 1;r 1 null,w 1 2'],
  ['lost-update write-skew', 'r 1 null,w 1 1;r 1 null,w 1 2;r 2 null,w 3 1;r 3 null,w 2 1'],
  ['stale-read', 'w 1 1;r 1 null;final;r 1 1'],
  ['stale-read undecided', 'w 1 1;r 1 null;final;r 1 null'],
])('a suite finds %s in transactions', (names, text) => {
  const statement = (words) => words.split(' ').map((word, at) => (at === 0 ? word : JSON.parse(word)))
  const sample = text
    .split(';')
    .map((each, process) =>
      each === 'final' ? each : { f: TRANSACTION, key: null, process, value: each.split(',').map(statement) },
    )
  const isolation = text.includes('final') ? 'strict-serializable' : 'serializable'
  expect(namesIn(historyOf(sample), 'long-fork', { isolation })).toBe(names)
})

it.each([
  ['duplicate-event missing-event', [2, 2, 4]],
  ['missing-event reordered-event', [3, 5, 4]],
  ['reordered-event', [4, 2, 3, 5]],
  ['missing-event', [4, 5]],
])('a suite finds %s in a watch that receives the revisions %j', (names, received) => {
  const event = (revision) => [revision, `k${revision}`, revision, null]
  const changes = [2, 3, 4, 5].map((revision) => changeOf(event(revision)))
  expect(namesIn(historyOf([...changes, streamOf({}, { events: received.map(event) })]), 'watch')).toBe(names)
})

it('a Raft monitor keeps a finding with a new name after many others', () => {
  const findings = new FindingList('durability')
  for (const name of [...Array(9).fill('vote-forgotten'), 'term-went-back']) findings.note(name, [], () => '')
  expect(findings.kept.map(({ anomaly }) => anomaly).slice(3)).toEqual(['vote-forgotten', 'term-went-back'])
})
