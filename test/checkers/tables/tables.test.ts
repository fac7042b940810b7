/** Plants damage in the replicas of random logs, and compares the checker with its recheck. */
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { tables } from '../../../checkers/tables/tables.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'

/** `isStored` matters only for an unknown outcome. */
const write = fc.record({
  key: fc.integer({ min: 1, max: 3 }),
  deletes: fc.boolean(),
  type: fc.constantFrom('ok', 'ok', 'info', 'fail'),
  isStored: fc.boolean(),
})
const writes = fc.array(write, { maxLength: 12 })
const SETTINGS = { seed: 1, numRuns: 300 }

/** Each record has its position as its offset. Every log has one record that the cleaner has removed, and one that marks its end. */
function recordsOf(drawn) {
  const plain = { key: 0, type: 'ok' }
  return [plain, ...drawn, plain].map((each, offset) => ({ ...each, offset, value: each.deletes ? null : offset + 1 }))
}

const isInLog = ({ type, isStored }) => type === 'ok' || (type === 'info' && isStored)

function read(replica, records, has, more) {
  const last = new Map(records.filter(has).map(({ key, value, offset }) => [key, [key, value, offset]]))
  const rows = [...last.values()].filter(([, value]) => value !== null).sort(([a], [b]) => a - b)
  return { f: 'read-table', returns: { replica, next: records.length, end: records.length, records: 1, rows, ...more } }
}

function judged(records, reads, run = {}) {
  const puts = records.map(({ key, value, type, offset }) => ({
    f: 'put',
    value: [key, value],
    type,
    process: offset + 1,
    ...(type === 'ok' && { returns: [offset, [key, value]] }),
  }))
  const history = historyOf([...puts, 'final', ...reads])
  const result = tables.check(history, run)
  return {
    ...result,
    names: result.anomalies.map(({ name }) => name),
    rechecked: tables.twin(history).map(({ name }) => name),
  }
}

const twice = (...reads) => [...reads, ...reads]

describe('random logs', () => {
  it('are valid if the replicas have the same records, whatever became of the unknown writes', () => {
    const property = fc.property(writes, (drawn) => {
      const records = recordsOf(drawn)
      const result = judged(records, twice(read('n1', records, isInLog), read('n2', records, isInLog)))
      expect(result).toMatchObject({ verdict: 'valid', rechecked: [] })
    })
    fc.assert(property, SETTINGS)
  })

  it('are invalid if one wrong record changes the table of a replica, and the recheck agrees', () => {
    const seen = new Set()
    const property = fc.property(writes, fc.nat(), (drawn, place) => {
      const records = recordsOf(drawn)
      const flipped = 1 + (place % Math.max(1, drawn.length))
      const healthy = read('n1', records, isInLog)
      const damaged = read('n2', records, (each) => isInLog(each) !== (each.offset === flipped && each.key > 0))
      const { verdict, names, rechecked } = judged(records, twice(healthy, damaged))
      const differs = String(healthy.returns.rows) !== String(damaged.returns.rows)
      expect(verdict).toBe(differs ? 'invalid' : 'valid')
      expect(rechecked).toEqual(expect.arrayContaining(names))
      for (const name of names) seen.add(name)
    })
    fc.assert(property, SETTINGS)
    expect([...seen].sort()).toEqual(['aborted-read', 'deleted-key-returned', 'lost-write', 'states-differ'])
  })
})

describe('a deleted key in a final table', () => {
  const records = recordsOf([
    { key: 1, type: 'ok' },
    { key: 1, type: 'ok', deletes: true },
  ])
  const right = read('n1', records, isInLog)
  const wrong = read('n1', records, ({ deletes }) => !deletes)

  it.each([
    ['counts if the next read of that replica shows it again', [wrong, wrong], 'invalid'],
    ['does not count if later reads lack it', [wrong, right, right], 'valid'],
    ['leaves the verdict open if no read follows', [right, wrong], 'unknown'],
    [
      'leaves the verdict open if only another replica shows it again',
      [wrong, read('n2', records, ({ deletes }) => !deletes)],
      'unknown',
    ],
    [
      'leaves the verdict open if the reads end before its tombstone',
      twice(read('n1', records, ({ offset }) => offset < 2, { next: 2 })),
      'unknown',
    ],
  ])('%s', (_, reads, verdict) => {
    expect(judged(records, reads).verdict).toBe(verdict)
  })
})

it('a tombstone is lost, and no key has returned, if a later value has a lower offset', () => {
  const records = recordsOf([
    { key: 1, type: 'ok', deletes: true },
    { key: 1, type: 'ok' },
  ]).map((each) => (each.key === 1 && !each.deletes ? { ...each, offset: 0 } : each))
  const { names, rechecked } = judged(records, twice(read('n1', records, isInLog)))
  expect([names, rechecked]).toEqual([['lost-write'], ['lost-write']])
})

describe('a replica that stops before the end', () => {
  const records = recordsOf([])
  const at = (next, afterMs, end = 2) => ({ ...read('n1', records, () => false, { next, end }), afterMs })

  it.each([
    ['is stuck after 30 s at one offset', [at(0, 0), at(0, 30_000)], ['stuck-consumer']],
    ['is not stuck after less', [at(0, 0), at(0, 29_000)], []],
    ['is not stuck if it has moved', [at(0, 0), at(1, 30_000)], []],
    ['is not stuck if it has no further records', [at(1, 0, 1), at(1, 30_000, 1)], []],
  ])('%s', (_, reads, names) => {
    const result = judged(records, reads)
    expect(result).toMatchObject({ names, rechecked: names, verdict: names.length > 0 ? 'invalid' : 'unknown' })
  })
})

describe('a key that lacks its last value', () => {
  const [value, tombstone] = [false, true].map((deletes) => ({ key: 1, type: 'ok', deletes }))
  const verdictAfter = (first, run) => {
    const records = recordsOf([first, value])
    return judged(records, twice(read('n1', records, ({ key }) => key === 0)), run)
  }
  const resending = { removals: { resends: true } }

  it('is undecided if the producer may have sent an earlier tombstone twice', () => {
    const doubts = [
      { code: 'loss-undecided', sentence: expect.stringContaining('key 1 lacks its acknowledged value 3') },
    ]
    expect(verdictAfter(tombstone, resending)).toMatchObject({ verdict: 'unknown', doubts, totals: { lost: 0 } })
  })

  it('is lost if the key had no tombstone, or if the producer never resends', () => {
    expect(verdictAfter(value, resending).names).toEqual(['lost-write'])
    expect(verdictAfter(tombstone, {}).names).toEqual(['lost-write'])
  })
})
