import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../../harness/contracts/options.ts'
import { startSimCluster } from '../../../../harness/simulator/runtime/cluster.ts'
import { Disk } from '../../../../harness/simulator/runtime/disk.ts'
import { SYSTEMS } from '../../../../systems/index.ts'
import { PersistentMap } from '../../../../systems/raft-kv/machine/persistent-map.ts'

const RAFT_KV = SYSTEMS.find(({ name }) => name === 'raft-kv')
const VALUE = 1_234_567_891

/** Kills a follower, writes the value, and kills the leader. */
function writeOnTwo(afterEachEvent = () => {}) {
  const cluster = startSimCluster(RAFT_KV, { seed: 1, nodes: 3, settings: resolveSettings(RAFT_KV.options, {}) })
  const leader = cluster.leader()
  const absent = cluster.nodes.find((node) => node !== leader)
  cluster.ports.perform({ port: 'process', do: 'kill', nodes: [absent] })
  cluster.invoke(leader, { f: 'write', key: 'k', value: VALUE }, 1000, () => {})
  while (cluster.nowNs() < 1e9 && cluster.advance()) afterEachEvent(cluster)
  cluster.ports.perform({ port: 'process', do: 'kill', nodes: [leader] })
  return { cluster, holders: cluster.nodes.filter((node) => node !== absent) }
}

describe('the search of simulated disks', () => {
  it('finds a write on the nodes that logged it, dead or alive', () => {
    const { cluster, holders } = writeOnTwo()
    expect(cluster.findValues([VALUE, VALUE + 1])).toMatchObject(holders.map((node) => ({ node, value: VALUE })))
  })

  it('changes no event', () => {
    const searched = writeOnTwo((cluster) => cluster.findValues([VALUE]))
    expect(searched.cluster.eventHash()).toBe(writeOnTwo().cluster.eventHash())
  })

  it.each([
    ['a string', `set k ${VALUE}`],
    ['a key', { [VALUE]: true }],
    ['a set', { entries: [new Set([VALUE])] }],
    ['the map of a snapshot', PersistentMap.empty().set('k', { items: [VALUE] })],
  ])('finds the first record with the value in %s before it is synced, but not once it is damaged', (_, held) => {
    const disk = new Disk()
    disk.append(
      'log',
      [null, held, held].map((value) => ({ value, bytes: 24 })),
    )
    expect(disk.find([VALUE])).toEqual([{ value: VALUE, file: 'log', offset: 24, encoding: 'record' }])
    disk.synced(disk.cover(['log'], true), false)
    disk.flip(1, 2)
    expect(disk.find([VALUE])).toEqual([])
  })
})
