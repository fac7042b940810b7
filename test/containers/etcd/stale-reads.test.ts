import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('stale linearizable reads of etcd', () => {
  it.each([
    ['stale-read-after-retry', '3.5.16', 'violated', 'with the same id'],
    ['stale-read-after-retry', '3.7.3', 'held', 'with a new id'],
    ['stale-read-at-removed-leader', '3.7.3', 'violated', 'proposed its removal'],
  ])(
    'the scenario %s on etcd %s has the outcome %s',
    { timeout: 400_000 },
    async (scenario, version, outcome, cause) => {
      await buildImage((await connectEngine()).docker, etcd.image(version))
      const out = temporaryFolder()
      const { exitCode, stdout, stderr } = await ordealHere([
        'guarantees',
        scenario,
        '--version',
        version,
        '--json',
        '--out',
        out,
      ])
      expect(exitCode, stderr).toBe(outcome === 'held' ? 0 : 1)
      const record = (JSON.parse(stdout) as ScriptRecord[][]).flat().at(-1)
      expect(record?.outcome).toBe(outcome)
      expect(record?.facts[0]?.sentence).toContain(cause)
      // The linearizability checker is independent of the scenario's script, and must agree with the scenario's outcome.
      expect(record?.results[0]?.anomalies.map(({ name }) => name)).toEqual(outcome === 'held' ? [] : ['stale-read'])
      const [page = ''] = globSync(join(out, '*', `*-try${record?.plan.attempt}`, 'report.html'))
      expect(readFileSync(page, 'utf8')).toMatch(/<dt>Sequence<.*acknowledges a write.*<dt>Found<.* returned /)
    },
  )
})
