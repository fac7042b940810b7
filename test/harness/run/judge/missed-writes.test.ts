/** The damage of a missed write is named from every stored answer, and not only from those that a checker needed. */
import { describe, expect, it } from 'vitest'
import { compose } from '../../../../checkers/compose.ts'
import { because } from '../../../../harness/core/doubts/doubt.ts'
import { beforeEpilogue, shownHistory } from '../../../../harness/core/history/before-closing.ts'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { groupedAnomaly } from '../../../../harness/core/results/anomaly-groups.ts'
import { expectableIn } from '../../../../harness/core/results/expectation.ts'
import { isKnown } from '../../../../harness/core/results/known.ts'
import { totalsOf } from '../../../../harness/core/results/totals.ts'
import { undecided } from '../../../../harness/core/verdict.ts'
import { withNamedDamage } from '../../../../harness/run/judge/missed-writes.ts'
import { diagnosisOf } from '../../../../reports/diagnosis/diagnosis.ts'
import { findingGroups } from '../../../../reports/finding-rows.ts'
import { htmlReport } from '../../../../reports/html/page.ts'
import { indexRow } from '../../../../reports/index-row.ts'
import { junitReport } from '../../../../reports/junit.ts'
import { recordOf } from '../../../support/sample-run.ts'

/** The checker set-full knows a set's operations by these names. */
const LIST_FUNCTIONS = { r: 'read-list', add: 'append' }

/**
 * Builds a history of one operation a second. A step is `final`, `turn n2`, or an operation such as `n1 w 5`, `n1 r 5`, `n1 w 5 ?` with an
 * unknown outcome, `n1 w 5@7` with a revision, or `n1 w b/5` on another key. A read of a set lists its elements, as in `n1 r [1,2]`.
 */
function historyOf(steps, asLists) {
  const builder = new HistoryBuilder()
  const add = (op) => builder.add({ index: builder.length, time: builder.length * 5e8, ...op })
  const mark = (value) => add({ process: 'nemesis', type: 'info', f: 'phase', value })
  for (const [process, step] of steps.split('; ').entries()) {
    const [node, verb, text, isUnknown] = step.split(' ')
    if (node === 'turn') mark({ phase: 'epilogue' })
    if (node === 'final' || node === 'turn') {
      mark({ phase: 'final', ...(verb && { leader: verb }) })
      continue
    }
    const [, key = 'a', json, revision] = /^(?:(\w)\/)?([^@]+)@?(\d+)?$/.exec(text)
    const value = JSON.parse(json)
    const op = { process, node, key, f: (asLists ? LIST_FUNCTIONS : { w: 'write', r: 'read', add: 'add' })[verb] }
    const answer = revision || op.f === 'read-list' ? [Number(revision ?? 0), value] : value
    add({ ...op, type: 'invoke', value: verb === 'r' ? null : value })
    add({ ...op, type: isUnknown ? 'info' : 'ok', value: answer })
  }
  return builder.finish()
}

/** The checkers see the history up to the epilogue, as they do if it already shows a violation. */
function judged(steps, { hasWaited = true, more = [], checkers = ['linearizability', 'acknowledged-writes'] } = {}) {
  const whole = historyOf(steps, checkers.includes('set-full'))
  const history = beforeEpilogue(whole)
  const model = steps.includes('@') ? 'versioned-register' : steps.includes('add') ? 'set' : 'cas-register'
  const facts = { schema: { append: {}, 'read-list': {} }, model, requestedFaults: [], expectsFinalPhase: true }
  const checked = [...compose(checkers, history, facts), ...more]
  const base = recordOf({ history })
  const scenario = { ...base.scenario, nodes: 3 }
  const closing = hasWaited ? { patienceMs: 1, ops: 0, served: { fromNs: 0, toNs: 0 } } : undefined
  const name = (results = checked) => withNamedDamage({ scenario, results, closing }, whole)
  const results = name()
  const record = { ...base, scenario, results, verdict: 'invalid' }
  return { record, history, name, ...diagnosisOf(record, shownHistory(whole, results)) }
}

