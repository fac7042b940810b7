import { expect, it } from 'vitest'
import { RecoveryWatch } from '../../../../harness/run/closing/recovery-watch.ts'

const SEND = ['send', 'k1', 1]

it.each([
  ['ends with an abort', [SEND, ['abort']], undefined],
  ['drops its producer', [SEND, ['abandon']], undefined],
  ['writes a table and aborts', { records: [], ending: 'abort' }, undefined],
  ['was meant to commit', [SEND], 'degraded'],
])('if every fifth transaction fails at the end, and %s, the doubt is the right one', (_, value, code) => {
  const watch = new RecoveryWatch({ schema: {} }, () => true)
  const served = { type: 'ok', f: 'txn', value: [SEND], node: 'n1' }
  for (let time = 1; time <= 100; time++) {
    if (time === 5) watch.noteFault(time)
    watch.note({ ...served, time })
  }
  watch.beginRound(0)
  for (let i = 0; i < 300; i++) watch.note({ ...served, time: 101 + i, ...(i % 5 === 0 && { type: 'fail', value }) })
  expect(watch.failure(500)?.code).toBe(code)
})
