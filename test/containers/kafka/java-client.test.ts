/** Tests Apache's Java client in its container against a real Kafka, with a consumer group and offsets in transactions. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('the Java client of Kafka', () => {
  it('processes records exactly once, and the record names its version', async () => {
    const run =
      'run --system kafka --nodes 1 --workload exactly-once --set client=java --nemesis none --time 12s --seed 1'
    const { exitCode, stdout, stderr } = await ordeal([...run.split(' '), '--out', temporaryFolder(), '--json'])
    expect(exitCode, stderr).toBe(0)
    const { versions, results } = JSON.parse(stdout)
    expect(versions['client library']).toBe(`Apache's Java client ${versions.kafka}`)
    const { committed, judgedCommits } = results.find(({ checker }) => checker === 'log').stats
    expect(Math.min(committed, judgedCommits)).toBeGreaterThan(0)
  }, 240_000)

  it('keeps the order of a window of records', async () => {
    const run =
      'run --system kafka --nodes 1 --set client=java --in-flight 50 --rate 2000 --concurrency 2 --nemesis none --time 8s --deadline 20s --seed 1'
    const out = temporaryFolder()
    const { exitCode, stderr } = await ordeal([...run.split(' '), '--out', out])
    expect(exitCode, stderr).toBe(0)
    const ops = readFileSync(join(out, 'latest/history.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    // Each place in a window has a process of its own.
    const senders = new Set(ops.filter(({ type, f }) => type === 'ok' && f === 'send').map(({ process }) => process))
    expect(senders.size).toBeGreaterThanOrEqual(50)
  }, 240_000)
})
