import { expect, it } from 'vitest'
import { NotReached } from '../../../../harness/contracts/script.ts'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { writeSkewAfterManyCommits } from '../../../../systems/postgres/scenarios/write-skew-after-many-commits.ts'

it('write-skew-after-many-commits is not reached if the long transaction is never held open', () => {
  const tell = { role() {}, number() {}, operation() {}, moment() {} }
  const script = writeSkewAfterManyCommits.script({ nodes: ['n1'], form: 'many', tell })
  const noneHeld = { timeNs: 0, operation: 0, completion: { type: 'ok', value: 0 } } as const
  expect(() => Array.from({ length: 1_000 }, () => script.next(noneHeld))).toThrow(NotReached)
})

it('write-skew-after-many-commits says that its situation is unknown if its transactions are not recorded', () => {
  const facts = writeSkewAfterManyCommits.facts({ operations: {} }, { history: new HistoryBuilder().finish() }, 'many')
  expect(facts).toMatchObject([{ kind: 'reached', status: 'unknown' }])
})
