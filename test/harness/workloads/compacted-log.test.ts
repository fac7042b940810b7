/** Runs the workload on a store in which one replica may have missed records. */
import { describe, expect, it } from 'vitest'
import { tables } from '../../../checkers/tables/tables.ts'
import { run as runTest } from '../../../harness/index.ts'
import { addParts } from '../../../harness/plugins/add-parts.ts'
import { lifeLines } from '../../../reports/life-lines/life-lines.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { tableOf } from '../../support/sick-store/compacted-log.ts'
import { sickSystem } from '../../support/sick-store/hosts.ts'

let runs = 0

async function run(behaviour, options) {
  const { system } = sickSystem('compacted-log', { fromMs: 0, ...behaviour }, `compacting-${++runs}`)
  addParts([system], import.meta.filename)
  const usual = { workload: 'compacted-log', nemesis: 'kill', time: '6s', seed: 1, out: temporaryFolder() }
  const { record, history } = await runTest({ system: system.name, ...usual, ...options })
  const anomalies = record.results.flatMap((result) => result.anomalies.map(({ name }) => name))
  return { verdict: record.verdict, doubts: record.doubts, anomalies, record, history }
}

const resultOf = ({ record }) => record.results.find(({ checker }) => checker === tables.name)
const reading = (change) => ({ answer: (call) => call.f === 'read-table' && { value: change(call) } })

/** n3 never leads by itself. */
const n3KeepsDeletedKeys = reading(({ data }) =>
  tableOf(data, ([, value]) => value === null && data.get('leader') === 'n3'),
)

it('the closing phase writes only new keys, so it overwrites no lost record', async () => {
  const ops = [...(await run({})).history.ops()]
  const healed = ops.findIndex(({ value }) => value?.phase === 'recovery')
  const keysIn = (some) =>
    some
      .filter(({ type, f }) => type === 'invoke' && f !== 'read-table')
      .flatMap(({ value }) => (value.records ?? [value]).map(([key]) => key))
  const [before, after] = [keysIn(ops.slice(0, healed)), keysIn(ops.slice(healed))]
  expect(after.filter((key) => key > 0).length).toBeGreaterThan(10)
  expect(after.filter((key) => before.includes(key))).toEqual([])
})

describe('the leader turns of a compacted log', () => {
  it('read every replica', async () => {
    const outcome = await run({})
    expect([outcome.verdict, resultOf(outcome).stats.replicas]).toEqual(['valid', ['n1', 'n2', 'n3']])
  })

  it('find the replica that has missed a delete, and show the key on all replicas', async () => {
    const outcome = await run(n3KeepsDeletedKeys)
    const [anomaly] = resultOf(outcome).anomalies
    expect(outcome.anomalies).toEqual(['deleted-key-returned'])
    expect(anomaly.sentence).toMatch(/^n3 has the value \d+ .* a tombstone was acknowledged .* n1 and n2 have no value/)
    const [{ steps }] = lifeLines(outcome.record, outcome.history, anomaly).lines
    expect(steps.slice(-4).map(({ tone, description }) => `${tone}: ${description}`)).toEqual([
      expect.stringMatching(/^good: deleted .*by process/),
      'plain: n1 has no value',
      'plain: n2 has no value',
      expect.stringMatching(/^bad: n3 has \d+, from offset \d+$/),
    ])
  })

  it('are left out on request, and the result says so', async () => {
    const { verdict, record } = await run(n3KeepsDeletedKeys, { skipLeaderTurns: true })
    expect([verdict, record.notChecked.join()]).toEqual(['valid', expect.stringContaining('--skip-leader-turns')])
  })

  it('pass over a node without a replica', async () => {
    const outcome = await run({ answer: ({ f, node }) => f === 'take-lead' && node === 'n2' && { value: false } })
    expect([outcome.verdict, resultOf(outcome).stats.replicas]).toEqual(['valid', ['n1', 'n3']])
  })

  it('leave the verdict open if a node cannot be elected', async () => {
    const { verdict, doubts } = await run({ refuses: ({ f, node }) => f === 'take-lead' && node === 'n3' })
    expect([verdict, doubts[0].sentence]).toEqual([
      'unknown',
      expect.stringMatching(/could not make n3 the leader \(.+\)/),
    ])
  })

  it('leave the verdict open if another replica answers in a turn', async () => {
    const { verdict, doubts } = await run(reading(({ data }) => ({ ...tableOf(data), replica: 'n1' })))
    expect([verdict, doubts[0].sentence]).toEqual(['unknown', expect.stringContaining('reads of n2 and n3')])
  })
})

it('a slow consumer that misses a tombstone reads again, and the run is valid', async () => {
  let reads = 0
  const missesOften = reading(({ data }) => {
    const isSlow = ++reads % 5 === 1
    return tableOf(data, ([, value]) => isSlow && value === null)
  })
  expect((await run(missesOften, { concurrency: 1 })).verdict).toBe('valid')
})

it('a run in which the log was never cleaned is unknown', async () => {
  const { verdict, doubts } = await run(reading(({ data }) => ({ ...tableOf(data), records: tableOf(data).next })))
  expect([verdict, doubts[0].sentence]).toEqual(['unknown', expect.stringContaining('compaction was not tested')])
})

it('the workload sends no transaction with transactions=off', async () => {
  const { verdict, history } = await run({}, { settings: { transactions: 'off' } })
  expect([verdict, history.columns.functions.includes('put-atomically')]).toEqual(['valid', false])
})
