import { beforeEach, describe, expect, it, vi } from 'vitest'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import { tryBackOffCap } from '../../../harness/runtime/docker/back-off.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { awaitReady } from '../../../harness/runtime/readiness.ts'
import { startServers } from '../../../harness/runtime/start.ts'

vi.mock('../../../harness/runtime/docker/back-off.ts')
vi.mock('../../../harness/runtime/docker/cluster.ts')
vi.mock('../../../harness/runtime/takes-connections.ts')

const NODES = ['n1', 'n2', 'n3'].map((name) => ({ name, address: name }))
const SYSCTLS = { 'net.ipv4.tcp_rto_max_ms': '1000' }

/** Starts a store that serves no read, and in which only n2 takes writes. */
async function start(isFromOutside) {
  const sent = []
  const client = ({ host }) => ({
    async invoke({ f, value }) {
      sent.push(f)
      const isServed = host === 'n2' && f === 'write'
      return isServed ? { type: 'ok', value } : { type: 'fail', value, error: { code: 'no', message: 'status 500' } }
    },
    async close() {},
  })
  const system = defineSystem({ name: 'store', image: 'store', port: 80, client })
  const options = { directory: 'run', signal: new AbortController().signal, onProgress() {}, images: {} }
  return { sent, cluster: await startServers(system, { nodes: 3, settings: {}, isFromOutside }, options) }
}

beforeEach(() => {
  vi.mocked(tryBackOffCap).mockReset().mockResolvedValue({ sysctls: SYSCTLS })
  vi.mocked(startCluster).mockImplementation(async ({ ready }, { sysctls }) => {
    await awaitReady(NODES, { answers: ready, lastLines: async () => [] }, { deadlineMs: 300, intervalMs: 1 })
    return { sysctls, answers: () => ready(NODES[1], 100) }
  })
})

describe('a cluster for a form from outside', () => {
  it('starts once one node acknowledges a write, and is only read after that', async () => {
    const { sent, cluster } = await start(true)
    expect(new Set(sent)).toEqual(new Set(['write']))
    await expect(cluster.answers()).rejects.toThrow('a read was answered')
  })

  it('has its back-off capped, unless the kernel refuses that', async () => {
    expect((await start(true)).cluster).toMatchObject({ sysctls: SYSCTLS, backOffMaxMs: 2_000 })
    vi.mocked(tryBackOffCap).mockResolvedValue({})
    const { sysctls, backOffMaxMs } = (await start(true)).cluster
    expect([sysctls, backOffMaxMs]).toEqual([undefined, undefined])
  })
})

it('any other cluster must serve reads, and keeps the usual back-off', async () => {
  await expect(start(false)).rejects.toMatchObject({ code: 'NOT_READY' })
  expect(tryBackOffCap).not.toHaveBeenCalled()
})
