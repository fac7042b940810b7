/**
 * Tests real etcd in containers. Both tested versions must start, elect a leader, survive its loss and keep
 * acknowledged writes.
 */
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, it } from 'vitest'
import type { AsyncClient, ClientRequest } from '../../../harness/contracts/client.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import type { Json } from '../../../harness/core/json.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { describeWithEngine } from '../engine-gate.ts'

/**
 * The deadline exceeds etcd's own timeout of 7 s, because a slow write that the test repeats would create two
 * revisions.
 */
const OP_DEADLINE_MS = 10_000
const NO_ANSWER_MS = 2_000
const RECOVERY_DEADLINE_MS = 30_000

const READ: ClientRequest = { f: 'read', key: 'x', value: null }
const WRITE = { f: 'write', key: 'x' } as const

/** Only the default release and Debian's are tested here. The others exist to reproduce known bugs. */
const RELEASES = etcd.versions.slice(0, 2)

let started = 0
const undo: (() => Promise<void>)[] = []

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step()
})

async function start(version: string, nodes: number, given: Settings = {}): Promise<AsyncCluster> {
  const { docker } = await connectEngine()
  await buildImage(docker, LINKS_IMAGE)
  const image = await buildImage(docker, etcd.image(version))
  const settings = resolveSettings(etcd.options, given)
  const cluster = await startCluster(etcd, {
    run: `etcd-test-${process.pid}-${++started}`,
    nodes,
    settings,
    image,
    version,
  })
  undo.push(() => cluster.stop())
  return cluster
}

function open(cluster: AsyncCluster, node: string): AsyncClient {
  const client = cluster.open(node)
  undo.push(() => client.close())
  return client
}

/** Waits until there is a leader for which `fits` is true, and returns it. */
async function leaderThat(cluster: AsyncCluster, fits: (node: string) => boolean): Promise<string> {
  let leader: string | undefined
  await expect
    .poll(
      async () => {
        leader = await cluster.leader?.()
        return leader !== undefined && fits(leader)
      },
      { timeout: RECOVERY_DEADLINE_MS, interval: 50 },
    )
    .toBe(true)
  return leader ?? ''
}

/** Repeats the operation until it completes as `ok`, because any outcome is possible during a change of leader. */
async function answered(client: AsyncClient, request: ClientRequest): Promise<Json> {
  let value: Json = null
  await expect
    .poll(
      async () => {
        const completion = await client.invoke(request, OP_DEADLINE_MS)
        value = completion.value
        return completion.type
      },
      { timeout: RECOVERY_DEADLINE_MS, interval: 50 },
    )
    .toBe('ok')
  return value
}

for (const version of RELEASES) {
  describeWithEngine(`etcd ${version}`, () => {
    it('serves writes and cas as a single node', async () => {
      const cluster = await start(version, 1)
      expect(await leaderThat(cluster, () => true)).toBe('n1')
      const client = open(cluster, 'n1')
      const write = await client.invoke({ f: 'write', key: 'x', value: 1 }, OP_DEADLINE_MS)
      expect(write).toEqual({ type: 'ok', value: [2, 1] })
      const cas = await client.invoke({ f: 'cas', key: 'x', value: [1, 2] }, OP_DEADLINE_MS)
      expect(cas).toEqual({ type: 'ok', value: { applied: true, revision: 3 } })
      const refused = await client.invoke({ f: 'cas', key: 'x', value: [1, 3] }, OP_DEADLINE_MS)
      expect(refused).toEqual({ type: 'ok', value: { applied: false, seen: [3, 2] } })
      const unwritten = await client.invoke({ f: 'cas', key: 'y', value: [1, 3] }, OP_DEADLINE_MS)
      expect(unwritten).toEqual({ type: 'ok', value: { applied: false, seen: [0, null] } })
    })

    it.each([3, 5])('with %d nodes replaces a killed leader and keeps acknowledged writes', async (count) => {
      const cluster = await start(version, count)
      const old = await leaderThat(cluster, () => true)
      expect(await answered(open(cluster, old), { ...WRITE, value: 7 })).toEqual([2, 7])

      await cluster.ports.perform({ port: 'process', do: 'kill', nodes: [old] })
      const successor = await leaderThat(cluster, (node) => node !== old)
      expect(await answered(open(cluster, successor), READ)).toEqual([2, 7])

      await cluster.ports.perform({ port: 'process', do: 'start', nodes: [old] })
      await cluster.ready(RECOVERY_DEADLINE_MS)
      expect(await answered(open(cluster, old), READ)).toEqual([2, 7])
    })
  })
}

describeWithEngine('an etcd node that is cut off from its peers', () => {
  const [version = ''] = etcd.versions
  const others = ['n1', 'n2']
  const grudge = { n1: ['n3'], n2: ['n3'], n3: others }

  async function cutOff(given: Settings) {
    const cluster = await start(version, 3, given)
    const near = open(cluster, 'n1')
    const far = open(cluster, 'n3')
    await answered(far, { ...WRITE, value: 1 })
    expect(await answered(far, READ)).toEqual([2, 1])
    await cluster.ports.perform({ port: 'links', do: 'drop', fault: 0, grudge })
    await leaderThat(cluster, (node) => others.includes(node))
    await answered(near, { ...WRITE, value: 2 })
    return { far }
  }

  it('answers a serializable read with a stale value', async () => {
    const { far } = await cutOff({ reads: 'serializable' })
    expect(await far.invoke(READ, OP_DEADLINE_MS)).toEqual({ type: 'ok', value: [2, 1] })
  })

  it('fails a linearizable read and leaves the outcome of a write unknown', async () => {
    const { far } = await cutOff({ reads: 'linearizable' })
    expect(await far.invoke(READ, NO_ANSWER_MS)).toMatchObject({ type: 'fail', value: null })
    expect(await far.invoke({ ...WRITE, value: 3 }, NO_ANSWER_MS)).toMatchObject({ type: 'info', value: 3 })
  })
})

for (const version of RELEASES) {
  describeWithEngine(`etcd ${version} with snapshots=often`, () => {
    it('sends a snapshot to a node that was down', async () => {
      const cluster = await start(version, 3, { snapshots: 'often' })
      const client = open(cluster, 'n1')
      await cluster.ports.perform({ port: 'process', do: 'kill', nodes: ['n3'] })
      await leaderThat(cluster, (node) => node !== 'n3')
      for (let value = 1; value <= 300; value++) await answered(client, { ...WRITE, value })
      await cluster.ports.perform({ port: 'process', do: 'start', nodes: ['n3'] })
      await cluster.ready(RECOVERY_DEADLINE_MS)
      const directory = await mkdtemp(join(tmpdir(), 'ordeal-etcd-test-'))
      undo.push(() => rm(directory, { recursive: true }))
      // The log is polled because the node may reply before Docker has written its last log lines.
      const log = async () => {
        await cluster.saveLogs(directory)
        return readFile(join(directory, 'n3', 'server.log'), 'utf8')
      }
      await expect.poll(log, { timeout: 10_000 }).toContain('applied snapshot')
    })
  })
}
