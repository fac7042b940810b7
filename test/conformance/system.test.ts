import { describe, expect, it } from 'vitest'
import { systemLaws } from '../../harness/conformance/system-laws.ts'
import type { SystemRig } from '../../harness/conformance/system-session.ts'
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { SimSystem } from '../../harness/contracts/sim-system.ts'
import { startSimCluster } from '../../harness/simulator/runtime/cluster.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { asyncSimCluster } from '../support/async-sim-cluster.ts'
import { FUNCTIONS_WITH_LAWS, hasRegisters } from '../support/register-systems.ts'

const RUNTIMES_WITH_LAWS = ['sim', 'containers']

/**
 * The client operations (values of `f`) that the conformance tests do not cover, because only directed scenarios or one
 * system use them. That system's client tests cover them.
 */
const WITHOUT_LAWS = [
  ...['slow-write', 'start-compaction'],
  ...['read-local', 'write-after-range', 'compact', 'watch', 'change', 'watch-stream', 'delete', 'defragment'],
  ...['read-list', 'append', 'txn', 'acquire', 'release', 'holder', 'members', 'transfer', 'transaction'],
  ...['leads', 'act', 'commit', 'grant', 'keep-alive', 'exists'],
]

describe('the laws of systems', () => {
  it.each(SYSTEMS)(
    'cover the runtime of $name and, if it has registers, every function that is not exempt',
    ({ runtime, functions }) => {
      // This file covers the simulator, and test/containers/conformance/system.test.ts covers containers.
      expect(RUNTIMES_WITH_LAWS).toContain(runtime)
      if (!hasRegisters({ functions })) return
      const lawful = functions.filter((f) => !WITHOUT_LAWS.includes(f))
      expect([...lawful].sort()).toEqual([...FUNCTIONS_WITH_LAWS].sort())
    },
  )
})

function simRig(system: SimSystem, nodes: number, seed: number): SystemRig {
  const cluster = startSimCluster(system, { nodes, settings: resolveSettings(system.options, {}), seed })
  return { ...asyncSimCluster(cluster), deadlineMs: 5_000, graceMs: 0.001 }
}

for (const system of SYSTEMS) {
  if (system.runtime !== 'sim' || !hasRegisters(system)) continue
  for (const [nodes, seed] of [
    [3, 1],
    [3, 2],
    [5, 3],
  ] as const) {
    systemLaws(`${system.name} on ${nodes} nodes, seed ${seed},`, () => simRig(system, nodes, seed))
  }
}
