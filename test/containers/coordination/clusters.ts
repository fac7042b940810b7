/** Starts clusters and opens clients that are closed automatically when their test ends. */
import { onTestFinished, vi } from 'vitest'
import type { AsyncClient } from '../../../harness/contracts/client.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import type { Json } from '../../../harness/core/json.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'

export async function start(system: ContainerSystem, nodes: number, given: Settings = {}): Promise<AsyncCluster> {
  const [version = ''] = system.versions
  const image = await buildImage((await connectEngine()).docker, system.image(version))
  const settings = resolveSettings(system.options, given)
  const cluster = await startCluster(system, {
    run: `${system.name}-${process.pid}`,
    nodes,
    settings,
    version,
    image,
    readyDeadlineMs: 150_000,
  })
  onTestFinished(() => cluster.stop())
  return cluster
}

export function open(cluster: AsyncCluster, node: string): AsyncClient {
  const client = cluster.open(node)
  onTestFinished(() => client.close())
  return client
}

/** Repeats the function until it does not throw. */
export function eventually<Result>(attempt: () => Promise<Result>): Promise<Result> {
  return vi.waitFor(attempt, { timeout: 120_000, interval: 100 })
}

/** Repeats an operation until it completes as `ok`, and returns its value. */
export function ask<Value = Json>(client: AsyncClient, f: string, value: Json): Promise<Value> {
  return eventually(async () => {
    const completion = await client.invoke({ f, value }, 10_000)
    if (completion.type !== 'ok') throw new Error(`${f}: ${completion.error?.message}`)
    return completion.value as Value
  })
}
