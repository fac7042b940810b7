/**
 * Tests failover in systems whose own nodes become leader, and reproduces ZOOKEEPER-4925. Each step waits for a state
 * instead of a fixed time.
 */
import { expect, it } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { Claim } from '../../../harness/core/election.ts'
import { kcl } from '../../../systems/kcl/system.ts'
import { patroni } from '../../../systems/patroni/system.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { ask, eventually, open, start } from './clusters.ts'

/** Waits for a leader that accepts its own leadership token in both leader-only operations, `act` and `commit`. */
function workingLeader(cluster: AsyncCluster) {
  return eventually(async () => {
    const node = await cluster.leader?.()
    if (node === undefined) throw new Error('no node leads')
    const client = open(cluster, node)
    const token = (await ask<Claim>(client, 'leads', null)).token ?? 0
    expect(await ask(client, 'act', token)).toBe(token)
    expect(await ask(client, 'commit', { token, value: 1 })).toMatchObject({ token })
    return { node, client, token }
  })
}

async function whilePaused({ ports }: AsyncCluster, nodes: readonly string[], work: () => Promise<void>) {
  await ports.perform({ port: 'process', do: 'pause', nodes })
  await work()
  await ports.perform({ port: 'process', do: 'resume', nodes })
}

async function expectFailover(cluster: AsyncCluster): Promise<void> {
  const { node, client, token } = await workingLeader(cluster)
  await whilePaused(cluster, [node], async () => {
    expect((await workingLeader(cluster)).token).toBeGreaterThan(token)
  })
  expect(await ask(client, 'commit', { token, value: 2 })).toBeNull()
  await eventually(async () => {
    expect(await ask(client, 'leads', null)).not.toEqual({ token })
    expect(await ask(client, 'act', token)).toBeNull()
  })
  await cluster.ready(120_000)
}

describeWithEngine('a failover', () => {
  it('in the Kinesis Client Library moves the shard’s lease, and the resumed old worker cannot checkpoint', async () => {
    await expectFailover(await start(kcl, 4))
  })

  it('in synchronous Patroni starts a new timeline, and the primary commits only with a standby', async () => {
    const cluster = await start(patroni, 4, { replication: 'sync' })
    await expectFailover(cluster)
    const { node, client, token } = await workingLeader(cluster)
    await whilePaused(cluster, [node], async () => {
      expect(await client.invoke({ f: 'act', value: token }, 100)).toMatchObject({ type: 'info' })
    })
    // The SQL statement that timed out during the pause is still pending. An `act` with another token must not get its
    // result, but one with the same token does.
    expect(await ask(client, 'act', 0)).toBeNull()
    expect(await ask(open(cluster, node), 'act', token)).toBe(token)
    const standbys = ['n2', 'n3', 'n4'].filter((other) => other !== node)
    await whilePaused(cluster, standbys, async () => {
      expect((await client.invoke({ f: 'commit', value: { token, value: 3 } }, 2_000)).type).not.toBe('ok')
    })
  })

  it('in ZooKeeper 3.9.3 loses a write if the new leader was lagging', async () => {
    expect(await ordeal(['images', 'build', 'zookeeper:3.9.3'])).toMatchObject({ exitCode: 0 })
    const args = 'guarantees lagging-node-leads --system zookeeper --version 3.9.3'.split(' ')
    const ended = await ordeal(args, { cwd: temporaryFolder() })
    expect(ended).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/guarantee violated.*stale-read/s) })
  })
})
