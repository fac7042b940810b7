import { describe, expect, it } from 'vitest'
import { LOSS_UNDECIDED } from '../../../checkers/proof-of-loss.ts'
import { because, doubting } from '../../../harness/core/doubts/doubt.ts'
import { expectationOf } from '../../../harness/core/option-values.ts'
import { ANOMALY_GROUPS } from '../../../harness/core/results/anomaly-groups.ts'
import { assertionRows } from '../../../harness/core/results/assertion.ts'
import { totalsOf } from '../../../harness/core/results/totals.ts'
import { undecided } from '../../../harness/core/verdict.ts'
import { warnOfUnknownNames } from '../../../harness/execute/known-names.ts'
import { changesSince, withOldFailuresPassed } from '../../../harness/suite/baseline.ts'
import { parseBaseline } from '../../../harness/suite/baseline-file.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { combine } from '../../../harness/suite/combine.ts'
import { judgedRun } from '../../../harness/suite/judged-run.ts'
import { suiteSummary } from '../../../reports/suite/summary.ts'

const found = (anomaly) => ({ checker: 'a', verdict: 'invalid', anomalies: [anomaly] })
const asserted = (message) => assertionRows([{ message, timeNs: 0 }])[0]
const DEAD = because('not-recovered', 'n2 took no write')
const crashed = (name) => undecided('servers', { ...because('crash', 'n1 logged a crash'), name })
const RESULTS = {
  wal: crashed('crash-wal-00000a'),
  json: crashed('crash-json-00000b'),
  valid: { checker: 'a', verdict: 'valid', anomalies: [] },
  open: { checker: 'b', verdict: 'unknown', reason: 'it gave up', anomalies: [] },
  stale: found({ name: 'stale-read' }),
  partly: { ...found({ name: 'stale-read' }), reason: 'one key is undecided' },
  renamed: found({ name: 'stale-read', formerName: 'nonlinearizable' }),
  unnamed: found({ name: 'nonlinearizable' }),
  gone: found({ name: 'lost-write', formerName: 'nonlinearizable' }),
  hidden: found({ name: 'lost-update', sentence: 'both won', ops: [3, 4], wasHidden: true }),
  lost: found({ name: 'lost-write', formerName: 'stale-read' }),
  restated: found({ name: 'lost-write', restates: 'inconsistent-offsets' }),
  offsets: found({ name: 'inconsistent-offsets' }),
  message: found({ name: 'lost-message' }),
  ofPlugin: found({ name: 'order-gone', damage: 'lost' }),
  slow: asserted('the failover to n2 took 1175.001 ms'),
  slower: asserted('the failover to n3 took 2300 ms'),
  unelected: asserted('nobody was elected'),
  twice: found({ name: 'duplicate-effect' }),
  outage: found({ name: 'long-outage' }),
  staleOrLost: { ...found({ name: 'stale-read' }), ...doubting(LOSS_UNDECIDED) },
  dead: undecided('recovery', DEAD),
  deadAndUnread: undecided('recovery', DEAD, because('loss-undecided', 'no queue was drained')),
  degraded: undecided('recovery', because('degraded', 'n2 took no write')),
  behind: undecided('recovery', because('replica-behind', 'n3 is behind')),
}
const KNOWN = { 'stale-read': 'see https://bugs.example/a_b.' }

/** Returns the journal of one run with these results, the worst of which comes first. */
function journal(names, known, id = 'a') {
  const results = names.split(' ').map((name) => RESULTS[name])
  const [{ verdict, anomalies }] = results
  const explain = () => ({ kind: anomalies[0]?.name ?? verdict, cause: '', witness: '', repeat: '' })
  const run = judgedRun({ seed: 1, verdict, records: [{ verdict, results }], figures: {} }, { known }, explain)
  const plan = { name: 's', file: 's', identity: {}, cells: [{ name: 'c', line: 1, seeds: [1], known }] }
  return { id, plan, shard: { index: 1, total: 1 }, attempts: [{ ...run, cell: 0, seconds: 1 }], isFinished: true }
}

