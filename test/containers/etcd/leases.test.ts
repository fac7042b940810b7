import { afterAll, beforeAll, expect, it } from 'vitest'
import type { AsyncClient } from '../../../harness/contracts/client.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { LockAnswer } from '../../../harness/contracts/lock-client.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { figuresOf } from '../../../harness/core/election.ts'
import type { Json } from '../../../harness/core/json.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

const WAIT = { timeout: 60_000, interval: 100 }

async function ask(client: AsyncClient, f: string, value: Json): Promise<Json> {
  const completion = await client.invoke({ f, value }, 10_000)
  expect(completion).toMatchObject({ type: 'ok' })
  return completion.value
}

/**
 * Keeps trying to acquire the lock, until a write with its token (`commit`) succeeds. On a busy machine the lease may
 * expire before that write.
 */
async function lead(client: AsyncClient) {
  let proposal = { token: 0, value: 1, handle: null as Json }
  const attempt = async () => {
    const { token, handle = null } = (await ask(client, 'campaign', 'n1')) as LockAnswer
    proposal = { token: token ?? 0, value: 1, handle }
    return token && ask(client, 'commit', proposal)
  }
  await expect.poll(attempt, WAIT).toMatchObject({ position: expect.any(Number) })
  return proposal
}

for (const recipe of ['lock', 'election'])
  describeWithEngine(`leadership through etcd's ${recipe} service`, () => {
    let cluster: AsyncCluster
    beforeAll(async () => {
      const [version = ''] = etcd.versions
      const settings = resolveSettings(etcd.options, { recipe })
      cluster = await startCluster(etcd, {
        run: `${recipe}-${process.pid}`,
        nodes: 1,
        settings,
        version,
        image: imageTag(etcd.image(version)),
      })
    })
    afterAll(() => cluster?.stop())

    it('passes to the next contender when the lease expires, and the old holder cannot commit', async () => {
      const [first, second] = [cluster.open('n1'), cluster.open('n1')]
      const old = await lead(first)
      expect((await lead(second)).token).toBeGreaterThan(old.token)
      expect(await ask(first, 'commit', old)).toBeNull()
      expect(await ask(first, 'renew', old.token)).toMatchObject({ token: null })
      await Promise.all([first.close(), second.close()])
    })
  })

describeWithEngine('a run on etcd', () => {
  async function run(args: string): Promise<RunRecord> {
    const ended = await ordeal([...`run --system etcd --seed 1 --json ${args}`.split(' '), '--out', temporaryFolder()])
    return JSON.parse(ended.stdout)
  }

  it('pauses the lock holder together with its node, and sees another holder elected', async () => {
    const { results, errors } = await run('--workload leadership --nemesis pause:all --time 14s')
    expect(JSON.stringify(errors)).toContain('HOLDER_PAUSED')
    expect(figuresOf(results)?.elections).toBeGreaterThan(0)
    // etcd may revoke leases early after a pause, so that anomaly is allowed. See docs/findings/etcd-leases.md.
    expect(results[0]?.anomalies.filter(({ name }) => name !== 'lease-ended-early')).toEqual([])
  })

  it('is valid under the lease workload, where keys expire but none expires early', async () => {
    expect(await run('--workload lease --nodes 1 --nemesis none --time 12s')).toMatchObject({ verdict: 'valid' })
  })
})
