/** After the final reads, the old keys must take a write again. */
import { describe, expect, it } from 'vitest'
import { keysWrittenBy } from '../../../../harness/core/history/keys-of-op.ts'
import { WORKLOADS, workloadNamed } from '../../../../harness/workloads/index.ts'
import { inSimulator, onServers } from '../../../support/sick-store/runs.ts'

const NAMES = WORKLOADS.filter(({ closing }) => closing?.writeTo).map(({ name }) => name)
const NO_FAULTS = { nemesis: 'none' }
const STUCK = { verdict: 'unknown', codes: ['not-recovered'], anomalies: [] }

/** Refuses the writes to the newest key that the store had at its restart. */
const isStuck = (call) => call.isWrite && keysWrittenBy(call).includes(String([...call.onset.data.keys()].at(-1)))
const isRewrite = ({ value }) => /15\d{8}/.test(JSON.stringify(value))

/** Returns the keys and values that a healthy store got after the final reads. */
function rewritesIn(name, options, refuses = () => false) {
  const writes = []
  const note = (call) => {
    if (call.isWrite && isRewrite(call)) writes.push(call)
    return refuses(call)
  }
  return { writes, ...inSimulator(name, { fromMs: 0, refuses: note }, options) }
}

describe.each(NAMES)('the workload %s', (name) => {
  it('does not pass if one old key takes no write on any node', () => {
    const { doubts, ...outcome } = inSimulator(name, { refuses: isStuck }, { recoveryTime: '1s', killAtMs: 2_500 })
    expect(outcome).toMatchObject({ verdict: 'unknown', codes: expect.arrayContaining(['not-recovered']) })
  })
})

it('a stuck key is named with its last error, on servers too', async () => {
  const outcome = await onServers('list', { refuses: isStuck }, { recoveryTime: '1s' })
  expect(outcome).toMatchObject(STUCK)
  expect(outcome.doubts).toMatchObject([
    {
      sentence: expect.stringMatching(/^no node took a write to the old key 'k\d+' in 1 s/),
      lastError: 'the store refuses',
    },
  ])
})

it('a stuck key is reported with the nodes that nobody asked', () => {
  const { doubts } = inSimulator('list', { refuses: isStuck }, { recoveryTime: '1s', concurrency: '2' })
  expect(doubts).toMatchObject([{ sentence: expect.stringContaining('--concurrency leaves n3 without a client') }])
})

it.each([
  ['only one node takes its write', (call) => isStuck(call) && isRewrite(call) && call.node !== 'n3'],
  [
    'it takes writes only for 0.2 s in every second',
    (call) => isStuck(call) && isRewrite(call) && call.nowMs % 1_000 > 200,
  ],
  ['it takes a write within the recovery time', (call) => isStuck(call) && call.nowMs < 7_000],
])('an old key passes if %s', (_, refuses) => {
  expect(inSimulator('list', { refuses }, { recoveryTime: '6s' })).toMatchObject({ verdict: 'valid', hasFired: true })
})

it("each old key gets one fresh value, at the run's rate", () => {
  const { writes, verdict } = rewritesIn('long-fork', NO_FAULTS)
  const statements = writes.map(({ value: [statement] }) => statement)
  expect([verdict, writes.length]).toEqual(['valid', 64])
  expect(new Set(statements.map(([, key]) => key)).size).toBe(64)
  expect(new Set(statements.map(([, , value]) => value)).size).toBe(64)
  expect((writes.at(-1).nowMs - writes[0].nowMs) / 63).toBeCloseTo(1000 / 40, 0)
})

it('a key whose last write failed is written again, however old it is', () => {
  const { writes, codes } = rewritesIn('long-fork', { ...NO_FAULTS, time: '8s' }, (call) =>
    keysWrittenBy(call).includes('3'),
  )
  expect([keysWrittenBy(writes[0]), codes]).toEqual([['3'], ['not-recovered']])
})

it('the result says so if the recovery time ends before all keys are written', () => {
  const { record } = rewritesIn('long-fork', { ...NO_FAULTS, recoveryTime: '1s' })
  expect(record).toMatchObject({ verdict: 'valid' })
  expect(record.notChecked).toContainEqual(expect.stringMatching(/^Ordeal wrote only 4\d of 64 old keys again/))
})

it('a workload that declares no such write gets none', () => {
  const closing = { ...workloadNamed('list').closing, writeTo: undefined }
  expect(rewritesIn('list', { changes: { closing } })).toMatchObject({ verdict: 'valid', writes: [] })
})