const WRITES = 'n1 w 1; n1 w 2'
const finals = (...values) => `final; ${values.map((value, at) => `n${at + 1} r ${value}`).join('; ')}`
const turns = (...values) => values.map((value, at) => `turn n${at + 1}; n1 r ${value}`).join('; ')
const [LOST, DIFFER] = ['An acknowledged write was lost', 'The replicas differ']
const [STALE, MISSED] = ['A client read an old value', 'A read missed an acknowledged write']
const FORWARDED = `${WRITES}; ${finals(1, 1, 1)}; ${turns(2, 1, 2)}`

describe('a write that a read missed', () => {
  it.each([
    ['no replica has it', LOST, `${WRITES}; ${finals(1, 1, 1)}`, 'No later answer shows 2.'],
    ['some replicas have it', DIFFER, `${WRITES}; ${finals(2, 2, 1)}`, 'n1 and n2 returned 2, but n3 returned 1.'],
    [
      'all replicas differ',
      DIFFER,
      `${WRITES}; ${finals(2, 1, 'null')}`,
      'but n2 returned 1 and n3 returned no value.',
    ],
    ['all replicas have it', STALE, `${WRITES}; n2 r 1; ${finals(2, 2, 2)}`, 'Later, n1, n2 and n3 returned 2.'],
    ['it was overwritten', MISSED, `${WRITES}; n2 r 1; n3 w 3; ${finals(3, 3, 3)}`, 'still got 1 from n2.'],
    ['a replica gave no answer', MISSED, `${WRITES}; n3 r 1; ${finals(2, 2)}`, 'Later, n1 and n2 returned 2.'],
    ['later leaders have it', DIFFER, FORWARDED, 'n1 and n3 returned 2, but n2 returned 1.'],
    ['all later leaders have it', STALE, `${WRITES}; ${finals(1, 1, 1)}; ${turns(2, 2, 2)}`, 'n2 and n3 returned 2.'],
    ['no later leader has it', LOST, `${WRITES}; ${finals(1, 1, 2)}; ${turns(1, 1, 1)}`, ''],
    [
      'a late write explains the last answer',
      MISSED,
      `${WRITES}; n2 r 1; n3 w 3 ?; ${finals(2, 2, 3)}`,
      'Later, n1 and n2 returned 2.',
    ],
    [
      'a later leader has the element',
      DIFFER,
      `n1 add 1; n1 add 2; ${finals('[1]', '[1]', '[1]')}; ${turns('[1]', '[2,1]', '[1,2]')}`,
      'n1 returned it without the element 2, but n2 and n3 returned it with the element 2.',
    ],
    ['a reused revision proves the loss', LOST, `n1 w 1@5; n2 w 2@4; n1 w 3@6; ${finals('3@6', '3@6', '3@6')}`, ''],
    [
      'one replica counts revisions by itself',
      DIFFER,
      `n1 w b/9@4; n1 w 1@5; n2 w 2@3; ${finals('2@6', '2@3', '2@6')}; n1 r b/9@4; n2 r b/null@0`,
      'of key b, n1 returned 9 at revision 4, but n2 returned no value.',
    ],
  ])('if %s, has the headline "%s"', (_, headline, steps, ending) => {
    const result = judged(steps)
    expect([result.headline, result.what.slice(result.what.length - ending.length)]).toEqual([headline, ending])
    expect(Boolean(totalsOf(result.record).lost?.count)).toBe(headline === LOST)
    expect(indexRow(['a', 'b'], result.record).found).toBe(headline)
  })

  it('may be on a replica that is only late, if the run did not wait for it', () => {
    expect(judged(`${WRITES}; ${finals(2, 2, 1)}`, { hasWaited: false }).headline).toBe(MISSED)
  })

  it('may be on a replica that is only late, if its position stayed behind', () => {
    const more = [undecided('recovery', because('replica-behind', 'n3 has applied 1 of 2 entries'))]
    expect(judged(`${WRITES}; ${finals(2, 2, 1)}`, { more }).headline).toBe(MISSED)
  })

  it('is renamed if it is lost, so that a known stale read does not accept it', () => {
    const { lead, record } = judged(`${WRITES}; ${finals(1, 1, 2)}; ${turns(1, 1, 1)}`)
    expect(lead.anomaly).toMatchObject({ name: 'lost-write', formerName: 'stale-read' })
    expect(expectableIn(record)).toContain('stale-read')
    expect(isKnown(lead.anomaly, { 'stale-read': 'known' })).toBe(false)
    expect(isKnown({ name: 'lost-write', restates: 'stale-read' }, { 'stale-read': 'known' })).toBe(false)
  })
})