const baselineOf = (names) => parseBaseline(combine([journal(names)]))

const listing = (names) => Object.fromEntries(names.split(' ').map((name) => [name, 'a reason']))

describe('a finding', () => {
  it.each([
    ['dead valid', 'not-recovered', 'passed'],
    ['wal', 'crash-wal-00000a', 'passed'],
    ['wal json', 'crash', 'passed'],
    ['wal json', 'crash-wal-00000a', 'unknown'],
    ['wal open', 'crash-wal-00000a', 'unknown'],
    ['degraded', 'degraded', 'passed'],
    ['degraded', 'not-recovered', 'passed'],
    ['dead', 'degraded', 'unknown'],
    ['degraded dead', 'degraded', 'unknown'],
    ['outage dead', 'long-outage not-recovered', 'passed'],
    ['outage dead', 'long-outage', 'unknown'],
    ['outage dead', 'not-recovered', 'failed'],
    ['stale behind', 'stale-read', 'unknown'],
    ['dead behind', 'not-recovered', 'unknown'],
    ['dead open', 'not-recovered', 'unknown'],
    ['deadAndUnread', 'not-recovered loss-undecided', 'unknown'],
    ['staleOrLost dead', 'stale-read lost-write not-recovered', 'unknown'],
  ])('in the results "%s", with "%s" known, gives the status %s', (names, known, status) =>
    expect(combine([journal(names, listing(known))]).status).toBe(status),
  )

  it.each([
    ['outage dead', 'outage', 'failed'],
    ['stale behind', 'stale dead', 'failed'],
    ['outage dead', 'outage dead', 'passed'],
    ['outage degraded', 'outage dead', 'passed'],
    ['outage dead', 'outage degraded', 'failed'],
    ['outage dead open', 'outage dead', 'unknown'],
    ['dead', 'dead', 'unknown'],
    ['wal', 'wal json', 'passed'],
    ['wal json', 'wal', 'unknown'],
    ['wal dead', 'wal dead', 'unknown'],
    ['wal open', 'wal', 'unknown'],
    ['wal', 'valid', 'unknown'],
  ])('in the results "%s", with the baseline "%s", gives the status %s', (names, before, status) =>
    expect(combine([withOldFailuresPassed(journal(names), baselineOf(before))]).status).toBe(status),
  )

  it('names the failure if the anomalies beside it are known, and is counted if it is known too', () => {
    const [{ failure }] = journal('stale behind', KNOWN).attempts
    expect(failure).toMatchObject({ kind: 'replica-behind', cause: expect.stringContaining('n3 is behind') })
    expect(suiteSummary(combine([journal('dead', listing('not-recovered'))]))).toContain('not-recovered in 1 of 1 run')
  })

  it('is the only kind of doubt that `known` lists without a warning', () => {
    const warnings = []
    const onMessage = (text) => warnings.push(text)
    warnOfUnknownNames(listing('needed-restart search-limit replica-behin'), ['search-limit'], { onMessage })
    expect(warnings).toEqual([
      expect.stringMatching(/'search-limit'.*cannot/),
      expect.stringContaining("mean 'replica-behind'"),
    ])
  })

  it.each([
    ['dead', true],
    ['deadAndUnread', false],
  ])('leaves the count of losses exact only if no other doubt remains (%s)', (name, isExact) => {
    const results = [{ ...RESULTS.valid, totals: { acknowledged: 5, lost: 0 } }, RESULTS[name]]
    expect(totalsOf({ verdict: 'unknown', results, counts: { byFunction: {} } }).lost).toEqual({ count: 0, isExact })
  })

  it('suggests `degraded` once where `not-recovered` accepts more than a run needs', () => {
    const warnings = []
    for (const code of ['not-recovered', 'degraded', 'degraded'])
      warnOfUnknownNames(listing('not-recovered'), [code], { onMessage: (text) => warnings.push([code, text]) })
    expect(warnings).toEqual([['degraded', expect.stringContaining("list 'degraded'")]])
  })

  it.each([
    ['degraded', 'not-recovered', 'passed'],
    ['degraded', 'degraded', 'passed'],
    ['dead', 'degraded', 'unknown'],
    ['wal', 'crash', 'passed'],
    ['wal', 'crash-wal-00000a', 'passed'],
  ])('in the result "%s", with "%s" expected, gives the status %s', (name, code, status) => {
    const given = { verdict: 'unknown', figures: {}, records: [{ verdict: 'unknown', results: [RESULTS[name]] }] }
    const asked = { expected: expectationOf(`unknown:${code}`) }
    expect(judgedRun(given, asked, () => ({ cause: '', witness: '' })).status).toBe(status)
  })

  it('can be expected by its code', () => {
    const given = { verdict: 'unknown', figures: {}, records: [{ verdict: 'unknown', results: [RESULTS.dead] }] }
    const statusWith = (text) =>
      judgedRun(given, { expected: expectationOf(text) }, () => ({ cause: '', witness: '' })).status
    const texts = ['unknown', 'unknown:not-recovered', 'unknown:replica-behind', 'invalid:not-recovered']
    expect(texts.map(statusWith)).toEqual(['passed', 'passed', 'unknown', 'unknown'])
    expect(() => statusWith('unknown:dead')).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }))
  })
})

