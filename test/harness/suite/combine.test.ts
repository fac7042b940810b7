import { describe, expect, it } from 'vitest'
import { changesSince } from '../../../harness/suite/baseline.ts'
import { combine } from '../../../harness/suite/combine.ts'
import type { JournalEntry, SuiteJournal } from '../../../harness/suite/journal.ts'
import { suiteJunit } from '../../../reports/suite/junit.ts'
import { suitePage } from '../../../reports/suite/page.ts'
import { suiteSummary } from '../../../reports/suite/summary.ts'
import { elements, parseXml } from '../../support/well-formed-xml.ts'

const PASSED = { cell: 0, seed: 1, verdict: 'valid', status: 'passed', seconds: 1 } as const
const ERROR = { cell: 0, seed: 1, error: 'no disk', mayRetry: true } as const
const BROKEN = { cell: 0, seed: 1, error: 'a plugin threw' }
const CUT_OFF = { cell: 0, seed: 2, cutOff: true, seconds: 2 } as const
const HUNG = { ...CUT_OFF, seconds: 60 }

function failed(text: string, seed = 1): JournalEntry {
  return {
    ...PASSED,
    seed,
    verdict: 'invalid',
    status: 'failed',
    folder: text,
    failure: { kind: text, cause: text, witness: text, repeat: text },
  }
}

function journal(id: string, attempts: readonly JournalEntry[], seeds?: readonly number[], name = 'c'): SuiteJournal {
  const plan = { name, file: name, identity: {}, cells: [{ name, line: 1, ...(seeds && { seeds }) }] }
  return { id, directory: id, plan, shard: { index: 1, total: 1 }, attempts, isFinished: true }
}

describe('the combined result of shard journals', () => {
  it.each<[string, [SuiteJournal, ...SuiteJournal[]], string]>([
    ['an error followed by a successful retry', [journal('a', [ERROR, PASSED], [1])], 'passed'],
    ['a given seed that was cut off', [journal('a', [PASSED, CUT_OFF], [1, 2])], 'incomplete'],
    ['a further drawn seed that was cut off', [journal('a', [PASSED, CUT_OFF])], 'passed'],
    ['the only drawn seed that was cut off', [journal('a', [CUT_OFF])], 'incomplete'],
    ['a drawn seed with an error', [journal('a', [ERROR, { ...PASSED, seed: 2 }])], 'incomplete'],
    [
      'an error at a drawn seed, in a shard that ran again',
      [journal('a', [ERROR]), journal('b', [{ ...PASSED, seed: 2 }])],
      'passed',
    ],
    [
      'an error of a plugin, and a rerun of its seed',
      [journal('a', [BROKEN], [1]), journal('b', [PASSED], [1])],
      'unknown',
    ],
    ['a drawn seed that hung', [journal('a', [PASSED, HUNG])], 'incomplete'],
    ['a drawn seed that hung, and a rerun', [journal('a', [HUNG]), journal('b', [PASSED])], 'incomplete'],
    ['a pass that a rerun did not reach', [journal('a', [PASSED], [1]), journal('b', [], [1])], 'incomplete'],
    ['a pass at a drawn seed that a rerun did not reach', [journal('a', [PASSED]), journal('b', [])], 'incomplete'],
    ['a failure that a rerun did not reach', [journal('a', [failed('x')]), journal('b', [])], 'failed'],
    [
      'a pass of a killed shard, and a rerun',
      [{ ...journal('a', [PASSED], [1]), isFinished: false }, journal('b', [], [1])],
      'passed',
    ],
    ['a shard that was killed', [{ ...journal('a', [PASSED]), isFinished: false }], 'incomplete'],
    ['a failure and a missing seed', [journal('a', [failed('x')], [1, 2])], 'failed'],
    ['two attempts that agree', [journal('a', [PASSED]), journal('b', [PASSED])], 'passed'],
    [
      'two simulated histories of one seed',
      [journal('a', [{ ...PASSED, fingerprint: 'x' }]), journal('b', [{ ...PASSED, fingerprint: 'y' }])],
      'unknown',
    ],
  ])('has the right status with %s', (_, journals, status) => {
    const result = combine(journals)
    expect(result.status).toBe(status)
    expect(/<(failure|error)/.test(suiteJunit(result))).toBe(status !== 'passed')
  })

  it('notes that a shard ran more than once', () => {
    expect(combine([journal('a', [PASSED]), journal('b', [PASSED])]).notes).toEqual(['the suite ran 2 times: a, b'])
  })

  it('keeps a failure that other attempts did not show', () => {
    expect(combine([journal('a', [PASSED]), journal('b', [failed('x')]), journal('c', [PASSED])])).toMatchObject({
      status: 'failed',
      problems: ['c, seed 1: two attempts disagree: invalid in b, valid in a'],
    })
  })

  it.each([
    [PASSED, PASSED, []],
    [PASSED, failed('x'), ['new failure']],
    [failed('y'), failed('x'), ['new failure']],
    [failed('x'), failed('x', 2), ['still fails']],
    [failed('x'), PASSED, ['no longer fails']],
    [failed('x'), ERROR, ['no longer complete']],
  ])('reports the changes since a baseline: %#', (before, now, changes) => {
    const found = changesSince(combine([journal('a', [before])]), combine([journal('b', [now])]))
    expect(found.map(({ change }) => change)).toEqual(changes)
  })

  it('escapes third-party text in every report', () => {
    const text = 'a|b\n```\n<img src="x">[a](b)\u001b'
    const result = combine([journal('a', [failed(text), { ...ERROR, seed: 2, error: text }], [1, 2], text)])
    expect(suitePage(result)).not.toContain('<img')
    expect(elements(parseXml(suiteJunit(result)), 'testcase')).toHaveLength(2)
    expect(suiteSummary(result).replace(/^ {4}.*|\\./gm, '')).not.toMatch(/<img|`|\[|a\|b/)
  })
})
