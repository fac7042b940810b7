import { describe, expect, it } from 'vitest'
import { markdownTableLines, tableLines } from '../../../reports/text/table.ts'

describe('a text table', () => {
  it('aligns the selected columns to the right and the others to the left, without trailing spaces', () => {
    const rows = [
      ['kill', '7', 'dead'],
      ['partition', '120', ''],
    ]
    expect(tableLines(rows, (column) => column === 1)).toEqual(['kill         7  dead', 'partition  120'])
  })
})

describe('a Markdown table', () => {
  it('has a separator row between its head and its rows', () => {
    expect(markdownTableLines(['a', 'b'], [['1', '2']])).toEqual(['| a | b |', '| --- | --- |', '| 1 | 2 |'])
  })
})
