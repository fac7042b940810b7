import { describe, expect, it } from 'vitest'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const snapshots = (options: Parameters<typeof scenarioFromOptions>[0]) =>
  scenarioFromOptions(options, 1).settings['snapshots']

describe('a long run', () => {
  it('compacts the logs of its nodes by default, while a short run does not', () => {
    expect(snapshots({ time: '2h' })).toBe('1000')
    expect(snapshots({ time: '2h', set: ['snapshots=never'] })).toBe('never')
    expect(snapshots({ time: '500s' })).toBe('never')
    expect(snapshots({ time: '10s', rate: '100000' })).toBe('1000')
  })

  // The heap is limited to 120 MB. Without log compaction, this run of 60 s would need about 300 MB.
  it('stays within a small heap if its logs are compacted', async () => {
    const args = ['run', '--time', '60s', '--nemesis', 'none', '--set', 'snapshots=1000', '--out', temporaryFolder()]
    // The default young generation is so large that, under this limit, most garbage collections would be full ones.
    const env = { NODE_OPTIONS: '--max-old-space-size=120 --max-semi-space-size=16' }
    const { exitCode, stdout } = await ordeal(args, { env })
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('VALID')])
  })

  it('reports that it did not reach the requested rate', async () => {
    const args = ['run', '--time', '1s', '--nemesis', 'none', '--seed', '1', '--out', temporaryFolder()]
    const slow = await ordealHere([...args, '--rate', '50000', '--concurrency', '2'])
    expect(slow.stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /left out \d+% of the load: --rate asks for .*, because all 2 clients were still/,
    )
    expect((await ordealHere([...args, '--rate', '200'])).stdout).not.toContain('left out')
  })
})
