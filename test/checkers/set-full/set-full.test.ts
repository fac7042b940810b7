/**
 * Tests each anomaly of sets next to similar valid histories, the cases in which too little was observed for a verdict,
 * and the statistics.
 */
import { describe, expect, it } from 'vitest'
import { setFull } from '../../../checkers/set-full/set-full.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import { SET_SCHEMA } from '../../../harness/workloads/set-schema.ts'
import { setHistory } from '../support/set-history.ts'

const RUN: RunFacts = { schema: SET_SCHEMA, requestedFaults: [], expectsFinalPhase: false }

const check = (picture: string, run: RunFacts = RUN) => setFull.check(setHistory(picture), run, DEFAULT_BUDGET)
const found = (picture: string) => {
  const { verdict, anomalies } = check(picture)
  return [verdict, ...anomalies.map(({ name, ops }) => `${name} ${ops}`)]
}

describe('an element of a set', () => {
  it('is reported as lost if it was acknowledged, and the reads that began after that do not return it', () => {
    const picture = `
      A: |-a1-| |-a2-|
      B:                |-r1-| |-r1-|`
    expect(found(picture)).toEqual(['invalid', 'lost-element 2,3,6,7'])
    expect(check(picture).anomalies[0]?.sentence).toBe(
      'the set: 2 was added by process 0 (calling n0 from 1.000 s to 1.500 s), but 2 reads that began after that did not show it, ' +
        'the last by process 1 (calling n1 from 2.500 s to 3.000 s); no read that began later did',
    )
  })

  it('is reported as lost even if its add had an unknown outcome, once a read has returned it', () => {
    const picture = `
      A: |-a1-| |-a2~
      B:               |-r1,2-| |-r1-|`
    expect(found(picture)).toEqual(['invalid', 'lost-element 3,4,5,6'])
    expect(check(picture).anomalies[0]?.sentence).toContain('2 was read by process 1 (calling n1')
  })

  it('is reported as lost only for the set that lost it', () => {
    const picture = `
      A: |-x/a1-| |-y/a1-|
      B:                   |-x/r1-| |-y/r_-|`
    expect(check(picture).anomalies).toMatchObject([{ name: 'lost-element', key: 'y' }])
  })

  it.each([
    [
      'the add overlaps the read',
      'A: |-a1-| |-a2---|\nB:              |-r1-|        \nC:                     |-r1,2-|',
    ],
    ['the add is of unknown outcome and was never seen', 'A: |-a1-| |-a2~\nB:               |-r1-| |-r1-|'],
    [
      'the read that showed it overlaps the one that did not',
      'A: |-a1-| |-a2~\nB:           |-r1,2-|\nC:           |--r1---|',
    ],
    ['the add failed', 'A: |-a1-| |-a2x-|\nB:                |-r1-|'],
  ])('is not reported as lost if %s', (_, picture) => {
    expect(found(picture)).toEqual(['valid'])
  })
})

describe('an element of a set', () => {
  it('is reported as stale if a read missed it after it was known, and a later read returns it', () => {
    const picture = `
      A: |-a1-|
      B:        |-r1-| |-r_-| |-r1-|`
    expect(found(picture)).toEqual(['invalid', 'stale-read 0,1,4,5,6,7'])
    expect(check(picture).stats).toMatchObject({
      stale: 1,
      stable: 0,
      staleMs: { max: 900 },
      worst: [{ key: null, element: 1, ms: 900 }],
    })
  })

  it('is not reported as stale if the read that missed it began before it was known', () => {
    expect(found('A: |-a1-|\nB:      |----r_---|\nC:        |-r1-|')).toEqual(['valid'])
  })
})

describe('a duplicate element', () => {
  it('is reported if one read returns an element more often than it was added', () => {
    const picture = 'A: |-a1-| |-a2-|\nB:                |-r1,2,1-| |-r1,2,1,1-|'
    expect(found(picture)).toEqual(['invalid', 'duplicate-element 0,1,6,7'])
    expect(check(picture).stats).toMatchObject({ duplicated: 1 })
  })

  it('is not reported if the element was added that many times', () => {
    expect(found('A: |-a1-| |-a1-|\nB:                |-r1,1-|')).toEqual(['valid'])
  })

  it('is reported if the second add definitely failed, or began only after the read', () => {
    expect(found('A: |-a1-| |-a1x-|\nB:                 |-r1,1-|')[1]).toMatch(/^duplicate-element/)
    expect(found('A: |-a1-|           |-a1-|\nB:          |-r1,1-|       |-r1,1-|')[1]).toBe(
      'duplicate-element 0,1,2,3',
    )
  })
})

