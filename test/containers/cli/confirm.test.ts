/** Tests --confirm on a real cluster. etcd is set to serializable reads, which become stale during a partition. */
import { readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { unpacked } from '../../support/unpacked.ts'
import { describeWithEngine } from '../engine-gate.ts'

/** This user-defined nemesis isolates a follower in both directions, so the other nodes keep accepting writes. */
const CUT = `export default {
  type: 'mine',
  summary: 'cuts one node off',
  needs: ['links'],
  targets: ['follower'],
  plan: (random, target) => ({ type: 'mine', target, parameters: {} }),
  apply: ({ id, ...fault }) => [{ port: 'links', do: 'drop', fault: id, grudge: grudge(fault) }],
  verify: (fault) => [{ port: 'links', grudge: grudge(fault) }],
  heal: ({ id }) => [{ port: 'links', do: 'restore', fault: id }],
}
const grudge = ({ hit: [cut], nodes }) =>
  Object.fromEntries(nodes.map((at) => [at, nodes.filter((from) => from !== at && (at === cut || from === cut))]))
`

describeWithEngine('ordeal run --confirm on a real cluster', () => {
  it('re-runs an invalid run and archives all its files, including the user’s own nemesis', async () => {
    const folder = temporaryFolder()
    const [mine, out] = [join(folder, 'mine.mjs'), join(folder, 'runs')]
    writeFileSync(mine, CUT)
    const planted = ['--system', 'etcd', '--nodes', '3', '--set', 'reads=serializable', '--nemesis', mine]
    // The client timeout is short because each write at the isolated node blocks, and its client must get to read again
    // during the partition.
    const pace = ['--time', '7s', '--rate', '200', '--deadline', '250ms']
    const args = [...planted, ...pace, '--seed', '1', '--confirm', '1', '--out', out]
    const { exitCode, stdout, stderr } = await ordeal(['run', ...args])
    expect([exitCode, stdout], stderr).toEqual([1, expect.stringContaining('✗ INVALID')])
    const directory = realpathSync(join(out, 'latest'))
    const record = JSON.parse(readFileSync(join(directory, 'record.json'), 'utf8')) as RunRecord
    expect(record.confirmation).toMatchObject({
      twin: expect.arrayContaining([expect.objectContaining({ opinion: 'agrees' })]),
      reruns: [{ folder: expect.stringContaining('reruns/'), verdict: expect.any(String) }],
    })
    const names = [...(await unpacked(`${directory}.tar.gz`)).keys()]
    for (const kept of [
      'history.jsonl',
      'nemeses/mine.mjs',
      'nodes/n1/server.log',
      'evidence/',
      'README.txt',
      'reruns/',
    ])
      expect(names).toEqual(expect.arrayContaining([expect.stringContaining(`/${kept}`)]))
  })
})
