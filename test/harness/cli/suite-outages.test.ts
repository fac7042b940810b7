import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/** Slow links leave the majority connected, so nothing excuses the outage. */
const SUITE = `
system: raft-kv
time: 20s
rate: 20
seeds: [1]
nemesis: [{ at: 2s, lag: [all, all], by: 3s, for: 10s }]
`

it('names the long outage of a passed suite in the terminal and in the summary', async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'suite.yaml'), SUITE)
  const { exitCode, stdout, stderr } = await ordealHere([
    'suite',
    join(folder, 'suite.yaml'),
    '--out',
    join(folder, 'out'),
  ])
  expect(exitCode, stdout + stderr).toBe(0)
  for (const text of [stdout, readFileSync(join(folder, 'out/summary.md'), 'utf8')])
    expect(text).toMatch(/Long outages.*seed 1: .*succeeded for/s)
})