describe('a read of an element that nobody added', () => {
  it.each([
    ['was never tried', 'A: |-a1-|\nB:         |-r1,9-|', 'garbage-read 2,3'],
    ['was tried only when the read was over', 'A: |-a1-|           |-a2-|\nB:         |-r1,2-|', 'garbage-read 2,3'],
    ['definitely failed', 'A: |-a1-| |-a2x-|\nB:                 |-r1,2-|', 'aborted-read 2,3,4,5'],
  ])('is reported if an add of that element %s', (_, picture, anomaly) => {
    expect(found(picture)).toEqual(['invalid', anomaly])
  })

  it.each([
    ['an add of it had begun', 'A: |-a1-|    |-a2--|\nB:         |-r1,2-|    |-r1,2-|'],
    ['an add of it is of unknown outcome', 'A: |-a1-| |-a2~\nB:                |-r1,2-|'],
    ['one of its adds failed and another did not', 'A: |-a1-| |-a2x-| |-a2-|\nB:                          |-r1,2-|'],
  ])('is not reported if %s', (_, picture) => {
    expect(found(picture)).toEqual(['valid'])
  })
})

describe('the verdict of set-full', () => {
  const FINAL: RunFacts = { ...RUN, expectsFinalPhase: true }
  it.each<readonly [string, string, RunFacts, RegExp]>([
    ['no read', 'A: |-a1-|', RUN, /no set was ever read/],
    ['no add', 'A: |-r_-|', RUN, /no element is known/],
    ['nothing that was added and read', 'A: |-a1~\nB:        |-r_-|', RUN, /no element is known/],
    ['an element never read', 'A: |-a1-|        |-a2-|\nB:        |-r1-|', RUN, /1 acknowledged element was never/],
    ['no final phase', 'A: |-a1-|\nB:        |-r1-|', FINAL, /final phase was never reached/],
    ['no read in the final phase', 'A: |-a1-|\nB:        |-r1-|\nC:              |-F-|', FINAL, /1 of 1 sets/],
    [
      'a set without a final read',
      'A: |-x/a1-| |-y/a1-|\nB:                     |-x/r1-| |-y/r1-|\nC:                            |-F-|',
      FINAL,
      /1 of 2 sets/,
    ],
  ])('is unknown for a history with %s', (_, picture, run, reason) => {
    expect(check(picture, run)).toMatchObject({ verdict: 'unknown', reason: expect.stringMatching(reason) })
  })

  it('is valid if every set was read in the final phase', () => {
    const picture = 'A: |-x/a1-|\nB:               |-x/r1-|\nC:           |-F-|'
    expect(check(picture, FINAL).verdict).toBe('valid')
  })

  it('does not depend on the budget, but is unknown if an op has a malformed value, which the reason names', () => {
    const history = setHistory('A: |-a1-|\nB:        |-r1-|')
    expect(setFull.check(history, RUN, { ...DEFAULT_BUDGET, steps: 1 })).toMatchObject({ verdict: 'valid' })
    expect(setFull.check(setHistory('A: |-afoo-|'), RUN, DEFAULT_BUDGET).reason).toMatch(/op 0: append of null|NaN/)
  })
})

it('set-full counts every element under exactly one fate', () => {
  const picture = `
    A: |-a1-| |-a2x-| |-a3~
    B:                   |-a4-| |-a5-|        |-a7-|
    C:                                 |-r1,4-|`
  expect(check(picture).stats).toMatchObject({
    adds: 6,
    acknowledged: 4,
    reads: 1,
    stable: 2,
    stale: 0,
    lost: 1,
    lostElements: '5',
    neverRead: 1,
    unseen: 1,
    failed: 1,
  })
})

it('set-full applies only to workloads with sets, even if their reads may be stale', () => {
  expect(setFull.applies(RUN)).toBe(true)
  expect(setFull.applies({ ...RUN, schema: {} })).toMatch(/no sets/)
  expect(setFull.applies({ ...RUN, readsMayBeOld: true })).toBe(true)
})
