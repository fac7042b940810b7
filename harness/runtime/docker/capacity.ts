/** Estimates how many clusters the engine can run side by side, from what one of them has cost by the time that it is ready. */
import { availableParallelism } from 'node:os'
import type Docker from 'dockerode'
import { requireSubnets } from './cluster-network.ts'
import { connectEngine } from './engine/engine.ts'
import { RUN_LABEL } from './labels.ts'

/** A form mostly waits for elections. On two cores, this gives five clusters of a store in Go, and one of Kafka or RabbitMQ. */
const SECONDS_PER_CORE = 5
/** If a cluster starts with less processor time than this, ordeal and the engine cost more than its servers. */
const SECONDS_MIN = 2
/** A job's own process needs about this much memory. */
const OWN_BYTES = 250e6
const MEMORY_SHARE = 0.5
/** With more, the longest form decides the time, and the engine becomes the bottleneck. */
const CLUSTERS_MAX = 8

export type Cost = { readonly cpuSeconds: number; readonly memoryBytes: number }
export type Capacity = { readonly cores: number; readonly memoryBytes: number }

export function clustersThatFit(cost: Cost, { cores, memoryBytes }: Capacity): number {
  const byCores = (SECONDS_PER_CORE * cores) / Math.max(SECONDS_MIN, cost.cpuSeconds)
  const byMemory = (MEMORY_SHARE * memoryBytes) / (OWN_BYTES + cost.memoryBytes)
  return Math.max(1, Math.floor(Math.min(byCores, byMemory, CLUSTERS_MAX)))
}

/** Weighs the running cluster whose name begins with `prefix`. Resolves with 1 if the engine does not count what containers use. */
export async function capacityFor(prefix: string, countsCores = true): Promise<number> {
  const { docker } = await connectEngine()
  const [info, listed] = await Promise.all([docker.info(), docker.listContainers({ filters: { label: [RUN_LABEL] } })])
  const own = listed.filter(({ Labels }) => Labels[RUN_LABEL]?.startsWith(prefix))
  const costs = await Promise.all(own.map(({ Id }) => costOf(docker.getContainer(Id))))
  const total = (part: keyof Cost) => costs.reduce((sum, cost) => sum + cost[part], 0)
  const cost = { cpuSeconds: total('cpuSeconds'), memoryBytes: total('memoryBytes') }
  const capacity = { cores: Math.min(info.NCPU, availableParallelism()), memoryBytes: info.MemTotal }
  if (!(cost.cpuSeconds > 0 && capacity.cores > 0)) return 1
  const otherSubnets = await requireSubnets(docker).catch(() => [])
  return Math.min(
    clustersThatFit(cost, { ...capacity, ...(!countsCores && { cores: Infinity }) }),
    1 + otherSubnets.length,
  )
}

async function costOf(container: Docker.Container): Promise<Cost> {
  const { cpu_stats, memory_stats } = await container.stats({ stream: false, 'one-shot': true })
  return { cpuSeconds: (cpu_stats?.cpu_usage?.total_usage ?? 0) / 1e9, memoryBytes: memory_stats?.usage ?? 0 }
}
