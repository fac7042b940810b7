import { expect, it, onTestFinished } from 'vitest'
import { attachCluster } from '../../../harness/runtime/docker/attached/attach-cluster.ts'
import { execIn } from '../../../harness/runtime/docker/exec.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun, startListeners } from './listener-system.ts'
import { startUsersContainers } from './users-containers.ts'

const VALUE = 1_234_567_890
/** The file exceeds the limit of a search, unless its unwritten space is left out. */
const WRITE = `printf ${VALUE} > /data/log && truncate -s 2G /data/log && printf ${VALUE} > /var/lib/state`

async function expectFoundAfter(actions, cluster, node, container) {
  expect(await execIn(container, ['sh', '-c', WRITE])).toMatchObject({ exitCode: 0 })
  const found = ['/data/log', '/var/lib/state'].map((file) => ({
    value: VALUE,
    node,
    file,
    offset: 0,
    encoding: 'text',
  }))
  for (const action of actions) {
    await cluster.ports.perform({ port: 'process', do: action, nodes: [node] })
    expect(await cluster.findValues([VALUE]), action).toEqual(found)
  }
}

describeWithEngine('the search of the volume and the layer of a paused, running or dead server', () => {
  it("works in ordeal's own containers", async () => {
    const { cluster, containerOf } = await startListeners(1)
    onTestFinished(() => cluster.stop())
    await expectFoundAfter(['pause', 'resume'], cluster, 'n1', containerOf('n1'))
  })

  it("works in the user's containers, and leaves their volumes alone", async () => {
    const users = await startUsersContainers(1, { host: { Mounts: [{ Type: 'volume', Target: '/data' }] } })
    const [node] = users.names
    const { Mounts } = await users.container(node).inspect()
    onTestFinished(() => users.remove().then(() => users.docker.getVolume(Mounts[0].Name).remove()))
    const cluster = await attachCluster(LISTENER, { run: nextRun(), containers: users.names, settings: {} })
    onTestFinished(() => cluster.stop())
    await expectFoundAfter(['kill'], cluster, node, users.container(node))
  })
})
