import { expect, it } from 'vitest'
import { htmlReport } from '../../reports/html/page.ts'
import { watchTable } from '../../reports/html/watch-table.ts'
import { watchScenario } from '../support/sample-watches.ts'
import { play } from '../support/simulate.ts'

it('the first screen of a watch anomaly shows where the missing event was due, and names the defect', () => {
  const { record, history } = play(watchScenario('watch-tears-transaction', { nemeses: [], timeMs: 4_000 }))
  const [top, findings] = htmlReport(record, history).split('id="findings"')
  expect(top).toContain('a full response ends in the middle of a revision')
  expect(top).toContain('was due here')
  expect(findings).toContain('was due here')
})

it('the table of a watch escapes HTML in keys and values', () => {
  const rows = [{ revision: 1, history: '<img>', received: '<img>', isWrong: true }]
  expect(watchTable({ name: '<img>', sentence: '', ops: [], watch: { watch: '<img>', rows } }).text).not.toContain(
    '<img',
  )
})
