/** Tries each workload on one cluster of a user's system, so that no draw is lost to a workload that its client cannot serve. */
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { ContainerSystem } from '../../contracts/container-system.ts'
import { workloadFor } from '../../contracts/workload.ts'
import type { ExplorationScope } from '../../core/results/exploration.ts'
import { nodesWithClients } from '../../core/roles.ts'
import { hasUsersClient, whyNotServed } from '../../execute/check-new-client.ts'
import type { Observer } from '../../execute/observer.ts'
import { prepareCluster } from '../../execute/prepare-cluster.ts'
import type { SearchSpace } from '../../scenario/exploration/search-space.ts'
import type { ResolvedScenario } from '../../scenario/parts.ts'

/** Resolves with the workloads to leave out. The cluster logs below `out`. Rejects as the start of a run does. */
export async function unfitWorkloads(
  { starts }: SearchSpace,
  out: string,
  observer: Observer,
): Promise<ExplorationScope['untested']> {
  // A workload that is declared with settings may need other servers than this cluster has.
  const plain = starts.filter(({ drawn }) => drawn.set?.length === 0).map(({ run }) => run)
  const runs = [...new Map(plain.map((run) => [run.scenario.workload, run])).values()]
  const [first] = runs
  if (first?.system.runtime !== 'containers' || !hasUsersClient(first.system) || starts.length < 2) return []
  observer.onStep?.('trying each workload')
  const reasons = await tryOnOneCluster(first.system, runs, out, observer)
  // If nothing works, the errors of the draws say more than an empty search would.
  if (plain.length === starts.length && reasons.size === runs.length) return []
  return [...reasons].map(([workload, why]) => ({ what: [workload], why: `In a trial without faults, ${why}.` }))
}

async function tryOnOneCluster(
  system: ContainerSystem,
  runs: readonly ResolvedScenario[],
  out: string,
  observer: Observer,
): Promise<ReadonlyMap<string, string>> {
  let current = runs[0] as ResolvedScenario
  const open: ContainerSystem['open'] = (node, _, live, nodes) =>
    (current.system as ContainerSystem).open(node, current.scenario.settings, live, nodes, current.scenario.workload)
  const servers = await prepareCluster({ ...system, open }, current.scenario, {}, observer)
  const folder = mkdtempSync(join(out, 'trial-'))
  const reasons = new Map<string, string>()
  try {
    const cluster = await servers.start(folder)
    try {
      const nodes = nodesWithClients(cluster.nodes, current.scenario.roles)
      for (const [i, run] of runs.entries()) {
        observer.signal?.throwIfAborted()
        current = run
        const why = await whyNotServed(cluster, nodes, workloadFor(run.workload, run.system), i)
        if (why !== undefined) reasons.set(run.scenario.workload, why)
      }
    } finally {
      await cluster.stop()
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
  return reasons
}
