/** In these runs a store returns corrupt bytes for a while, which its client reports as the shipped ones do. */
import { expect, it } from 'vitest'
import { UNREADABLE } from '../../harness/core/unreadable.ts'
import { source } from '../../harness/generator/source.ts'
import { MODELS } from '../support/sick-store/models.ts'
import { inSimulator } from '../support/sick-store/runs.ts'

const inRecords = (records) => records.map(([offset]) => [offset, UNREADABLE])
const inDeliveries = (answer) => ({ ...answer, deliveries: answer.deliveries.map((each) => each.with(0, UNREADABLE)) })
const inStatements = (statements) => statements.map(([f, key, value]) => [f, key, f === 'r' ? UNREADABLE : value])
const inPolls = (logs) => Object.fromEntries(Object.entries(logs).map(([log, records]) => [log, inRecords(records)]))
const inSteps = (steps) => steps.map((step) => (step[0] === 'poll' ? ['poll', inPolls(step[1])] : step))

it.each([
  ['register', 'read', ([revision]) => [revision + 1, UNREADABLE], 'garbage-read'],
  ['register', 'read', () => [UNREADABLE, UNREADABLE], 'garbage-read'],
  ['set', 'read-list', ([revision]) => [revision, [UNREADABLE]], 'garbage-read'],
  ['append', 'transaction', inStatements, 'garbage-read'],
  ['rw-register', 'transaction', inStatements, 'garbage-read'],
  ['bank', 'transaction', inStatements, 'garbage-read'],
  ['log', 'poll', (answer) => ({ ...answer, records: inRecords(answer.records) }), 'garbage-read'],
  ['log-transactions', 'txn', inSteps, 'garbage-read'],
  ['queue', 'drain', inDeliveries, 'unexpected'],
  ['pubsub', 'drain', inDeliveries, 'unexpected'],
])('the workload %s is invalid if its %s returns them', (workload, f, corrupt, name) => {
  function answer(call) {
    const value = call.f === f && (f === 'drain' || call.nowMs < 2_500) && MODELS[workload][f](call)
    return value && { value: typeof value === 'symbol' ? value : corrupt(value) }
  }
  const { verdict, record, anomalies, codes } = inSimulator(workload, { fromMs: 1_000, answer })
  const { sentence } = record.results.flatMap((result) => result.anomalies).find((each) => each.name === name)
  expect([verdict, sentence]).toEqual(['invalid', expect.stringContaining('stands for bytes that no client can have')])
  expect([...anomalies, ...codes].filter((each) => /^duplicate|checker-failed|recheck/.test(each))).toEqual([])
})

it("a user's workload may write that number itself, and then no sentence explains it", () => {
  const draw = (state) => ({ request: { f: 'add', key: 'k0', value: UNREADABLE + state }, state: state + 1 })
  const changes = { name: 'own', generator: ({ random }) => source({ random, state: 0, draw }) }
  const answer = ({ f, data, key }) => f === 'read' && { value: data.list(key).slice(1) }
  const results = JSON.stringify(inSimulator('plain-set', { answer }, { changes }).record.results)
  expect([results.includes(` ${UNREADABLE} `), results.includes('stands for')]).toEqual([true, false])
})
