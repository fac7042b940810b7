/**
 * Checks that a Kafka cluster that cannot start reports the reason, quoting the node's output, and leaves nothing
 * behind.
 */
import { setTimeout as later } from 'node:timers/promises'
import { createTopicsV7, metadataV12 } from '@platformatic/kafka'
import { expect, it } from 'vitest'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import { EnvironmentError, UsageError } from '../../../harness/core/errors.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { withConnection } from '../../../systems/kafka/status.ts'
import { kafka } from '../../../systems/kafka/system.ts'
import { describeWithEngine } from '../engine-gate.ts'

async function refusal(name: string, nodes: number, given: Settings, system: ContainerSystem = kafka) {
  const { docker } = await connectEngine()
  const [version = ''] = kafka.versions
  await buildImage(docker, LINKS_IMAGE)
  const image = await buildImage(docker, kafka.image(version))
  const run = `kafka-${name}-${process.pid}`
  const error: unknown = await startCluster(system, {
    run,
    nodes,
    settings: resolveSettings(kafka.options, given),
    image,
    version,
  }).then(
    (cluster) => cluster.stop().then(() => undefined),
    (reason: unknown) => reason,
  )
  const containers = await docker.listContainers({ all: true })
  const networks = await docker.listNetworks()
  const names = [...containers.flatMap(({ Names }) => Names), ...networks.map(({ Name }) => Name)]
  const known = error instanceof EnvironmentError || error instanceof UsageError ? error : undefined
  return { error: known, left: names.filter((each) => each.includes(run)) }
}

/** Returns a Kafka system on which this topic already exists, with other settings, by the time it is ready. */
function withTopic(name: string): ContainerSystem {
  const configs = [{ name: 'unclean.leader.election.enable', value: 'true' }]
  const topic = { name, numPartitions: 2, replicationFactor: 1, assignments: [], configs }
  return {
    ...kafka,
    ready: async (node, deadlineMs) => {
      await kafka.ready(node, deadlineMs)
      await withConnection(node.address, deadlineMs, async (connection) => {
        await createTopicsV7.api.async(connection, [topic], deadlineMs, false)
        // The test waits until the broker sees the topic, which reaches the controller first.
        const isSeen = async () =>
          (await metadataV12.api.async(connection, null, false, false)).topics.some((seen) => seen.name === name)
        while (!(await isSeen())) await later(20)
      })
    },
  }
}

describeWithEngine('a Kafka cluster that cannot start', () => {
  it('reports a lack of memory with the node’s last log lines, and leaves nothing behind', async () => {
    const { error, left } = await refusal('heap', 1, { heap: '16m' })
    expect([error?.code, left]).toEqual(['NODE_DIED', []])
    expect(error?.message).toContain('java.lang.OutOfMemoryError')
  })

  it('reports how many nodes its replication factor needs, and leaves nothing behind', async () => {
    const { error, left } = await refusal('replicas', 2, { replication: '3' })
    expect([error?.code, left]).toEqual(['REPLICATION', []])
    expect(error?.message).toBe('the setting replication=3 needs 3 nodes, and there are 2')
  })

  it('reports how an existing topic differs from the settings, and leaves nothing behind', async () => {
    const { error, left } = await refusal('topic', 1, {}, withTopic('k0'))
    expect([error?.code, error?.exitCode, left]).toEqual(['TOPIC_ARGUMENTS', 2, []])
    expect(error?.message).toBe(
      "the topic 'k0' exists with other arguments: partitions 2 (wanted 1), unclean.leader.election.enable true (wanted false)",
    )
  })
})