it.each([
  ['staleOrLost', 'passed'],
  ['lost staleOrLost', 'passed'],
  ['staleOrLost open', 'unknown'],
])('where lost writes are excused too, a run with the results "%s" has the status %s', (names, status) => {
  expect(combine([journal(names, listing('stale-read lost-write'))]).status).toBe(status)
  expect(combine([withOldFailuresPassed(journal(names), baselineOf('lost stale'))]).status).toBe(status)
})

it.each([
  ['restated offsets', 'passed'],
  ['restated offsets lost', 'failed'],
])(
  'where release 0.6 accepted inconsistent offsets, a run with the results "%s" has the status %s',
  (names, status) => {
    expect(combine([journal(names, listing('inconsistent-offsets'))]).status).toBe(status)
    const { cells, ...baseline } = baselineOf('offsets')
    const identified = { ...baseline, cells: [{ ...cells[0], identity: { subject: 'a', exact: 'a' } }] }
    expect(combine([withOldFailuresPassed(journal(names), identified)]).status).toBe(status)
  },
)

it.each([
  ['slower', 'passed'],
  ['unelected', 'failed'],
  ['slow unelected', 'failed'],
])('with a baseline in which a failover was slow, a run with the failed assertions "%s" has %s', (names, status) => {
  const result = combine([withOldFailuresPassed(journal(names), baselineOf('slow'))])
  expect(result.status).toBe(status)
  expect(suiteSummary(result).includes('because another assertion failed')).toBe(status === 'failed')
})

