/**
 * Tests the lock clients against real servers. A slow machine may lose a lease at any time, so the test checks only
 * lower bounds on time.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import type { AsyncClient } from '../../../harness/contracts/client.ts'
import type { LockAnswer } from '../../../harness/contracts/lock-client.ts'
import type { Commit } from '../../../harness/core/election.ts'
import { consul } from '../../../systems/consul/system.ts'
import { dynamodb } from '../../../systems/dynamodb/system.ts'
import { zookeeper } from '../../../systems/zookeeper/system.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { ask, eventually, open, start } from './clusters.ts'

/** Keeps trying to acquire the lock, until its lease can be renewed and a write with its token (`commit`) succeeds. */
function lead(client: AsyncClient) {
  return eventually(async () => {
    const { token } = await ask<LockAnswer>(client, 'campaign', 'holder')
    const sinceMs = performance.now()
    if (token === null) throw new Error('the lock is taken')
    expect(await ask(client, 'renew', token)).toEqual({ token, ttlMs: 2_000 })
    const { position = 0 } = await ask<Commit>(client, 'commit', { token, value: 1 })
    return { token, position, sinceMs }
  })
}

/** Keeps renewing a lease for longer than its TTL. Returns the time at which the last renewal expires. */
async function keep(client: AsyncClient, { token, sinceMs }: { token: number; sinceMs: number }): Promise<number> {
  let untilMs = sinceMs + 2_000
  for (let renewals = 0; renewals < 12; renewals++) {
    await sleep(400)
    const sentMs = performance.now()
    const { ttlMs } = await ask<LockAnswer>(client, 'renew', token)
    if (ttlMs === undefined) {
      expect(performance.now()).toBeGreaterThan(untilMs)
      break
    }
    untilMs = sentMs + ttlMs
  }
  return untilMs
}

describeWithEngine('a lock', () => {
  for (const [system, nodes] of [
    [zookeeper, 1],
    [dynamodb, 2],
    [consul, 1],
  ] as const)
    it(`in ${system.name} goes to the next holder only after its lease expires, and then rejects the old token`, async () => {
      const cluster = await start(system, nodes)
      const client = () => open(cluster, `n${nodes}`)
      const first = client()
      const old = await lead(first)
      const [next, untilMs] = await Promise.all([lead(client()), keep(first, old).finally(() => first.close())])
      expect(next.sinceMs).toBeGreaterThan(untilMs)
      expect(next.token).toBeGreaterThan(old.token)
      expect(next.position).toBeGreaterThan(old.position)
      expect(await ask(client(), 'commit', { token: old.token, value: 2 })).toBeNull()
      expect(await ask(first, 'renew', old.token)).toEqual({ token: null })
    })
})
