/**
 * Tests each anomaly next to similar histories that are valid. test/checkers/support/register-notation.ts explains the
 * notation.
 */
import { describe, expect, it } from 'vitest'
import { acknowledgedWrites } from '../../../checkers/acknowledged-writes/acknowledged-writes.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import { REGISTER_SCHEMA } from '../../../harness/workloads/register-schema.ts'
import { versionedHistory } from '../support/register-history.ts'

const RUN: RunFacts = {
  schema: REGISTER_SCHEMA,
  model: 'versioned-register',
  requestedFaults: [],
  expectsFinalPhase: false,
}

const check = (picture: string) => acknowledgedWrites.check(versionedHistory(picture), RUN, DEFAULT_BUDGET)
const found = (picture: string) => {
  const { verdict, anomalies } = check(picture)
  return [verdict, ...anomalies.map(({ name, ops }) => `${name} ${ops}`)]
}

describe('a lost write', () => {
  it('is reported if all final reads miss an acknowledged write', () => {
    const picture = `
      A: |-w1@5-| |-w2@7-|
      F:                   |-r1@5-| |-r1@5-|`
    expect(found(picture)).toEqual(['invalid', 'lost-write 2,3,7,8'])
    expect(check(picture).anomalies[0]?.sentence).toBe(
      'the register: revision 7 was acknowledged to process 0 (calling n0 from 1.200 s to 1.900 s), but process 5 ' +
        '(calling n5 from 3.000 s to 3.700 s), which began after that, saw revision 5 (the last of 2 that missed it); ' +
        'nothing that began later saw it or a later one',
    )
    expect(check(picture).stats).toMatchObject({ acknowledged: 2, observed: 2, observedAfterwards: 2, lost: 1 })
  })

  it.each([
    ['an applied compare-and-set', 'A: |-w1@5-| |-c1,2@7-|\nF:                      |-r1@5-|'],
    ['a refused compare-and-set that missed it', 'A: |-w1@5-| |-w2@7-|\nF:                    |-c3,4!1@5-|'],
    ['a register that seems never written', 'A: |-w1@5-| |-w2@7-|\nF:                    |-r_@0-|'],
  ])('is reported in a history with %s', (_, picture) => {
    expect(found(picture)[1]).toBe('lost-write 2,3,5,6')
  })

  it('is reported with its key, and other keys do not affect it', () => {
    const picture = 'A: |-a/w1@5-| |-b/w2@7-|\nF:                       |-a/r1@5-| |-b/r_@0-|'
    expect(check(picture).anomalies).toMatchObject([{ name: 'lost-write', key: 'b' }])
  })

  it.each([
    [
      'the read overlaps the write',
      'A: |-w1@5-| |-w2@7--|\nB:               |-r1@5-|\nC:                        |-r2@7-|',
    ],
    ['it was never acknowledged', 'A: |-w1@5-| |-w2@7~\nB:                   |-r1@5-|'],
    ['it failed', 'A: |-w1@5-| |-w2@7x-|\nB:                      |-r1@5-|'],
    ['a later one replaced it', 'A: |-w1@5-| |-w2@7-|\nB:          |-w3@9-|\nC:                    |-r3@9-|'],
    ['it is of another key', 'A: |-a/w1@5-| |-b/w2@7-|\nB:                       |-a/r1@5-|'],
  ])('is not reported for a write if %s', (_, picture) => {
    expect(found(picture)).toEqual(['valid'])
  })
})

describe('a write or compare-and-set', () => {
  it('loses an earlier acknowledged write if it gets no higher revision, whatever later reads show', () => {
    const picture = `
      A: |-w1@7-|
      B:          |-w2@5-| |-r1@7-|`
    expect(found(picture)).toEqual(['invalid', 'lost-write 0,1,2,3,4,5'])
    expect(check(picture).anomalies[0]?.sentence).toMatch(
      /got revision 5, not a higher one\. Yet process 1 .* still saw the first write$/,
    )
    expect(found('A: |-w1@7-|\nB:          |-w2@7-|')[1]).toBe('lost-write 0,1,2,3')
    expect(found('A: |-w1@7-|\nB:          |-c1,2@6-|')[1]).toBe('lost-write 0,1,2,3')
  })

  it('gives the verdict unknown if it overlaps another write or has a higher revision, and nothing is read', () => {
    expect(found('A: |-w1@7--|\nB:       |-w2@5-|')).toEqual(['unknown'])
    expect(found('A: |-w1@5-|\nB:          |-w2@7-|')).toEqual(['unknown'])
  })

  it('counts as a read of the value that it replaced, which somebody must have written', () => {
    expect(found('A: |-w1@5-| |-c9,2@7-|')).toEqual(['invalid', 'garbage-read 2,3'])
    expect(found('A: |-w1@5-| |-w9@6x-| |-c9,2@7-|')[1]).toBe('aborted-read 2,3,4,5')
  })
})

describe('a stale read', () => {
  it('is reported if a read misses an acknowledged write that a later read shows', () => {
    const picture = `
      A: |-w1@5-| |-w2@7-|
      B:                    |-r1@5-| |-r2@7-|`
    expect(found(picture)).toEqual(['invalid', 'stale-read 2,3,4,5,6,7'])
    expect(check(picture).anomalies[0]?.sentence).toContain('revision 7 was seen later by process 1')
  })
})

describe('a read of a value that nobody can have written', () => {
  it.each([
    ['was never tried', 'A: |-w1@5-|\nB:            |-r9@6-|', 'garbage-read 2,3'],
    ['was tried only afterwards', 'A: |-w1@5-|            |-w2@7-|\nB:            |-r2@7-|', 'garbage-read 2,3'],
    ['definitely failed', 'A: |-w1@5-| |-w2@6x-|\nB:                      |-r2@6-|', 'aborted-read 2,3,4,5'],
  ])('is reported if a write of that value %s', (_, picture, anomaly) => {
    expect(found(picture)[1]).toBe(anomaly)
  })

  it.each([
    ['is under way', 'A: |-w1@5-|     |-w2@7--|\nB:            |-r2@7-|'],
    ['is of unknown outcome', 'A: |-w1@5-| |-w2@7~\nB:                     |-r2@7-|'],
    ['is a compare-and-set', 'A: |-w1@5-| |-c1,2@7-|\nB:                      |-r2@7-|'],
  ])('is not reported if the operation that writes the value %s', (_, picture) => {
    expect(found(picture)).toEqual(['valid'])
  })
})

it('acknowledged-writes gives unknown if nothing was read after an acknowledged write, but never for its budget', () => {
  expect(check('A: |-r_@0-| |-w1@5-|').reason).toMatch(/nothing was read after/)
  const history = versionedHistory('A: |-w1@5-| |-r1@5-|')
  expect(acknowledgedWrites.check(history, RUN, { ...DEFAULT_BUDGET, steps: 3 }).verdict).toBe('valid')
})

it('acknowledged-writes applies only to versioned registers, even if their reads may be stale', () => {
  expect(acknowledgedWrites.applies(RUN)).toBe(true)
  const { model: _, ...withoutModel } = RUN
  expect(acknowledgedWrites.applies(withoutModel)).toMatch(/no registers/)
  expect(acknowledgedWrites.applies({ ...RUN, model: 'register' })).toMatch(/no registers/)
  expect(acknowledgedWrites.applies({ ...RUN, readsMayBeOld: true })).toBe(true)
})