const anomaliesOf = ({ record }) => record.results.flatMap(({ anomalies }) => anomalies)
const isOnlyStale = (result) => anomaliesOf(result).every((each) => isKnown(each, { 'stale-read': 'known' }))
const everywhere = (value) => `${finals(value, value, value)}; ${turns(value, value, value)}`
const AS_SET = { checkers: ['set-full'] }
const READ_AND_LOST = 'A write that a client had read was lost'

describe('a loss behind a stale read', () => {
  const behind = (...values) => `${WRITES}; n2 r 1; n1 w 3; ${finals(3, 3, 3)}; ${turns(...values)}`
  const otherKey = `${WRITES}; n2 r 1; n1 w b/7; ${finals(2, 2, 2)}; ${turns('b/null', 'b/null', 'b/null')}`
  const ofSet = `n1 add 1; n2 r []; n1 add 2; ${finals('[1,2]', '[1,2]', '[1,2]')}; ${turns('[1]', '[1]', '[1]')}`

  it.each([
    ['only the turns show it', behind(2, 2, 2), 'lost-write', {}],
    ['it is on another key', otherKey, 'lost-write', {}],
    ['it is an element of a set', ofSet, 'lost-element', AS_SET],
    [
      'a write of unknown outcome was read before',
      `n1 w 1; n1 w 5 ?; n1 r 5; n1 w 2; ${everywhere(5)}`,
      'lost-write',
      {},
    ],
  ])('names the run if %s', (_, steps, name, options) => {
    const result = judged(steps, options)
    expect(result.lead.anomaly).toMatchObject({ name, replicas: { damage: 'lost' } })
    expect([totalsOf(result.record).lost.count, isOnlyStale(result)]).toEqual([1, false])
    expect(result.name(result.record.results)).toEqual(result.record.results)
  })

  it('names the run if the element that the checker took for lost came back', () => {
    const steps = `n1 add 1; n1 add 2; n1 add 3; ${finals('[1]', '[1]', '[1]')}; ${turns('[1,2]', '[1,2]', '[1,2]')}`
    expect(judged(steps).headline).toBe(LOST)
  })

  it('says whose turn showed it', () => {
    expect(judged(behind(2, 2, 2)).lead.anomaly.cause).toContain('ordeal had made n1 the leader')
  })

  it.each([
    ['one replica has the write', behind(2, 3, 2), {}],
    ['one replica had no turn', behind(2, 2), {}],
    ['the run did not wait for the replicas', behind(2, 2, 2), { hasWaited: false }],
    ['the write of unknown outcome was not read before', `${WRITES}; n2 r 1; n1 w 5 ?; n1 w 3; ${everywhere(5)}`, {}],
    [
      'two writes wrote the value that was read',
      `${WRITES}; n2 r 1; n1 w 5 ?; n1 w 5 ?; n1 r 5; n1 w 3; ${everywhere(5)}`,
      {},
    ],
    ['nobody read the write of unknown outcome', `${WRITES}; n2 r 1; n1 w 3 ?; ${everywhere(2)}`, {}],
  ])('is not proved if %s', (_, steps, options) => {
    expect(isOnlyStale(judged(steps, options))).toBe(true)
  })
})

