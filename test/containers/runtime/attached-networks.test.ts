/** Tests the user's containers on several networks and on an internal network. */
import { expect, it, onTestFinished } from 'vitest'
import { attachCluster } from '../../../harness/runtime/docker/attached/attach-cluster.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun } from './listener-system.ts'
import { createNetwork, startUsersContainers } from './users-containers.ts'

describeWithEngine('partitions of containers that the user started', () => {
  it('apply to every network that the containers share', async () => {
    const users = await startUsersContainers(2)
    const other = await createNetwork(users.docker, `${users.prefix}-other`)
    onTestFinished(async () => {
      await users.remove()
      await other.remove()
    })
    const [first = '', second = ''] = users.names
    for (const name of users.names) await other.connect({ Container: name })
    const cluster = await attachCluster(LISTENER, { run: nextRun(), containers: users.names, settings: {} })
    onTestFinished(() => cluster.stop())
    expect(cluster.ports.names).not.toContain('rate')

    const { Networks } = (await users.container(first).inspect()).NetworkSettings
    const addresses = Object.values(Networks).map(({ IPAddress }) => IPAddress)
    expect(addresses).toHaveLength(2)
    const arrivals = async (text: string) => {
      for (const address of addresses) await users.send(second, address, text)
      await users.send(first, '127.0.0.1', `${text}-end`)
      await expect.poll(() => users.log(first), { timeout: 20_000 }).toContain(`got ${text}-end`)
      return (await users.log(first)).split(`got ${text} from`).length - 1
    }
    expect(await arrivals('open')).toBe(2)
    await cluster.ports.perform({ port: 'links', do: 'drop', fault: 1, grudge: { [first]: [second] } })
    expect(await arrivals('cut')).toBe(0)
  })

  it('cut off clients even if the containers are on an internal Docker network, which has no route to the outside', async () => {
    const users = await startUsersContainers(1, { isInternal: true })
    onTestFinished(() => users.remove())
    const cluster = await attachCluster(LISTENER, { run: nextRun(), containers: users.names, settings: {} })
    onTestFinished(() => cluster.stop())
    const nodes = users.names
    await cluster.ports.perform({ port: 'clients', do: 'cut', fault: 1, nodes })
    expect(await cluster.ports.measure({ port: 'clients', nodes, mishap: 'cut' })).toMatchObject({ holds: true })
  })
})
