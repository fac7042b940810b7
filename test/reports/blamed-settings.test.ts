import { expect, it } from 'vitest'
import { blamedRows } from '../../reports/diagnosis/setting-sentences.ts'

it.each([
  [1, false],
  [50, true],
])('with %i messages in flight, it is %s that retries explain records in the wrong order', (inFlight, isBlamed) => {
  const tested = { system: 'kafka', workload: 'log', inFlight, settings: { retries: 'on', idempotent: 'off' } }
  const rows = blamedRows(tested, { anomaly: 'nonmonotonic-send', faults: [] })
  expect(rows.some(({ instead }) => instead === 'idempotent=on')).toBe(isBlamed)
})
