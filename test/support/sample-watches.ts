/** Returns a scenario for the watch workload on raft-kv, in which nodes fall behind and receive snapshots. */
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { Scenario } from '../../harness/core/scenario.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'

export function watchScenario(bug: string, more: Partial<Scenario> = {}): Partial<Scenario> {
  const settings = resolveSettings(raftKv.options, { bug, snapshots: '30' })
  return {
    workload: 'watch',
    settings,
    nodes: 3,
    concurrency: 12,
    nemeses: [{ family: 'partition' }],
    rate: 50,
    timeMs: 30_000,
    deadlineMs: 2_000,
    ...more,
  }
}
