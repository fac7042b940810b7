import { describe, expect, it } from 'vitest'
import { examine, type Inspected } from '../../../../../harness/runtime/docker/attached/examination.ts'

type Changes = {
  readonly state?: Partial<Inspected['State']>
  readonly host?: Inspected['HostConfig']
  readonly labels?: { readonly [name: string]: string }
  readonly networks?: readonly string[]
  readonly ipv6?: string
}

/** Returns the inspection data of a running container on the network `apps`, with the given changes. */
function container(name: string, changes: Changes = {}): Inspected {
  const endpoint = (network: string) => ({
    NetworkID: `id-of-${network}`,
    IPAddress: `198.18.${network === 'apps' ? 0 : 1}.${name.length}`,
    Gateway: '198.18.0.1',
    GlobalIPv6Address: changes.ipv6 ?? '',
  })
  return {
    Id: `id-of-${name}`,
    Name: `/${name}`,
    State: { Status: 'running', Running: true, Paused: false, StartedAt: 'then', ...changes.state },
    HostConfig: { NetworkMode: 'apps', ...changes.host },
    Config: { Labels: { ...changes.labels } },
    NetworkSettings: {
      Networks: Object.fromEntries((changes.networks ?? ['apps']).map((network) => [network, endpoint(network)])),
    },
  }
}

const DEMANDS = { kills: true, joined: new Map<string, readonly string[]>() }

describe('the check of a user’s containers before attaching', () => {
  it('accepts running containers that share a network', () => {
    const db2 = container('db-2', { host: { NanoCpus: 5e8 }, networks: ['apps', 'other'] })
    expect(examine([container('db1'), db2], DEMANDS)).toEqual({
      containers: [
        { id: 'id-of-db1', name: 'db1', address: '198.18.0.3', otherAddresses: [], startedAt: 'then' },
        {
          id: 'id-of-db-2',
          name: 'db-2',
          address: '198.18.0.4',
          otherAddresses: ['198.18.1.4'],
          startedAt: 'then',
          ownCpu: { NanoCpus: 5e8 },
        },
      ],
      networkId: 'id-of-apps',
      gateway: '198.18.0.1',
      isOnlyNetwork: false,
    })
  })

  it.each<[string, Changes, string, string]>([
    ['is dead', { state: { Status: 'exited', Running: false } }, 'b does not run (it is exited)', 'docker start b'],
    ['is restarting', { state: { Status: 'restarting' } }, 'b does not run (it is restarting)', 'docker start b'],
    ['is paused', { state: { Status: 'paused', Paused: true } }, 'b is paused', 'docker unpause b'],
    ['uses the host network', { host: { NetworkMode: 'host' } }, 'b uses the network of the host', 'no --network host'],
    ['has no network', { host: { NetworkMode: 'none' } }, 'b has no network', 'no --network none'],
    [
      'shares the network of another node',
      { host: { NetworkMode: 'container:id-of-a' } },
      'b shares the network of a,',
      'no network_mode',
    ],
    [
      'shares the network of an unrelated container',
      { host: { NetworkMode: 'container:x' } },
      'b shares the network of another',
      'no network_mode',
    ],
    ['is removed by a kill', { host: { AutoRemove: true } }, 'remove b when it is killed', 'without --rm'],
    ['was created by ordeal', { labels: { 'ordeal.run': 'r' } }, 'b was made by ordeal', 'that you started yourself'],
    ['is on a different network', { networks: ['other'] }, 'a is on apps, b is on other', 'docker network connect'],
    ['has IPv6', { ipv6: '2001:db8::1' }, 'the network apps has IPv6', 'without IPv6'],
  ])('refuses a container that %s, and advises what to do', (_, changes, why, advice) => {
    expect(() => examine([container('a'), container('b', changes)], DEMANDS)).toThrow(
      expect.objectContaining({
        code: 'CANNOT_ATTACH',
        message: expect.stringContaining(why),
        hint: expect.stringContaining(advice),
      }),
    )
  })

  it('refuses containers that a kill would harm only if kill faults are requested', () => {
    const removed = container('a', { host: { AutoRemove: true } })
    const joined = new Map([['id-of-a', ['sidecar']]])
    expect(() => examine([removed], { kills: true, joined })).toThrow(/remove a .*; sidecar shares the network of a/)
    expect(examine([removed], { kills: false, joined }).containers).toHaveLength(1)
  })

  it('refuses an empty list of containers, and a container that is named twice', () => {
    expect(() => examine([], DEMANDS)).toThrow(/no container was named/)
    expect(() => examine([container('a'), container('a')], DEMANDS)).toThrow(/a was named twice/)
  })

  it('reports all reasons for a refusal together', () => {
    const [a, b] = [container('a', { state: { Paused: true } }), container('b', { host: { NetworkMode: 'host' } })]
    expect(() => examine([a, b], DEMANDS)).toThrow(/a is paused; b uses/)
  })
})