describe('a write that was only read', () => {
  it.each([
    ['with revisions', `n1 w 1@1; n1 w 2 ?; n2 r 2@2; ${everywhere('1@1')}`],
    ['without revisions', `n1 w 1; n1 w 2 ?; n2 r 2; ${everywhere(1)}`],
    ['behind a stale read', `${WRITES}; n2 r 1; n1 w 3 ?; n2 r 3; ${everywhere(2)}`],
  ])('is lost if no replica has it, %s', (_, steps) => {
    const result = judged(steps)
    expect([result.headline, result.lead.anomaly.name]).toEqual([READ_AND_LOST, 'vanished-effect'])
    expect([isOnlyStale(result), totalsOf(result.record).lost?.isExact === true]).toEqual([false, false])
  })

  it('does not hide the loss of an acknowledged write', () => {
    const steps = `n1 add 1 ?; n2 r [1]; n1 add 2; ${finals('[2]', '[2]', '[2]')}; ${turns('[]', '[]', '[]')}`
    expect(judged(steps, AS_SET).lead.anomaly.sentence).toContain('the write of 2 was acknowledged')
  })

  it('is not called acknowledged if it was overwritten', () => {
    const { headline } = judged(`n1 w 1; n1 w 2 ?; n2 r 2; n3 r 1; n1 w 3; ${everywhere(3)}`)
    expect(headline).toBe('A read missed a write that a client had read')
  })

  it('is not reported as gone if a later leader returns it', () => {
    const steps = `n1 add 1; n1 add 2 ?; n1 r [1,2]; ${finals('[1]', '[1]', '[1]')}; ${turns('[1,2]', '[1]', '[1]')}`
    const { headline, what } = judged(steps, AS_SET)
    expect(headline).toBe(DIFFER)
    expect(what).toMatch(
      /^Key 'a': a read had returned 2 by 2.500 s, but a read that began at 5.500 s on n3 did not show it\./,
    )
  })
})

it('naming the damage searches the last answers no more often if more elements are missing', () => {
  const searchesFor = (length) => {
    const all = Array.from({ length }, (_, at) => at + 1)
    const [half, whole] = [all.slice(0, length / 2), all].map((each) => JSON.stringify(each))
    const adds = all.map((each) => `n1 add ${each}`).join('; ')
    const { name } = judged(`${adds}; ${finals(half, half, half)}; ${turns(half, whole, whole)}`, AS_SET)
    const { includes } = Array.prototype
    let searches = 0
    Array.prototype.includes = function (...sought) {
      if (this.length >= length / 2) searches++
      return includes.apply(this, sought)
    }
    try {
      name()
    } finally {
      Array.prototype.includes = includes
    }
    return searches
  }
  expect(searchesFor(200)).toBeLessThanOrEqual(searchesFor(100))
})

describe('a run whose replicas differ', () => {
  it('keeps the name that its checker gave, and no report says that the write is gone', () => {
    const { record, history } = judged(FORWARDED)
    expect(expectableIn(record)).toEqual(expect.arrayContaining(['lost-write', 'any-loss']))
    for (const report of [junitReport(record), htmlReport(record, history)]) {
      expect(report).toContain(DIFFER)
      expect(report).not.toMatch(/no later (read|answer)|was lost|is gone/i)
    }
  })

  it('is not advised to wait longer', () => {
    const more = [undecided('closing', because('replica-behind', 'n3 still differed'))]
    const [{ remedy }] = findingGroups(judged(`${WRITES}; ${finals(2, 2, 1)}`, { more }).record)
    expect(remedy).toBe('Look for the cause in the log of the node that differs.')
  })
})

it.each([
  ['its revisions', 'n1 w 156@67; n1 w 77@78; n2 r 156@67', /77 \(revision 78\) .* got 156 \(revision 67\) from n2/],
  ['when the key held it', 'n1 w 156; n1 w 77; n2 r 156', /got 156 from n2, which the key already held at 0.500 s/],
])('an example in which the old value looks newer gives %s', (_, steps, proof) => {
  expect(judged(steps).what).toMatch(proof)
})

describe('the loss behind a stale read', () => {
  const everywhere = (value) => `final; n1 r ${value}; n2 r ${value}; n3 r ${value}`

  it('is not claimed if the replicas have a value of unknown origin, which may have replaced the write', () => {
    const { record } = judged(`n1 w 1; n1 w 2; n2 r 1; ${everywhere(3)}`)
    expect(record.results.flatMap(({ anomalies }) => anomalies).map(({ name }) => name)).not.toContain('lost-write')
  })

  it('belongs to the group any-loss, even if the write was only read', () => {
    const { record, lead } = judged(`n1 w 1@1; n1 w 2 ?; n2 r 2@2; ${everywhere('1@1')}`)
    expect(groupedAnomaly(lead.anomaly, record.results[0])).toMatchObject({
      name: 'vanished-effect',
      group: 'any-loss',
    })
  })
})
