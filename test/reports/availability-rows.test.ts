import { describe, expect, it } from 'vitest'
import type { FaultAvailability } from '../../harness/core/results/availability.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { availabilityRows, errorExample, errorRow } from '../../reports/availability-rows.ts'

const record = (part: Partial<RunRecord>) => part as RunRecord
const KILL: FaultAvailability = {
  fault: 0,
  type: 'kill',
  fromNs: 0,
  toNs: 1e9,
  byFunction: { read: { ok: 99, all: 100 }, write: { ok: 5, all: 10 } },
  longestGapNs: 3e8,
  recoveryNs: [2e8, 1e8],
}

describe('the rows on availability under faults', () => {
  it('give each kind of fault one line, with its success rates, longest outage and slowest recovery', () => {
    const second = { ...KILL, fault: 1, byFunction: { read: { ok: 100, all: 100 } }, longestGapNs: 1.3e9 }
    const cut = { ...KILL, fault: 2, type: 'partition', byFunction: { read: { ok: 7, all: 7 } }, recoveryNs: [] }
    expect(availabilityRows(record({ availability: [KILL, second, cut] }))).toEqual([
      'kill: read 99%, write 50% ok; longest outage 1.3 s; all clients back within 200 ms',
      'partition: read 100% ok; longest outage 300 ms',
    ])
  })

  it('mention clients that never recovered and faults without operations, and are empty for a run without faults', () => {
    const away = { ...KILL, byFunction: {}, recoveryNs: [1e8, null] }
    expect(availabilityRows(record({ availability: [away] }))).toEqual([
      'kill: no operations; longest outage 300 ms; clients back within 100 ms; 1 client never recovered',
    ])
    expect(availabilityRows(record({}))).toEqual([])
  })

  it('never round a success rate up to 100%', () => {
    const almost = { ...KILL, byFunction: { read: { ok: 99_999, all: 100_000 } } }
    expect(availabilityRows(record({ availability: [almost] }))[0]).toContain('read 99% ok')
  })
})

it('the errors of a run are summarized in one line, with an example of the most frequent class', () => {
  const errors = ['A', 'B', 'C', 'D', 'E'].map((code, i) => {
    return { code, type: 'info' as const, count: 9 - i, example: { op: 1, f: 'read', message: `of ${code}` } }
  })
  expect(errorRow(record({ errors }))).toBe(
    'A × 9 unknown, B × 8 unknown, C × 7 unknown, D × 6 unknown, and 1 more kind',
  )
  expect(errorExample(record({ errors }))).toBe('for example read: of A')
  expect(errorRow(record({}))).toBeUndefined()
  expect(errorExample(record({}))).toBeUndefined()
})
