/**
 * Tests administrative faults, such as leadership transfers, member replacements and upgrades, on a real etcd. It
 * compares what the fault injector reports with what the servers report.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('administration of etcd', () => {
  let cluster: AsyncCluster
  beforeAll(async () => {
    const { docker } = await connectEngine()
    await buildImage(docker, LINKS_IMAGE)
    cluster = await startCluster(etcd, {
      run: `administration-${process.pid}`,
      nodes: 3,
      settings: resolveSettings(etcd.options, { elections: 'slow' }),
      image: await buildImage(docker, etcd.image('3.7.3')),
      version: '3.7.3',
      // The upgrade goes to the next patch release, which builds fastest because it shares most packages.
      upgrade: { version: '3.7.4', image: await buildImage(docker, etcd.image('3.7.4')) },
    })
    await invoke('n1', 'write', 7)
  }, 600_000)
  afterAll(() => cluster?.stop())

  function invoke(node: string, f: string, value: number | null) {
    const client = cluster.open(node)
    return client.invoke({ f, key: 'k', value }, 20_000).finally(() => client.close())
  }

  /** Returns the distinct values of a JSON field in the logs of all the node's containers. */
  async function logged(node: string, field: string) {
    const folder = temporaryFolder()
    await cluster.saveLogs(folder)
    const found = readFileSync(join(folder, node, 'server.log'), 'utf8').matchAll(
      new RegExp(`"${field}":"([^"]{2,})"`, 'g'),
    )
    return [...new Set(Array.from(found, ([, value]) => value))]
  }

  it('transfers leadership to another node', async () => {
    const to = (await cluster.leader?.()) === 'n1' ? 'n2' : 'n1'
    await cluster.ports.perform({ port: 'admin', do: 'transfer', fault: 0, to })
    expect(await cluster.ports.measure({ port: 'admin', fault: 0 })).toMatchObject({ holds: true })
    await expect.poll(() => cluster.leader?.(), { timeout: 20_000 }).toBe(to)
  })

  it('replaces a member with a new one, which receives the data', async () => {
    const exits = []
    cluster.watch?.({ on: 'exit' }, (exit) => exits.push(exit))
    await cluster.ports.perform({ port: 'admin', do: 'members', fault: 1, nodes: ['n1', 'n2'] })
    expect(await cluster.ports.measure({ port: 'admin', fault: 1 })).toMatchObject({ holds: true })
    await cluster.ports.perform({ port: 'admin', do: 'members', fault: 2, nodes: cluster.nodes })
    await cluster.ready(60_000)
    expect(await invoke('n3', 'read', null)).toMatchObject({ type: 'ok', value: [2, 7] })
    expect(await logged('n3', 'local-member-id')).toHaveLength(2)
    expect(exits[0].node).toBe('n3')
    expect(exits.filter((exit) => !exit.wasNonVoter())).toEqual([])
  }, 180_000)

  it('restarts a member on the other version, and watches and later faults reach its new container', async () => {
    const seen = []
    const pattern = /"starting an etcd server"/
    for (const watched of [{ on: 'exit' }, { on: 'start' }, { on: 'log', pattern }] as const)
      cluster.watch?.(watched, ({ node }) => seen.push(`${watched.on} ${node}`))
    await cluster.ports.perform({ port: 'version', do: 'next', fault: 3, nodes: ['n2'] })
    await expect.poll(() => seen, { timeout: 20_000 }).toEqual(['exit n2', 'start n2', 'log n2'])
    expect(await cluster.ports.measure({ port: 'version', fault: 3 })).toMatchObject({ holds: true })
    await cluster.ready(60_000)
    expect(await logged('n2', 'etcd-version')).toEqual(['3.7.3', '3.7.4'])
    expect(await logged('n2', 'local-member-id')).toHaveLength(1)
    await cluster.ports.perform({ port: 'process', do: 'kill', nodes: ['n2'] })
    expect(await invoke('n2', 'read', null)).toMatchObject({ type: 'fail' })
  }, 180_000)

  it("runs the vendor's tools on a running node and on a stopped one", async () => {
    const commands = { n1: ['etcdctl', 'defrag'], n2: ['etcdutl', 'defrag', '--data-dir=/var/lib/etcd/data'] }
    for (const [node, command] of Object.entries(commands)) {
      const step = { port: 'inside', fault: 4, nodes: [node] } as const
      await cluster.ports.perform({ ...step, do: 'run', command })
      expect(await cluster.ports.measure(step)).toMatchObject({ holds: true })
    }
    await cluster.ports.perform({ port: 'process', do: 'start', nodes: ['n2'] })
    await cluster.ready(60_000)
  }, 180_000)

  it('ends the run if a restarted server ignores a setting', async () => {
    const change = { settings: { 'server.snapshot-cont': '5' }, environment: {}, args: [] }
    await cluster.ports.perform({ port: 'process', do: 'kill', nodes: ['n1'] })
    await cluster.ports.perform({ port: 'server', do: 'configure', fault: 5, nodes: ['n1'], change })
    await cluster.ports.perform({ port: 'process', do: 'start', nodes: ['n1'] })
    await expect
      .poll(() => cluster.lost.reason?.message, { timeout: 20_000 })
      .toMatch(/n1 did not apply server.snapshot-cont/)
  }, 180_000)
})
