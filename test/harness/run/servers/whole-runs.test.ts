import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { doubtsOf } from '../../../../harness/core/doubts/doubt.ts'
import { run } from '../../../../harness/run-from-code.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'
import { crashing, crashingAtFirst } from '../../../support/sick-store/raft-kv.ts'

const ran = (options) =>
  run({
    system: 'raft-kv',
    nodes: 3,
    nemesis: '[{ at: 1s, kill: n2, for: 1s }]',
    time: '4s',
    rate: 20,
    seed: 1,
    out: temporaryFolder(),
    ...options,
  })

describe('a simulated run', () => {
  it('does not pass if a node crashes at its restart, nor does a later check', async () => {
    const { record, directory } = await ran({ system: crashing })
    expect(doubtsOf(record)).toMatchObject([
      { code: 'unexpected-exit', log: { node: 'n2', lines: ['panic: bad index'] } },
    ])
    for (const only of [[], ['--checker', 'linearizability']])
      expect(JSON.parse((await ordealHere(['check', directory, '--json', ...only])).stdout).verdict).toBe('unknown')
  })

  it('does not pass if a node crashes while the cluster starts', async () => {
    expect(doubtsOf((await ran({ system: crashingAtFirst })).record)).toMatchObject([
      { sentence: expect.stringMatching(/^n3 exited before the history began,/), log: { lines: ['panic: no peers'] } },
    ])
  })

  it('passes if a failed sync ends a node, and its reports count that exit', async () => {
    const { record, directory } = await ran({ nemesis: '[{ at: 1s, disk: n2, mishap: fail-sync, for: 1s }]' })
    expect(record).toMatchObject({ verdict: 'valid', exits: [{ node: 'n2', excuse: 'disk' }] })
    expect(readFileSync(join(directory, 'report.html'), 'utf8')).toContain('n2 exited once')
    expect((await ordealHere(['check', directory])).stdout).toContain('n2 exited once')
  })
})