describe('the name of a group of anomalies', () => {
  it.each([
    ['any-loss', 'lost', 'passed'],
    ['any-loss', 'message', 'passed'],
    ['any-loss', 'hidden', 'failed'],
    ['any-loss', 'stale', 'failed'],
    ['any-loss', 'twice', 'failed'],
    ['any-duplicate', 'twice', 'passed'],
    ['any-duplicate', 'lost', 'failed'],
    ['lost', 'message', 'failed'],
  ])('if %s is known or expected, the result "%s" has the status %s', (name, result, status) => {
    const given = { verdict: 'invalid', figures: {}, records: [{ verdict: 'invalid', results: [RESULTS[result]] }] }
    for (const asked of [{ known: listing(name) }, { expected: expectationOf(`invalid:${name}`) }])
      expect(judgedRun(given, asked, () => ({ cause: '', witness: '' })).status).toBe(status)
  })

  const anomalies = (...all) => ({
    results: [{ ...found(), anomalies: all.map(([name, key]) => ({ name, key })) }],
  })
  const refuted = (symptom) => [
    { name: 'leader-killed', kind: 'reached', status: 'proved' },
    { name: 'write-survives', kind: 'held', status: 'refuted', symptom },
  ]
  const staleRead = anomalies(['stale-read', 'a'])
  const reusedOffset = anomalies(['inconsistent-offsets', 'a'])
  it.each([
    ['a stale read beside a loss', anomalies(['lost-write', 'a'], ['stale-read', 'a']), true, false],
    ['a stale read beside a loss without a key', anomalies(['lost-write'], ['stale-read', 'b']), true, false],
    ['a broken rule of Raft', anomalies(['lost-write', 'a'], ['committed-entries-differ']), true, false],
    ['a reused offset', reusedOffset, false, false],
    ['a reused offset with counted losses', { results: [{ ...reusedOffset.results[0], lostAtMs: {} }] }, true, true],
    ['a fact that shows a lost write', { results: [], facts: refuted('old-value') }, true, true],
    ['a fact that shows a stale read', { results: [], facts: refuted('stale') }, false, false],
    ['a loss that only the logs prove', { ...staleRead, totals: { lost: { count: 1 } } }, true, false],
    ["a plugin's loss", { results: [found({ name: 'order-gone', damage: 'lost' })] }, true, true],
    ["a plugin's duplicate", { results: [found({ name: 'paid-twice', damage: 'duplicated' })] }, false, false],
  ])('judges %s by what the run lost', (_, record, isExpected, isKnown) => {
    const given = { verdict: 'invalid', figures: {}, records: [{ verdict: 'invalid', ...record }] }
    const passes = (asked) => judgedRun(given, asked, () => ({ cause: '', witness: '' })).status === 'passed'
    expect(passes({ expected: expectationOf('invalid:any-loss') })).toBe(isExpected)
    expect(passes({ known: listing('any-loss') })).toBe(isKnown)
  })

  it('says that it does not accept what comes with a loss', () => {
    const causeWith = (known) => journal('lost stale', listing(known)).attempts[0].failure.cause
    expect(causeWith('any-loss')).toContain(
      'A loss can come with stale-read, but any-loss accepts only the loss itself.',
    )
    expect(causeWith('lost-write')).not.toContain('any-loss')
  })

  it.each(['valid', 'ofPlugin'])(
    "makes a plugin's known loss neither new nor gone against the baseline %s",
    (before) => {
      const result = combine([journal('ofPlugin', listing('any-loss'))])
      expect([result.status, changesSince(baselineOf(before), result)]).toEqual(['passed', []])
    },
  )

  it('is counted in the summary, while the result and a baseline keep the exact names', () => {
    const result = combine([journal('lost message', listing('any-loss'))])
    expect(suiteSummary(result)).toContain('any-loss in 1 of 1 run')
    expect(result.cells[0].runs[0].found).toEqual(['lost-write', 'lost-message'])
    expect(combine([withOldFailuresPassed(journal('message'), baselineOf('lost'))]).status).toBe('failed')
  })

  it('gets no warning, and stands only for anomalies that exist', () => {
    const warnings = []
    const known = listing([...ANOMALY_GROUPS].flat(2).join(' '))
    warnOfUnknownNames(known, [], { onMessage: (text) => warnings.push(text) })
    expect(warnings).toEqual([])
  })
})

