import { describe, expect, it } from 'vitest'
import { totalsLines, totalsOfForms } from '../../reports/form-attempts.ts'
import { guaranteesJunit } from '../../reports/guarantees-junit.ts'
import { formsTable, formText } from '../../reports/text/guarantees.ts'
import { pageOfForms, simulatedForms } from '../support/simulated-forms.ts'

const writesIn = ({ history }) => [...history.ops()].filter(({ f, type }) => f === 'write' && type === 'ok').length
const NONE_PROVED = { count: 0, isExact: false }

describe('the totals of directed scenarios', () => {
  it('equal the writes in the histories, and open the terminal, the page and JUnit', () => {
    const attempts = simulatedForms(['leader-crash-after-commit:small', 'minority-write-rolled-back:packets'])
    const forms = attempts.map(({ reported }) => reported)
    const [first, second] = attempts.map(writesIn)
    const line = (writes) => `Totals: ${writes} writes acknowledged, 0 lost, 0 missed by reads.`
    expect(formsTable(forms, false).split('\n')[0]).toBe(line(first + second))
    expect(formText(forms[0], false)).toContain(line(first))
    expect(guaranteesJunit(forms)).toContain(line(second))
    expect(pageOfForms(forms).replaceAll(/<.*?>/g, '')).toContain(`Writes acknowledged${first + second}Lost0`)
  })

  it('do not rule out a loss if only a fact is refuted', () => {
    const [{ record }] = simulatedForms(['minority-write-committed-later:packets'], 'ack-on-leader-write')
    expect(record).toMatchObject({ verdict: 'invalid', totals: { lost: NONE_PROVED } })
  })

  it.each([
    ['committed-write-survives:holders-crash', 1, 0],
    ['minority-write-rolled-back:packets', 1, 0],
    ['minority-write-committed-later:follower-wins', 0, 1],
  ])('tell a lost write from one that was only read stale: %s', (form, lost, stale) => {
    const [{ record }] = simulatedForms([form], 'ack-on-leader-write')
    expect(record.totals).toMatchObject({ lost: { count: lost, isExact: false }, stale: { count: stale } })
  })

  it('are absent for the records of earlier releases', () => {
    const forms = [{ results: [{ verdict: 'valid' }] }]
    expect([totalsOfForms(forms), totalsLines(forms)]).toEqual([undefined, []])
  })
})
