/**
 * Shows that the client check detects real problems. Two clients from npm fail it with their default settings, and pass
 * it once their automatic retries are turned off.
 */
import { noop } from 'cockatiel'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { TestedClient } from '../../../harness/client-check/subject.ts'
import { checkHonesty } from '../../../harness/client-check/suite.ts'
import type { CheckedFunction, ServerView } from '../../../harness/contracts/checked-client.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import { etcdClient } from '../../../systems/etcd/checked-client.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { etcd3Client, ioredisClient } from './careless-clients.ts'
import { REDIS, redisView } from './redis/system.ts'
import { startServer } from './server.ts'

const READ: CheckedFunction = { f: 'read', effect: 'none' }
const WRITE: CheckedFunction = { f: 'write', effect: 'counted' }

let cluster: AsyncCluster
let view: ServerView
let server: string

async function stop(): Promise<void> {
  view?.close()
  await cluster?.stop()
}

/** Runs the client check and returns each finding as 'MODE FINDING'. */
async function found(functions: readonly CheckedFunction[], open: TestedClient['open']): Promise<readonly string[]> {
  const { findings } = await checkHonesty({ server, functions, open, view })
  return findings.map(({ mode, name }) => `${mode} ${name}`)
}

describeWithEngine('ioredis', () => {
  beforeAll(async () => {
    const started = await startServer(REDIS)
    cluster = started.cluster
    server = started.address
    view = redisView(server)
  })
  afterAll(stop)

  it('by default resends a pending command after a broken connection, so a write is applied twice', async () => {
    expect(await found([WRITE], (target) => ioredisClient(target, {}))).toEqual(
      expect.arrayContaining(['reply-lost sent-again', 'reply-lost applied-again', 'server-lost applied-again']),
    )
  })

  it('passes the client check when resending and queueing are turned off', async () => {
    const once = {
      maxRetriesPerRequest: 0,
      autoResendUnfulfilledCommands: false,
      enableOfflineQueue: false,
      retryStrategy: () => 50,
    }
    expect(await found([READ, WRITE], (target) => ioredisClient(target, once))).toEqual([])
  })
})

describeWithEngine('etcd3', () => {
  beforeAll(async () => {
    const started = await startServer(etcd)
    cluster = started.cluster
    server = started.address
    view = etcdClient.plainView(server)
  })
  afterAll(stop)

  it('retries by default, so a write is applied twice and an applied write is reported as never sent', async () => {
    expect(await found([WRITE], (target) => etcd3Client(target, {}))).toEqual(
      expect.arrayContaining([
        'reply-lost sent-again',
        'reply-lost applied-again',
        'server-lost fail-though-applied',
        'refused not-usable-again',
      ]),
    )
  })

  it('passes the client check when its fault handling is turned off', async () => {
    const faultHandling = { host: () => noop, global: noop }
    expect(await found([READ, WRITE], (target) => etcd3Client(target, { faultHandling }))).toEqual([])
  })
})