describe('a known stale read', () => {
  it.each([
    ['valid', 'passed'],
    ['stale', 'passed'],
    ['lost', 'failed'],
    ['stale lost', 'failed'],
    ['open', 'unknown'],
    ['stale open', 'unknown'],
    ['partly', 'unknown'],
    ['staleOrLost', 'unknown'],
  ])('gives a run with the results "%s" the status %s, as one in the baseline does', (names, status) => {
    expect(combine([journal(names, KNOWN)]).status).toBe(status)
    expect(combine([withOldFailuresPassed(journal(names), baselineOf('stale'))]).status).toBe(status)
  })

  it.each([
    ['the run stopped at it', { stopped: { op: 1 } }],
    ['the script stopped early', { stopped: 'no leader' }],
    ['a fact is undecided', { facts: [{ name: 'write-survives', kind: 'held', status: 'unknown' }] }],
  ])('leaves the run unknown if %s', (_, more) => {
    const records = [{ verdict: 'invalid', results: [RESULTS.stale], ...more }]
    const run = judgedRun({ figures: {}, verdict: 'invalid', records }, { known: KNOWN }, () => ({
      cause: '',
      witness: '',
    }))
    expect(run).toMatchObject({ status: 'unknown', isUndecided: true })
  })

  it('may show in only one of two attempts at a seed', () => {
    const result = combine([journal('valid', KNOWN), journal('stale', KNOWN, 'b')])
    expect(result).toMatchObject({ status: 'passed', cells: [{ runs: [{ found: ['stale-read'] }] }] })
  })

  it('needs a reason, adds to those of the suite, and leaves the name of its cell alone', () => {
    for (const known of [['stale-read'], { 'stale-read': '' }]) expect(() => expandSuite({ known })).toThrow('a reason')
    const { cells } = expandSuite({ known: { a: 'b' }, include: [{ known: KNOWN }, { expect: 'invalid' }] })
    expect(cells.map(({ name, options }) => [name, options.known])).toEqual([
      ['default', { a: 'b', ...KNOWN }],
      ['expect=invalid', undefined],
    ])
  })
})

it.each([
  ['renamed', 'passed'],
  ['renamed stale', 'failed'],
  ['gone', 'failed'],
])('where release 0.4 excused nonlinearizable, a run with the results "%s" has %s', (names, status) => {
  expect(combine([journal(names, { nonlinearizable: 'a reason' })]).status).toBe(status)
  expect(combine([withOldFailuresPassed(journal(names), baselineOf('unnamed'))]).status).toBe(status)
})

it('a failure shows the witness of a hidden anomaly that the baseline does not excuse', () => {
  const [{ failure }] = withOldFailuresPassed(journal('lost hidden'), baselineOf('lost')).attempts
  expect(failure.witness).toContain('lost-update: both won (ops 3, 4')
})

describe('a baseline', () => {
  const summary = (before, now, known) => {
    const result = combine([journal(now, known)])
    return suiteSummary({ ...result, changes: changesSince(baselineOf(before), result) })
  }

  it('never lets an unknown run pass', () =>
    expect(combine([withOldFailuresPassed(journal('open'), baselineOf('open'))]).status).toBe('unknown'))

  it('serves if it has only the first anomaly of each run', () => {
    const old = { format: 1, cells: [{ name: 'c', status: 'failed', runs: [{ failure: { kind: 'stale-read' } }] }] }
    expect(combine([withOldFailuresPassed(journal('stale'), parseBaseline(old))]).status).toBe('passed')
  })

  it('keeps the remedy at the end of a long cause in the summary', () => {
    const result = combine([journal('lost')])
    result.cells[0].runs[0].failure.cause = `${'A write was lost. '.repeat(100)}Set acks to all.`
    expect(suiteSummary(result)).toContain('Set acks to all.')
  })

  it('divides the summary into what is new, known and gone', () => {
    expect(summary('stale', 'stale lost')).toMatch(/# New.*\n\n.*\(lost-write\)\n\n### Known\n\n.*\(stale-read\)/)
    expect(summary('lost', 'stale', KNOWN)).toMatch(
      /nothing\n\n### Known\n\n- stale-read in 1 of 1 run .*<https:\/\/bugs.example\/a_b>\.\n\n### Gone.*\n\n.*lost-write/,
    )
    expect(summary('lost', 'stale open', KNOWN)).not.toContain('Gone')
  })

  it('has a removed cell only if the suite has lost it', () => {
    expect(changesSince(baselineOf('stale'), { cells: [] })).toEqual([{ cell: 'c', change: 'removed cell' }])
    expect(changesSince(baselineOf('stale'), { cells: [], leftOut: ['c'] })).toEqual([])
  })
})
