/** Tests that a run may name every model that porcupine-ts ships. */
import { SHIPPED_MODELS } from 'porcupine-ts'
import { expect, it } from 'vitest'
import { modelNamed } from '../../../checkers/index.ts'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import type { Json } from '../../../harness/core/json.ts'

type Call = readonly [f: string, asked: Json, answered: Json]

/** Checks a history of sequential operations, each of which has its own process. */
function check(model: string, calls: readonly Call[]) {
  const builder = new HistoryBuilder()
  calls.forEach(([f, asked, answered], process) => {
    builder.add({ index: builder.length, time: 0, process, f, type: 'invoke', value: asked })
    builder.add({ index: builder.length, time: 0, process, f, type: 'ok', value: answered })
  })
  const facts = { schema: {}, model, requestedFaults: [], expectsFinalPhase: false }
  return linearizability.check(builder.finish(), facts, DEFAULT_BUDGET)
}

it('the model registry finds every shipped model by its name', () => {
  for (const { name } of SHIPPED_MODELS) {
    const given = name.replace(/N$/, '2')
    expect(modelNamed(given).name).toBe(given)
  }
})

it.each<[string, Call, Call, string]>([
  ['semaphore:2', ['acquire', 2, null], ['acquire', 1, null], 'the object'],
  ['kv', ['put', 'a', null], ['get', null, 'b'], 'the object'],
  ['append-log', ['append', 5, 0], ['append', 6, 0], 'the object'],
  ['fenced-mutex', ['acquire', null, 2], ['acquire', null, 1], 'the object'],
  [
    'multi-register',
    ['txn', [['w', 'x', 1]], [['w', 'x', 1]]],
    ['txn', [['r', 'x', null]], [['r', 'x', 2]]],
    'the object',
  ],
  [
    'list-append',
    ['txn', [['append', 'x', 1]], [['append', 'x', 1]]],
    ['txn', [['r', 'x', null]], [['r', 'x', []]]],
    "key 'x'",
  ],
])('the model %s accepts a valid history and rejects an invalid one', (model, first, second, subject) => {
  expect(check(model, [first])).toMatchObject({ verdict: 'valid' })
  const { verdict, anomalies } = check(model, [first, second])
  expect(verdict).toBe('invalid')
  expect(anomalies[0]?.sentence).toMatch(new RegExp(`^${subject}: (.* does not fit; .*; )?the model ${model} `))
})

it('the reason of an unknown verdict says which operation the model cannot read, and why', () => {
  const reason = (model: string, ...calls: readonly Call[]) => check(model, calls).reason
  expect(reason('counter', ['add', '5', null])).toMatch(`cannot read op 0: add of "5", not of an integer`)
  expect(reason('counter', ['read', null, '5'])).toMatch(`ok read with "5", not an integer`)
  expect(reason('counter', ['inc', 1, null])).toMatch(`the model knows no function 'inc'`)
  const both = [
    ['append', 'x', 1],
    ['append', 'y', 1],
  ]
  expect(reason('list-append', ['txn', both, both])).toMatch('a transaction on 2 keys')
})
