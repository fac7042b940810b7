import { expect, it } from 'vitest'
import type { Versioning } from '../../../../../harness/contracts/administration.ts'
import type { NodeServers } from '../../../../../harness/runtime/docker/admin/servers.ts'
import { VersionPort } from '../../../../../harness/runtime/docker/admin/version-port.ts'

const NODES = ['n1', 'n2']

async function steps(count: number, changed: Partial<Versioning & NodeServers> = {}, members = undefined) {
  const log: string[] = []
  const running = new Map<string, string | undefined>()
  const cluster: Versioning & NodeServers = {
    versionOf: async (node) => running.get(node) ?? 'old',
    prepare: async (_, to) => void log.push(`prepare ${to}`),
    isDown: () => false,
    isRunning: async () => true,
    changedVersion: (node) => running.get(node),
    kill: async () => {},
    async replace(node, { version, keepsData }) {
      running.set(node, version)
      log.push(`${node} ${version}${keepsData ? '' : ' without data'}`)
      return true
    },
    ...changed,
  }
  const timing = { timeoutMs: () => 0, retryMs: 1, signal: new AbortController().signal }
  const port = new VersionPort(NODES, { from: 'old', to: 'new' }, cluster, cluster, timing, members)
  let confirmed = 0
  for (let fault = 0; fault < count; fault++) {
    const step = { port: 'version', do: 'next', fault, nodes: NODES } as const
    await port.perform(step)
    await port.perform(step) // Each step is performed twice, to show that a repeat changes nothing.
    if (port.measure({ port: 'version', fault }).holds) confirmed++
  }
  return { log: log.join(', '), confirmed }
}

it('a rolling upgrade upgrades the nodes one by one, and then downgrades them again', async () => {
  expect(await steps(4)).toEqual({ log: 'prepare new, n1 new, n2 new, prepare old, n1 old, n2 old', confirmed: 4 })
})

it('a rolling upgrade does not begin while a node is down or the cluster is not prepared', async () => {
  expect(await steps(1, { isDown: (node) => node === 'n2' })).toEqual({ log: '', confirmed: 0 })
  expect(await steps(1, { prepare: () => Promise.reject(new Error('not yet')) })).toEqual({ log: '', confirmed: 0 })
})

it('a rolling upgrade waits for a member that is joining, and does not begin while one is removed', async () => {
  const joining = { settle: async () => 'the members are not yet n1, n2', isRemoved: () => false }
  const removed = { settle: async () => undefined, isRemoved: (node) => node === 'n2' }
  for (const members of [joining, removed]) expect(await steps(1, {}, members)).toEqual({ log: '', confirmed: 0 })
})

it('a rolling upgrade skips a node that has got the new version in another way', async () => {
  const changed = { changedVersion: (node) => (node === 'n1' ? 'new' : undefined) }
  expect((await steps(1, changed)).log).toBe('n2 new')
})

it('a rolling upgrade stops at a node that does not report the new version', async () => {
  expect(await steps(2, { versionOf: async () => 'old' })).toEqual({ log: 'prepare new, n1 new', confirmed: 0 })
})

it('an upgrade that the system finalizes is finalized once, and no node goes back', async () => {
  let calls = 0
  const finalize = async () => (++calls === 1 ? Promise.reject(new Error('no quorum')) : 'everything')
  expect(await steps(6, { finalize })).toEqual({ log: 'prepare new, n1 new, n2 new', confirmed: 3 })
  expect(calls).toBe(2)
})

it('an upgrade is not finalized before the last node reports the new version', async () => {
  let calls = 0
  const versionOf = async (node) => (node === 'n1' ? 'new' : 'old')
  await steps(4, { versionOf, finalize: async () => String(++calls) })
  expect(calls).toBe(0)
})
