import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { withHiddenAnomalies } from '../../../checkers/compose.ts'
import { kindsOf } from '../../../harness/core/results/expectation.ts'
import { checksOf } from '../../../harness/run/attempt/attempt-clients.ts'
import { recordOf } from '../../../harness/run/attempt/judge-attempt.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { answering, finished, SURVIVES } from '../../nemesis/scenarios/outside/attempts.ts'
import { compareWithTruth } from '../../support/excused-runs.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

function suite(bug, known) {
  const out = temporaryFolder()
  const file = join(out, 'suite.yaml')
  writeFileSync(
    file,
    JSON.stringify({ rate: 50, seeds: [1], nemesis: 'failover', known, settings: { reads: 'serializable', bug } }),
  )
  return ordealHere(['suite', file, '--out', join(out, 'result')])
}

it('a known stale read excuses the runs that it should, by the truth in the simulator', () => {
  // In three of these, a write commits during the final reads. In the others, a loss leaves only a faint trace.
  const rare = [113, 289, 1231, 459, 809, 819]
  const { counts, wrong } = compareWithTruth([...rare, ...Array.from({ length: 40 }, (_, i) => 45 + i)])
  expect(wrong).toEqual([])
  for (const view of ['versioned', 'plain'])
    for (const kind of ['loss that does not pass', 'only stale reads'])
      expect(counts[`${view}: ${kind}`]).toBeGreaterThan(0)
})

it('a suite with known stale reads fails if writes are lost', async () => {
  const { exitCode, stdout } = await suite('ack-on-leader-write', { 'stale-read': 'local reads' })
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('lost-write')])
})

it('a suite with only known stale reads passes, and warns of a misspelled name', async () => {
  const { exitCode, stderr } = await suite('none', { 'stale-read': 'local reads', 'lost-writes': 'a typo' })
  expect([exitCode, stderr.match(/warning: known.*/g)]).toEqual([0, [expect.stringContaining("mean 'lost-write'")]])
})

it.each([
  [[], false],
  [['n1', 'n2', 'n3'], true],
])('if the closing reads on %j miss a write, an attempt reports a loss: %s', (stale, isLost) => {
  const disguise = answering((answer, { f, key }, node) =>
    f === 'read' && key === 'k' && answer.type === 'ok' && stale.includes(node)
      ? { ...answer, value: [0, null] }
      : answer,
  )
  const judged = finished(`${SURVIVES}:deposed-leader-reads`, { disguise, set: ['reads=serializable'] })
  const { facts } = checksOf(judged)
  const kinds = kindsOf(withHiddenAnomalies(recordOf(judged), facts, () => judged.evidence.history))
  expect([kinds.includes('stale-read'), kinds.includes('lost-write')]).toEqual([true, isLost])
  const rounds = [...judged.evidence.history.ops()].filter(({ value }) => value?.phase === 'final')
  expect(rounds).toHaveLength(2)
})

it('a scenario with known stale reads passes although its closing read is stale', async () => {
  const known = { 'stale-read': 'local reads', 'first-read-has-write': 'local reads' }
  const cell = await cellRunner({
    system: 'raft-kv',
    scenario: `${SURVIVES}:first-read`,
    settings: { reads: 'serializable' },
    known,
  })
  expect(await cell.run(2, { out: temporaryFolder() })).toMatchObject({ verdict: 'invalid', status: 'passed' })
})

it('a gzipped history shows the same loss as the plain one, alone and in its run', async () => {
  const out = temporaryFolder()
  await ordealHere([
    ...'run --set bug=ack-on-leader-write --nemesis failover --rate 50 --seed 118 --out'.split(' '),
    out,
  ])
  const check = async (path) => JSON.parse((await ordealHere(['check', join(out, path), '--json'])).stdout)
  const ofRun = await check('latest')
  const text = readFileSync(join(out, 'latest/history.jsonl'))
  rmSync(join(out, 'latest/history.jsonl'))
  writeFileSync(join(out, 'alone.jsonl'), text)
  for (const path of ['alone.jsonl.gz', 'latest/history.jsonl.gz']) writeFileSync(join(out, path), gzipSync(text))
  const { results, summary } = await check('alone.jsonl')
  expect(kindsOf({ results })).toContain('lost-write')
  expect(await check('alone.jsonl.gz')).toMatchObject({
    verdict: 'invalid',
    results,
    summary: { anomalies: summary.anomalies },
  })
  expect(await check('latest/history.jsonl.gz')).toEqual(ofRun)
  expect(await check('latest')).toEqual(ofRun)
})
