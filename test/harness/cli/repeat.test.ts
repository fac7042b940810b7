import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const LOSING = '--set bug=ack-on-leader-write --nemesis kill,partition --time 12s --rate 50 --seed 1'.split(' ')

it('a repeated run says how often its finding came, also if it never did', async () => {
  const out = temporaryFolder()
  await ordealHere(['run', ...LOSING, '--out', out])
  const again = (...more) => ordealHere(['run', join(out, 'latest'), '--out', temporaryFolder(), ...more])
  const [twice, corrected] = [await again('--repeat', '2'), await again('--set', 'bug=none')]
  expect([twice.exitCode, twice.stderr]).toEqual([1, expect.stringContaining('lost-write came again in 2 of 2 runs')])
  expect([corrected.exitCode, corrected.stderr]).toEqual([
    0,
    expect.stringContaining('lost-write did not come again in 1 run'),
  ])
})

it('a repeated run also looks for its finding behind another anomaly', async () => {
  const out = temporaryFolder()
  await ordealHere(['run', '--set=reads=serializable', '--nemesis=partition', '--time=8s', '--seed=1', '--out', out])
  const file = join(out, 'latest', 'record.json')
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"stale-read"', '"garbage-read"'))
  const anomalies = [{ name: 'garbage-read', sentence: 'a read returned 7, which nobody wrote', ops: [] }]
  const search = vi.spyOn(linearizability, 'findHidden').mockReturnValue({ anomalies })
  onTestFinished(() => search.mockRestore())
  const { stderr } = await ordealHere(['run', join(out, 'latest'), '--repeat=2', '--out', temporaryFolder()])
  expect(stderr).toContain('garbage-read came again in 2 of 2 runs')
})

it('each repetition without a seed draws its own', async () => {
  const { stdout } = await ordealHere(['run', '--nemesis=none', '--time=1s', '--repeat=2', '--out', temporaryFolder()])
  expect(new Set(stdout.match(/seed \d+/g)).size).toBe(2)
})
