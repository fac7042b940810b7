/** Tests clusters behind the tunnel, which ORDEAL_TUNNEL=always opens even where the nodes can be reached directly. */
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { attachCluster } from '../../../harness/runtime/docker/attached/attach-cluster.ts'
import { attempt, IdleConnection } from '../../../harness/runtime/docker/client-links/attempts.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { clusterLabels } from '../../../harness/runtime/docker/labels.ts'
import { tryNetwork } from '../../../harness/runtime/docker/network-trial.ts'
import { removeCluster } from '../../../harness/runtime/docker/reaping/reaper.ts'
import { openWay } from '../../../harness/runtime/docker/routes.ts'
import { routeTo } from '../../../harness/runtime/route-table.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun, startListeners } from '../runtime/listener-system.ts'
import { startUsersContainers } from '../runtime/users-containers.ts'

const { clientPort: port } = LISTENER
const SOON = { timeout: 20_000, interval: 20 }

/** This client command connects once for each request, and answers with its target and the result. */
const CONNECTS = `
const [host, port] = process.env.ORDEAL_TARGET.split(':')
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const answer = (end) => console.log(JSON.stringify({ id: JSON.parse(line).id, type: 'ok', value: host + ' ' + end }))
  const socket = require('net').connect(port, host, () => (socket.destroy(), answer('connected')))
  socket.on('error', ({ code }) => answer(code))
})`
const openCommand = (host) => commandClient([process.execPath, '-e', CONNECTS])({ host, port }, process.cwd(), {})
const resultOf = async (client) => (await client.invoke({ f: 'read', key: 'k', value: null }, 10_000)).value

afterEach(() => vi.unstubAllEnvs())

describeWithEngine('a cluster behind the tunnel', () => {
  let listeners: Awaited<ReturnType<typeof startListeners>>
  let to: { address: string; port: number }
  const nodes = ['n1']
  beforeAll(async () => {
    vi.stubEnv('ORDEAL_TUNNEL', 'always')
    vi.stubEnv('ORDEAL_ADDRESS_RANGE', '198.19.200.0/23')
    listeners = await startListeners(1)
    await listeners.logWith('n1', 'start 1')
    to = { address: await listeners.addressOf('n1'), port }
  })
  afterAll(() => listeners?.cluster.stop())

  it('says so in its record', () => {
    expect(listeners.cluster.versions).toMatchObject({ clients: 'through a tunnel' })
  })

  it('has its addresses in the range that the user named', () => {
    expect(to.address).toMatch(/^198\.19\.20[01]\.11$/)
  })

  it('is silent while its clients are cut off, and resets connections on demand', async () => {
    const { perform, measure } = listeners.cluster.ports
    await perform({ port: 'clients', do: 'cut', fault: 1, nodes })
    expect(await attempt(to, 300)).toBe('silent')
    expect(await measure({ port: 'clients', nodes, mishap: 'cut' })).toMatchObject({ holds: true })
    await perform({ port: 'clients', do: 'restore', fault: 1 })
    const old = await IdleConnection.open(to, 10_000)
    await perform({ port: 'connections', do: 'reset', fault: 2, nodes })
    old?.sendByte()
    await vi.waitFor(() => expect(old?.isReset).toBe(true), SOON)
    await perform({ port: 'connections', do: 'restore', fault: 2 })
  })

  it('gives a client command a loopback port, which refuses while the server is dead', async () => {
    const client = openCommand(to.address)
    try {
      expect(await resultOf(client)).toBe('127.0.0.1 connected')
      await listeners.cluster.ports.perform({ port: 'process', do: 'kill', nodes })
      expect(await attempt(to, 10_000)).toBe('refused')
      await vi.waitFor(async () => expect(await resultOf(client)).toBe('127.0.0.1 ECONNREFUSED'), SOON)
      await listeners.cluster.ports.perform({ port: 'process', do: 'start', nodes })
      await vi.waitFor(async () => expect(await resultOf(client)).toBe('127.0.0.1 connected'), SOON)
    } finally {
      await client.close()
    }
  })

  it('is lost when its relay dies, and leaves no route behind', async () => {
    const { docker } = await connectEngine()
    await docker.getContainer(`ordeal-${listeners.run}-relay`).kill()
    await vi.waitFor(() => expect(listeners.cluster.lost?.reason).toMatchObject({ code: 'TUNNEL_BROKEN' }), SOON)
    await listeners.cluster.stop()
    expect(routeTo(to.address)).toBeUndefined()
    expect(await docker.listContainers({ all: true, filters: { name: [`ordeal-${listeners.run}-`] } })).toEqual([])
  })
})

describeWithEngine('the tunnel', () => {
  it('leads to attached containers, even on an internal network, and leaves that network', async () => {
    vi.stubEnv('ORDEAL_TUNNEL', 'always')
    const users = await startUsersContainers(1, { isInternal: true })
    try {
      const cluster = await attachCluster(LISTENER, { run: nextRun(), containers: users.names, settings: {} })
      const client = openCommand(await users.address(users.names[0]))
      const result = await resultOf(client)
      await client.close()
      await cluster.stop()
      expect(result).toBe('127.0.0.1 connected')
      const { Containers } = await users.docker.getNetwork(users.prefix).inspect()
      expect(Object.values(Containers).map(({ Name }) => Name)).toEqual(users.names)
    } finally {
      await users.remove()
    }
  })

  it('is not needed for a proxy without a firewall, as doctor finds by a trial that leaves nothing', async () => {
    const engine = await connectEngine()
    expect(await tryNetwork()).toEqual({ isHostBlocked: false })
    expect(await engine.docker.listNetworks({ filters: { name: [`ordeal-network-${process.pid}`] } })).toEqual([])
  })

  describe('for a bridge whose name proves nothing', () => {
    it.each([
      ['is not opened if the bridge is on this machine', (gateway) => gateway, undefined],
      ['is opened if only the gateway’s address is on this machine', () => '127.0.0.1', 'through a tunnel'],
    ])('%s', async (_, claimed, clients) => {
      const engine = await connectEngine()
      const labels = clusterLabels(nextRun())
      const { id } = await createNamedBridge(engine.docker, labels)
      try {
        const { IPAM } = await engine.docker.getNetwork(id).inspect()
        const plan = { image: imageTag(LINKS_IMAGE), labels, network: id, addresses: () => [], hasProxy: true }
        const way = await openWay(engine, { ...plan, gateway: claimed(IPAM.Config[0].Gateway) })
        await way.close()
        expect(way.facts.clients).toBe(clients)
      } finally {
        await removeCluster(engine.docker, labels)
      }
    })
  })
})

/** Another test process may have taken a subnet, so this tries several. */
async function createNamedBridge(docker, Labels, tries = 0) {
  const prefix = `198.18.${(process.pid + tries) % 200}`
  const network = {
    Name: `ordeal-${Labels['ordeal.run']}`,
    Labels,
    Options: { 'com.docker.network.bridge.name': `ordeal${process.pid}` },
    IPAM: { Config: [{ Subnet: `${prefix}.0/24`, Gateway: `${prefix}.1` }] },
  }
  return docker
    .createNetwork(network)
    .catch((error) => (tries < 20 ? createNamedBridge(docker, Labels, tries + 1) : Promise.reject(error)))
}
