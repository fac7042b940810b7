import { expect, it } from 'vitest'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { errorExample, errorRow } from '../../reports/error-rows.ts'

const record = (part: Partial<RunRecord>) => part as RunRecord

it('the errors of a run are summarized in one line, with an example of the most frequent class', () => {
  const errors = ['A', 'B', 'C', 'D', 'E'].map((code, i) => {
    return { code, type: 'info' as const, count: 9 - i, example: { op: 1, f: 'read', message: `of ${code}` } }
  })
  expect(errorRow(record({ errors }))).toBe(
    '9 operations got A (outcome unknown), 8 got B (outcome unknown), 7 got C (outcome unknown), 6 got D (outcome unknown), and 1 more kind of error',
  )
  expect(errorExample(record({ errors }))).toBe('for example read: of A')
  expect(errorRow(record({}))).toBeUndefined()
  expect(errorExample(record({}))).toBeUndefined()
})
