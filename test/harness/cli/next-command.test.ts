import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/** Returns the arguments of the printed command that tries the safe setting. */
const argsIn = (text) => / (run \S+ --set reads=linearizable)\n/.exec(text)?.[1].split(' ')

describe('the command of the next step after a stale read that a setting allows', () => {
  it('repeats the run with the safe value, which is valid', async () => {
    const out = ['--out', temporaryFolder()]
    const weak = [
      '--set',
      'reads=serializable',
      '--nemesis',
      'partition',
      '--time',
      '4s',
      '--rate',
      '50',
      '--seed',
      '1',
    ]
    const first = await ordealHere(['run', ...weak, ...out])
    expect(first.exitCode).toBe(1)
    expect(first.stdout).not.toContain('shrink')
    expect((await ordealHere([...argsIn(first.stdout), ...out])).exitCode).toBe(0)
  })

  it('is in the result of a suite, and on its page', async () => {
    const folder = temporaryFolder()
    const [file, out] = [join(folder, 'suite.yaml'), join(folder, 'out')]
    writeFileSync(
      file,
      '{ system: raft-kv, rate: 50, time: 4s, seeds: [1], settings: { reads: serializable }, nemesis: partition }',
    )
    const { stdout } = await ordealHere(['suite', file, '--out', out])
    expect((await ordealHere([...argsIn(stdout), '--dry-run'])).exitCode).toBe(0)
    expect(readFileSync(join(out, 'index.html'), 'utf8')).toMatch(/Try next.*ordeal run \S+ --set reads=linearizable</)
  })
})
