import { join } from 'node:path'
import { expect, it } from 'vitest'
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

it('each repetition without a seed draws its own', async () => {
  const { stdout } = await ordealHere(['run', '--nemesis=none', '--time=1s', '--repeat=2', '--out', temporaryFolder()])
  expect(new Set(stdout.match(/seed \d+/g)).size).toBe(2)
})
