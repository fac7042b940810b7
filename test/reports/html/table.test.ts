import { describe, expect, it } from 'vitest'
import { card } from '../../../reports/html/blocks.ts'
import { html } from '../../../reports/html/markup.ts'
import { type Column, table } from '../../../reports/html/table.ts'

type Row = { readonly node: string; readonly term: number }

const NODE: Column<Row> = { head: 'Node', isRowHeader: true, cell: ({ node }) => node }
const TERM: Column<Row> = { head: 'Term', isNumber: true, cell: ({ term }) => term }
const N1 = { node: 'n1', term: 0 }

describe('an HTML table', () => {
  it('takes the head and the cells of each column from one definition', () => {
    expect(table([NODE, TERM], [N1]).text).toBe(
      '<table><thead><tr><th scope="col">Node</th><th scope="col" class="number">Term</th></tr></thead>' +
        '<tbody><tr><th scope="row">n1</th><td class="number">0</td></tr></tbody></table>',
    )
  })

  it('escapes the text in its heads, cells, caption, group headings and attributes', () => {
    const text = '"><img>'
    const column = { head: text, title: text, class: text, cell: () => text }
    const built = table([column], [N1], { id: text, class: text, caption: text, groupOf: () => text }).text
    expect(built).not.toContain('<img')
    expect(built.match(/&quot;&gt;&lt;img&gt;/g)).toHaveLength(8)
  })

  it('inserts a row that is already markup unchanged, and has no header row if no column has a head', () => {
    expect(table([{ cell: NODE.cell }], [N1, html`<tr class="moment"></tr>`]).text).toBe(
      '<table><tbody><tr><td>n1</td></tr><tr class="moment"></tr></tbody></table>',
    )
  })

  it('gathers the rows of each group under a heading that spans all columns', () => {
    const rows = [N1, { node: 'n2', term: 1 }, { node: 'n3', term: 0 }]
    const built = table([NODE, TERM], rows, { groupOf: ({ term }) => `term ${term}` }).text
    expect(built.match(/colspan="2">term \d|n\d/g)).toEqual([
      'colspan="2">term 0',
      'n1',
      'n3',
      'colspan="2">term 1',
      'n2',
    ])
  })
})

describe('a card', () => {
  it('is labelled by its heading, and escapes its title and body', () => {
    expect(card('logs', '<a>', '<b>').text).toBe(
      '<section class="card" id="logs" aria-labelledby="logs-title"><h2 id="logs-title">&lt;a&gt;</h2>&lt;b&gt;</section>',
    )
  })
})
