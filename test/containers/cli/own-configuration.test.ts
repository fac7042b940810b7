import { expect, it } from 'vitest'
import { prepareCluster } from '../../../harness/execute/prepare-cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('a node with a configuration from production', () => {
  it('reports the settings of the file, and has no route out', async ({ signal }) => {
    const serverConfig = 'docs/examples/configuration/etcd.yaml'
    const scenario = scenarioFromOptions({ system: 'etcd', serverConfig, nodes: '1', nemesis: 'none' }, 1)
    const cluster = await (await prepareCluster(etcd, scenario, {}, { signal })).start(temporaryFolder())
    try {
      expect(cluster.readBack).toMatchObject({
        nodes: { n1: { 'server.election-timeout': '1.5s', 'server.unsafe-no-fsync': 'false' } },
        ignored: ['server.enable-v2'],
      })
      const { docker } = await connectEngine()
      const name = `ordeal-${cluster.probe.run}`
      expect(await docker.getNetwork(name).inspect()).toMatchObject({ Internal: false })
      const { stdout } = await execIn(docker.getContainer(`${name}-n1-net`), ['ip', 'route'])
      expect(stdout.trim().split('\n')).toEqual([expect.stringMatching(/^[\d.]+\/24 dev /)])
    } finally {
      await cluster.stop()
    }
  })
})
