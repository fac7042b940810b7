/** Takes the steps in which engines are known to differ. Set DOCKER_HOST to run it on Podman or a rootless engine. */
import { expect, it, onTestFinished } from 'vitest'
import { attachCluster } from '../../../harness/runtime/docker/attached/attach-cluster.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun } from './listener-system.ts'
import { openLinks, startUsersContainers } from './users-containers.ts'

describeWithEngine('on any engine', () => {
  it('a user’s container is cut off, killed twice, started and paused, and is restored at the end', async () => {
    const users = await startUsersContainers(2)
    onTestFinished(() => users.remove())
    const [first = '', second = ''] = users.names
    const cluster = await attachCluster(LISTENER, { run: nextRun(), containers: users.names, settings: {} })
    try {
      await cluster.ports.perform({ port: 'links', do: 'drop', fault: 1, grudge: { [first]: [second] } })
      const steps = [
        ['kill', 'dead'],
        ['kill', 'dead'],
        ['start', 'running'],
        ['pause', 'paused'],
        ['resume', 'running'],
      ] as const
      for (const [what, state] of steps) {
        await cluster.ports.perform({ port: 'process', do: what, nodes: [first] })
        expect(await cluster.ports.measure({ port: 'process', nodes: [first], state })).toMatchObject({ holds: true })
      }
      expect(await openLinks(users)).toEqual(['1>2'])
      await cluster.ports.perform({ port: 'process', do: 'pause', nodes: [second] })
    } finally {
      await cluster.stop()
    }
    expect(await openLinks(users)).toEqual(['2>1', '1>2'])
  })
})
