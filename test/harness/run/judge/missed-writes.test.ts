/** The damage of a missed write is named from every stored answer, and not only from those that a checker needed. */
import { describe, expect, it } from 'vitest'
import { compose } from '../../../../checkers/compose.ts'
import { because } from '../../../../harness/core/doubts/doubt.ts'
import { beforeEpilogue } from '../../../../harness/core/history/before-closing.ts'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { expectableIn } from '../../../../harness/core/results/expectation.ts'
import { totalsOf } from '../../../../harness/core/results/totals.ts'
import { undecided } from '../../../../harness/core/verdict.ts'
import { withNamedDamage } from '../../../../harness/run/judge/missed-writes.ts'
import { isKnown } from '../../../../harness/suite/judged-run.ts'
import { diagnosisOf } from '../../../../reports/diagnosis/diagnosis.ts'
import { findingGroups } from '../../../../reports/doubt-sentences.ts'
import { htmlReport } from '../../../../reports/html/page.ts'
import { indexRow } from '../../../../reports/index-row.ts'
import { junitReport } from '../../../../reports/junit.ts'
import { recordOf } from '../../../support/sample-run.ts'

/**
 * Builds a history of one operation a second. A step is `final`, `turn n2`, or an operation such as `n1 w 5`, `n1 r 5`, `n1 w 5 ?` with an
 * unknown outcome, `n1 w 5@7` with a revision, or `n1 w b/5` on another key. A read of a set lists its elements, as in `n1 r [1,2]`.
 */
function historyOf(steps) {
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
    const op = { process, node, key, f: { w: 'write', r: 'read', add: 'add' }[verb] }
    add({ ...op, type: 'invoke', value: verb === 'r' ? null : value })
    add({ ...op, type: isUnknown ? 'info' : 'ok', value: revision ? [Number(revision), value] : value })
  }
  return builder.finish()
}

/** The checkers see the history up to the epilogue, as they do if it already shows a violation. */
function judged(steps, { hasWaited = true, more = [] } = {}) {
  const whole = historyOf(steps)
  const history = beforeEpilogue(whole)
  const model = steps.includes('@') ? 'versioned-register' : steps.includes('add') ? 'set' : 'cas-register'
  const facts = { schema: {}, model, requestedFaults: [], expectsFinalPhase: true }
  const checked = [...compose(['linearizability', 'acknowledged-writes'], history, facts), ...more]
  const base = recordOf({ history })
  const scenario = { ...base.scenario, nodes: 3 }
  const closing = hasWaited ? { patienceMs: 1, ops: 0, served: { fromNs: 0, toNs: 0 } } : undefined
  const results = withNamedDamage({ scenario, results: checked, closing }, whole)
  const record = { ...base, scenario, results, verdict: 'invalid' }
  return { record, history, ...diagnosisOf(record, history) }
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
