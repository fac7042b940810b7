import { describe, expect, it } from 'vitest'
import { figuresTable } from './figures.ts'

const SUITES = { suite: { 'a-1': () => {}, 'a-2': () => {} } }
const FIRST = { case: 'a-1', met: true, seconds: 1, ordeal: '0.3.0' }
const SECOND = { case: 'a-2', met: true, seconds: 2, ordeal: '0.4.0' }

function rowOf(names, results) {
  const phrase = (stored) => stored.map(({ seconds }) => seconds.toFixed(1)).join(' and ')
  return figuresTable({ Title: [['time', names, phrase]] }, SUITES, { suite: results })
    .split('\n')
    .at(-1)
}

describe('a row of the table of figures', () => {
  it.each([
    ['shows the figures and releases of its cases', [FIRST, SECOND], '| time | 1.0 and 2.0 | `a-*` | 0.3.0, 0.4.0 |'],
    ['shows a figure that missed its target', [{ ...FIRST, met: false }], '| time | 1.0 | `a-*` | 0.3.0 |'],
    ['shows no figure if its cases have no result', [], '| time | not measured | `a-*` |  |'],
    [
      'names a case that ended with an error',
      [{ case: 'a-2', met: false, error: 'no engine', ordeal: '0.4.0' }],
      '| time | `a-2` ended with an error | `a-*` | 0.4.0 |',
    ],
  ])('%s', (_, results, row) => {
    expect(rowOf('a-*', results)).toBe(row)
  })

  it('names each case, and their common release once', () => {
    expect(rowOf('a-1 a-2', [FIRST, { ...SECOND, ordeal: '0.3.0' }])).toContain('| `a-1`, `a-2` | 0.3.0 |')
  })

  it('throws if it names a case that does not exist', () => {
    expect(() => rowOf('a-3', [FIRST])).toThrow("'a-3', which selects no case")
  })
})
