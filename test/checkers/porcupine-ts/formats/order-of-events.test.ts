/** Tests how the order of events is derived from the lines, timestamps and indexes of a file. */
import { describe, expect, it } from 'vitest'
import { check, refusal } from './checked-text.ts'

describe('the timestamps in a history', () => {
  const at = (times: readonly (number | string)[], lines: readonly string[]) =>
    lines.map((line, i) => line.replace('}', `, :time ${times[i]}}`)).join('\n')
  const write = ['{:process 0, :type :invoke, :f :write, :value 1}', '{:process 0, :type :ok, :f :write, :value 1}']
  const read = ['{:process 1, :type :invoke, :f :read, :value nil}', '{:process 1, :type :ok, :f :read, :value nil}']

  it('order concatenated logs, whether they are small numbers, nanoseconds or dates', () => {
    const joined = [...read, ...write]
    expect(check(at([5, 6, 1, 2], joined))).toMatchObject({ verdict: 'violation', orderedByTime: true })
    expect(check(at([1, 2, 0, 3], joined)).verdict).toBe('linearizable')
    const nanoseconds = ['1710000000000000002', '1710000000000000003', '1710000000000000000', '1710000000000000001']
    expect(check(at(nanoseconds, joined)).verdict).toBe('violation')
    const dates = ['05.2', '05.3', '05', '05.1'].map((seconds) => `"2024-01-01T00:00:${seconds}Z"`)
    expect(check(at(dates, joined)).verdict).toBe('violation')
  })

  it.each([
    ['text', ['"5000"', '"6000"', '"1000"', '"2000"']],
    ['dates with slashes', ['03', '04', '01', '02'].map((seconds) => `"2020/01/01 10:00:${seconds}"`)],
    ['hours', ['03', '04', '01', '02'].map((seconds) => `"10:00:${seconds},123"`)],
    ['long decimals', ['2', '3', '0', '1'].map((digit) => `1700000000.12345678${digit}`)],
  ])('may be given as %s', (_, times) => {
    expect(check(at(times, [...read, ...write]))).toMatchObject({ verdict: 'violation', orderedByTime: true })
    expect(check(at(times.toSorted(), [...read, ...write]))).toMatchObject({ verdict: 'linearizable' })
  })

  it('are rejected if they cannot be parsed, or if only some operations have one', () => {
    const joined = [...read, ...write]
    expect(refusal(at([5, 6, '"yesterday"', 2], joined))).toMatchObject({
      line: 3,
      reason: expect.stringMatching(/'time'/),
    })
    expect(refusal(at([5, 'nil', 1, 2], joined))).toMatchObject({ line: 2, reason: expect.stringContaining('no time') })
  })

  it('keep the events of one process in line order if they are equal', () => {
    const own = [...write, ...read.map((line) => line.replace('process 1', 'process 0'))]
    const other = ['{:process 1, :type :invoke, :f :read, :value nil}', '{:process 1, :type :ok, :f :read, :value nil}']
    expect(check(at([5, 5, 5, 5, 4, 5], [...own, ...other])).verdict).toBe('violation')
    // Process 1's read ends at time 5, when process 0 also writes 1, so that read may see either nil or 1.
    const legal = [...own.with(3, own[3]?.replace('nil', '1') ?? ''), ...other]
    for (const seen of ['nil', '1'])
      expect(check(at([5, 5, 5, 5, 4, 5], legal).replace(/nil(?=[^n]*$)/, seen)).verdict).toBe('linearizable')
  })

  it('give undecided if a violation depends on two processes that each ended and began an operation at the same time', () => {
    const own = read.map((line) =>
      line.replace('process 1', 'process 0').replace('ok, :f :read, :value nil', 'ok, :f :read, :value 1'),
    )
    // The last read saw nothing. It may have begun before the write returned, which these coarse timestamps do not
    // show.
    const lines = at([2, 5, 5, 6, 1, 5, 5, 6], [...write, ...own, ...read, ...read])
    expect(check(lines)).toMatchObject({ verdict: 'undecided', reason: expect.stringContaining('same time') })
    // Nobody wrote 3, so this read is a violation in every order.
    expect(check(lines.replace(/nil(?=[^n]*$)/, '3')).verdict).toBe('violation')
  })

  it('do not order the events of two processes if they are equal', () => {
    expect(check(at([2, 3, 1, 2], [...read, ...write])).verdict).toBe('linearizable')
    // The operations of one process are still sequential, even at the same timestamp.
    const own = [...write, ...read.map((line) => line.replace('process 1', 'process 0'))]
    expect(check(at([2, 2, 2, 2, 1], [...own, '{:process 7, :type :invoke, :f :read, :value nil}'])).verdict).toBe(
      'violation',
    )
  })

  it('are rejected if they go backwards within one process', () => {
    expect(refusal(at([5, 6, 3, 4], [...write, ...write]))).toMatchObject({
      line: 3,
      reason: expect.stringContaining('process 0'),
    })
  })
})

const STALE = [
  '{:process 0, :type :invoke, :f :write, :value 1}',
  '{:process 0, :type :ok, :f :write, :value 1}',
  '{:process 0, :type :invoke, :f :write, :value 2}',
  '{:process 0, :type :ok, :f :write, :value 2}',
  '{:process 1, :type :invoke, :f :read, :value nil}',
  '{:process 1, :type :ok, :f :read, :value 1}',
]

describe('the indexes in a history', () => {
  const indexed = (indexes: readonly number[], rest: readonly string[] = []) =>
    STALE.map((line, i) => line.replace('}', `, :index ${indexes[i]}${rest[i] ?? ''}}`)).join('\n')

  it('are rejected if they contradict the order of lines', () => {
    expect(check(indexed([0, 1, 3, 4, 7, 9])).verdict).toBe('violation')
    expect(refusal(indexed([2, 3, 4, 5, 0, 1]))).toMatchObject({ line: 5, reason: expect.stringContaining('index') })
  })

  it('may number operations instead of events, or restart in concatenated logs whose timestamps give the order', () => {
    expect(check(indexed([0, 0, 1, 1, 2, 2])).verdict).toBe('violation')
    const times = [1, 2, 3, 4, 5, 6].map((time) => `, :time ${time}`)
    expect(check(indexed([0, 1, 2, 3, 0, 1], times)).verdict).toBe('violation')
  })
})
