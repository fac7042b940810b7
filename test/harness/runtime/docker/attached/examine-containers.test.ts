import type Docker from 'dockerode'
import { expect, it } from 'vitest'
import { examineContainers } from '../../../../../harness/runtime/docker/attached/examine-containers.ts'

/** Returns a fake engine with one container, on an internal network for which the container reports no gateway. */
function engineWith(ipam: readonly { readonly Subnet: string; readonly Gateway?: string }[]): Docker {
  const endpoint = { NetworkID: 'n', IPAddress: '198.18.0.2', Gateway: '', GlobalIPv6Address: '' }
  const inspected = {
    Id: 'c',
    Name: '/db',
    State: { Status: 'running', Running: true, Paused: false, StartedAt: 'then' },
    HostConfig: { NetworkMode: 'inside' },
    Config: { Labels: {} },
    NetworkSettings: { Networks: { inside: endpoint } },
  }
  return {
    getContainer: () => ({ inspect: async () => inspected }),
    getNetwork: () => ({ inspect: async () => ({ Name: 'inside', IPAM: { Config: ipam } }) }),
    listContainers: async () => [],
  } as unknown as Docker
}

it('on an internal network, the host’s address in the network’s configuration is used as the clients’ address', async () => {
  const engine = engineWith([{ Subnet: '198.18.0.0/24', Gateway: '198.18.0.1' }])
  expect((await examineContainers(engine, ['db'], true)).gateway).toBe('198.18.0.1')
})

it('a network on which the host has no address is refused', async () => {
  const examined = examineContainers(engineWith([{ Subnet: '198.18.0.0/24' }]), ['db'], true)
  await expect(examined).rejects.toMatchObject({ code: 'CANNOT_ATTACH', message: expect.stringContaining('inside') })
})

it('a container that shares the network is found even if the engine lists no network modes, like Podman', async () => {
  const engine = engineWith([])
  const sidecar = { inspect: async () => ({ HostConfig: { NetworkMode: 'container:c' } }) }
  const podman = {
    ...engine,
    getContainer: (id: string) => (id === 's' ? sidecar : engine.getContainer(id)),
    listContainers: async () => [{ Id: 's', Names: ['/sidecar'], State: 'running' }],
  } as unknown as Docker
  await expect(examineContainers(podman, ['db'], true)).rejects.toThrow('sidecar shares the network of db')
})
