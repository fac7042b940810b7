import { expect, it } from 'vitest'
import { htmlReport } from '../../../reports/html/page.ts'
import { textReport } from '../../../reports/text/run.ts'
import { transactionRun } from '../../support/sample-transactions.ts'

it('the report of an isolation anomaly names the checked and the weakest broken level, and draws the cycle on the first screen', () => {
  const { record, history } = transactionRun('long-fork', { bug: 'long-fork' })
  const [banner = ''] = htmlReport(record, history).split('id="findings"')
  expect(banner).toContain('Serializability in real-time order is broken: long fork (G-nonadjacent)')
  expect(banner).toContain('which includes the weaker prefix consistency')
  expect(banner).toContain('No order exists: T')
  expect(banner.match(/class="transaction"/g)).toHaveLength(4)
  expect(banner.match(/<b>T\d+ before T\d+:/g)).toHaveLength(4)
  expect(banner.match(/<mark>read key \d+ → /g)).toHaveLength(4)
  expect(banner.match(/<mark>write 1 to key/g)).toHaveLength(2)
})

it('the report of a valid run shows the anomalies that the promised isolation level allows', () => {
  const { record, history } = transactionRun('append', { isolation: 'snapshot-isolation' })
  expect(record.verdict).toBe('valid')
  expect(htmlReport(record, history)).toMatch(
    /id="allowed".*write skew \(G2-item\): it would break serializability.*class="cycle/s,
  )
  expect(textReport(record, history, { colour: false }).replaceAll(/\s+/g, ' ')).toContain(
    'That allows what this run shows: write skew',
  )
})

it('an edge of a cycle is labelled as assumed if the order of two register writes is not known', () => {
  const { record, history } = transactionRun('rw-register', { bug: 'lost-update' })
  expect(htmlReport(record, history)).toMatch(/<\/b> assume that T\d+ wrote the newer version of key \d+/)
})

it.each([
  [
    'long-fork',
    'long-fork',
    'serializable',
    'serializability, which includes the weaker prefix consistency, so both are broken.',
  ],
  ['append', 'write-skew', 'serializable', 'serializability.'],
  [
    'append',
    'write-skew',
    'repeatable-read',
    'repeatable read, which includes serializability when no read has a predicate.',
  ],
])(
  'the report explains how the checked isolation level relates to the broken one: %s, %s, %s',
  (workload, bug, check, words) => {
    const { record, history } = transactionRun(workload, { bug, check })
    expect(htmlReport(record, history)).toContain(`The run was checked for ${words}`)
  },
)

it('a cycle with a real-time or session edge gets the same name suffix as in Elle', () => {
  const { record, history } = transactionRun('append', { bug: 'stale-snapshot' })
  expect(htmlReport(record, history)).toMatch(/stale read \(G-single-(realtime|process)\)/)
})
