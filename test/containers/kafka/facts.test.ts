/**
 * Tests what a running Kafka reports about itself: the features that a run records, and its leader for both values of
 * the setting `leader`.
 */
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { kafka } from '../../../systems/kafka/system.ts'
import { describeWithEngine } from '../engine-gate.ts'

async function start(leader: string): Promise<AsyncCluster> {
  const { docker } = await connectEngine()
  const [version = ''] = kafka.versions
  await buildImage(docker, LINKS_IMAGE)
  return startCluster(kafka, {
    run: `kafka-facts-${leader}-${process.pid}`,
    nodes: 1,
    settings: resolveSettings(kafka.options, { leader }),
    image: await buildImage(docker, kafka.image(version)),
    version,
  })
}

describeWithEngine('a running Kafka cluster', () => {
  let clusters: readonly AsyncCluster[] = []
  beforeAll(async () => {
    clusters = await Promise.all(['log', 'controller'].map(start))
  })
  afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())))

  it('reports the feature levels that determine its guarantees', () => {
    for (const { versions } of clusters)
      expect(versions).toMatchObject({ 'transaction.version': '2', 'eligible.leader.replicas.version': '1' })
  })

  it('reports the first log’s leader once that log exists, or the controller, depending on the setting', async () => {
    const [byLog, byController] = clusters
    expect(await byLog?.leader?.()).toBeUndefined()
    const client = byLog?.open('n1')
    await expect
      .poll(() => client?.invoke({ f: 'send', key: 'k0', value: 1 }, 2_000), { timeout: 10_000 })
      .toMatchObject({ type: 'ok' })
    await client?.close()
    expect(await byLog?.leader?.()).toBe('n1')
    expect(await byController?.leader?.()).toBe('n1')
  })
})
