import { describe, expect, it } from 'vitest'
import { expectationOf } from '../../../harness/core/option-values.ts'
import { comparisonText, meetsExpectation } from '../../../harness/core/results/expectation.ts'
import { namesOf, namingOf } from '../../../harness/core/verdict.ts'

const recordOf = (found) => ({
  results: [{ anomalies: found.flatMap((each) => (each.status ? [] : each.name ? each : { name: each })) }],
  facts: found.filter(({ status }) => status),
})
const meets = (name, found) => meetsExpectation(expectationOf(`invalid:${name}`), 'invalid', [recordOf(found)])
const refuted = (name, symptom) => ({ name, symptom, kind: 'held', status: 'refuted' })
const REACHED = { name: 'leader-killed', kind: 'reached', status: 'proved' }
const RENAMED_TWICE = namingOf(namingOf({ name: 'nonlinearizable' }, 'stale-read'), 'lost-write')

describe('an expected finding', () => {
  const [CRASH, OTHER_CRASH] = ['crash-wal-00000a', 'crash-log-00000b']

  it.each([
    ['needed-restart', ['needed-restart', CRASH], {}, false],
    ['needed-restart', ['needed-restart', 'unexpected-exit'], {}, false],
    ['needed-restart', ['needed-restart', CRASH], { [CRASH]: 'why' }, true],
    [CRASH, [CRASH, OTHER_CRASH], {}, false],
    [CRASH, [CRASH, 'unexpected-exit'], {}, false],
    ['crash', [CRASH, OTHER_CRASH], {}, true],
    ['unexpected-exit', [CRASH, 'unexpected-exit'], {}, false],
    ['unexpected-exit', [CRASH, 'unexpected-exit'], { [CRASH]: 'why' }, true],
  ])('%s is compared with %j, beside the known %j, and is met: %s', (code, kinds, known, isMet) => {
    expect(meetsExpectation(expectationOf(`unknown:${code}`), 'unknown', [], { kinds, deaths: kinds, known })).toBe(
      isMet,
    )
  })
})

describe('an expected anomaly', () => {
  it.each([
    ['stale-read', ['stale-read', 'lost-write']],
    ['stale-read', [RENAMED_TWICE]],
    ['stale-read', ['stale-read', 'lost-update']],
    ['stale-read', ['stale-read', 'long-outage']],
    ['stale-read', ['stale-read', 'assertion-failed']],
    ['stale-read', ['stale-read', 'of-a-plugin']],
    ['stale-read', ['stale-read', REACHED, refuted('write-survives', 'missing')]],
    ['lost-write', ['lost-write', 'garbage-read']],
    ['lost', ['lost', 'duplicate-message']],
    ['any-loss', ['lost', 'delivered-though-failed']],
    ['any-duplicate', ['duplicate', 'lost-write']],
    ['write-skew', ['write-skew', 'fractured-read']],
    ['read-is-fresh', [REACHED, refuted('read-is-fresh', 'stale'), 'lost-write']],
  ])('%s does not excuse the rest of %j', (name, found) => {
    expect(meets(name, found)).toBe(false)
  })

  it.each([
    ['stale-read', ['stale-read', 'nonlinearizable', 'read-not-confirmed']],
    ['lost-write', ['lost-write', 'stale-read', 'lost-update', 'committed-entry-lost', 'node-crashed']],
    ['lost-update', ['lost-update', { name: 'lost-write', restates: 'lost-update' }]],
    ['lost-write', ['lost-write', { name: 'garbage-read', isOfRefusal: true }]],
    ['nonlinearizable', [RENAMED_TWICE]],
    ['lost-update', ['lost-update', 'write-skew']],
    ['of-a-plugin', ['of-a-plugin']],
    ['entry-survives', [REACHED, refuted('entry-survives'), 'lost-write', 'states-differ']],
    ['read-is-fresh', [REACHED, refuted('read-is-fresh', 'stale'), 'stale-read']],
    ['write-survives', [REACHED, refuted('write-survives', 'missing'), 'lost-write']],
  ])('%s accepts %j, which one defect explains', (name, found) => {
    expect(meets(name, found)).toBe(true)
  })

  it('does not excuse a loss in another attempt whose record was not kept', () => {
    const expected = expectationOf('invalid:stale-read')
    const kinds = ['stale-read', 'lost-write']
    expect(meetsExpectation(expected, 'invalid', [recordOf(['stale-read'])], { kinds })).toBe(false)
    expect(comparisonText(expected, 'invalid', kinds)).toContain('An expected anomaly excuses no worse one')
  })
})

it('an anomaly that is renamed twice keeps all its names', () => {
  expect(namesOf(RENAMED_TWICE)).toEqual(['lost-write', 'stale-read', 'nonlinearizable'])
})
