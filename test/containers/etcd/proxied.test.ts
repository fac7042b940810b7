/**
 * Tests an etcd cluster with the peer proxy between its members, including faults, message rules, logs and state
 * hashes.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { describeWithEngine } from '../engine-gate.ts'

for (const version of ['3.7.3', '3.5.16'])
  describeWithEngine(`etcd ${version} with a proxy between its members`, () => {
    let cluster: AsyncCluster
    beforeAll(async () => {
      const { docker } = await connectEngine()
      await buildImage(docker, LINKS_IMAGE)
      cluster = await startCluster(etcd, {
        run: `proxied-${process.pid}-${version}`,
        nodes: 3,
        settings: resolveSettings(etcd.options, { peers: 'proxied' }),
        image: await buildImage(docker, etcd.image(version)),
        version,
      })
    }, 300_000)
    afterAll(() => cluster?.stop())

    const invoke = async (node: string, f: string, value: number | null) => {
      const client = cluster.open(node)
      const completion = await client.invoke({ f, key: 'k', value }, 5_000)
      await client.close()
      return completion
    }

    it('serves reads and writes, and the proxy parses every frame and reports watched ones', async () => {
      const receivers = new Set()
      cluster.watch?.({ on: 'message', pattern: { type: 'append', withEntries: true } }, ({ node }) =>
        receivers.add(node),
      )
      await cluster.messages?.trace() // The proxy answers in order, so it has begun to watch.
      expect(await invoke('n1', 'write', 1)).toMatchObject({ type: 'ok' })
      await expect.poll(() => receivers.size, { timeout: 20_000 }).toBeGreaterThanOrEqual(2)
      expect(await invoke('n2', 'read', null)).toMatchObject({ type: 'ok', value: [expect.any(Number), 1] })
      const trace = await cluster.messages?.trace()
      expect(trace).toMatchObject({ unknownFrames: 0, notKept: 0 })
      expect(Object.keys(trace?.counts ?? {})).toEqual(
        expect.arrayContaining(['append', 'append-reply', 'vote', 'heartbeat']),
      )
    })

    it('keeps an entry from a follower while a rule drops appends, and delivers it afterwards', async () => {
      await cluster.ready(30_000)
      const leader = (await cluster.leader?.()) ?? ''
      const [follower = ''] = cluster.nodes.filter((node) => node !== leader)
      const rules = [{ from: [leader], to: [follower], types: ['append'], action: { do: 'drop' } }] as const
      await cluster.ports.perform({ port: 'messages', do: 'rules', rules })
      expect((await cluster.ports.measure({ port: 'messages', rules })).holds).toBe(true)
      expect((await cluster.ports.measure({ port: 'messages', rules: [] })).holds).toBe(false)
      expect(await invoke(leader, 'write', 2)).toMatchObject({ type: 'ok' })
      expect(await invoke(follower, 'read-local', null)).toMatchObject({ value: [expect.any(Number), 1] })
      await cluster.ports.perform({ port: 'messages', do: 'rules', rules: [] })
      expect(await invoke(follower, 'read', null)).toMatchObject({ value: [expect.any(Number), 2] })
    })

    it('reports a common leader and equal state hashes for all members', async () => {
      const statuses = (await cluster.status?.()) ?? []
      expect(statuses.map(({ node }) => node)).toEqual(['n1', 'n2', 'n3'])
      expect(new Set(statuses.map(({ leader }) => leader)).size).toBe(1)
      const hashes = (await cluster.stateHashes?.()) ?? []
      expect(new Set(hashes.map(({ hash }) => hash)).size).toBe(1)
    })

    // This partition may cause an election if n1 is the leader, so it comes after the tests that need a stable leader.
    it('is partitioned only in the requested directions, as measured through the proxy', async () => {
      const grudge = { n1: ['n2'], n3: ['n1'] }
      await cluster.ports.perform({ port: 'links', do: 'drop', fault: 0, grudge })
      expect(await cluster.ports.measure({ port: 'links', grudge })).toMatchObject({
        holds: true,
        detail: { cut: 2, open: 4 },
      })
      expect((await cluster.ports.measure({ port: 'links', grudge: { n2: ['n1'] } })).holds).toBe(false)
      await cluster.ports.perform({ port: 'links', do: 'restore', fault: 0 })
      expect(await cluster.ports.measure({ port: 'links', grudge: {} })).toMatchObject({
        holds: true,
        detail: { open: 6 },
      })
    })

    it('saves Raft logs that can be read to the end and omit the preallocated space', async () => {
      const directory = mkdtempSync(join(tmpdir(), 'ordeal-logs-'))
      try {
        expect(await cluster.saveRaftLogs?.(directory)).toEqual({})
        for (const node of cluster.nodes) {
          const events = [...(etcd.raftLog?.read(join(directory, node)) ?? [])]
          expect(events.at(-1)).toMatchObject({ type: 'end', state: 'clean' })
          const writes = events.flatMap((event) => (event.type === 'entry' ? (event.request?.writes ?? []) : []))
          expect(writes).toContainEqual({ key: 'r/k', value: '2' })
          for (const file of readdirSync(join(directory, node)))
            expect(statSync(join(directory, node, file)).size).toBeLessThan(100_000)
        }
      } finally {
        rmSync(directory, { recursive: true })
      }
    }, 60_000)
  })
