/** Draws the standard case for speed: 5 nodes, 60 simulated seconds and 2 000 operations, with faults. */

import { resolveSettings } from '../../../harness/contracts/options.ts'
import { CASE_FORMAT } from '../../../harness/core/case.ts'
import { Random } from '../../../harness/core/random.ts'
import { drawFaults } from '../../../harness/simulator/campaign/draw/draw-faults.ts'
import { drawOperations } from '../../../harness/simulator/campaign/draw/draw-operations.ts'
import { FAULT_FAMILIES } from '../../../nemesis/index.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'

const SECONDS = 60
const OPERATIONS = 2_000
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']
const FAMILIES = FAULT_FAMILIES.filter(({ type }) =>
  ['kill', 'power', 'pause', 'partition', 'packet', 'clock'].includes(type),
)

export function caseOf(seed) {
  const random = Random.stream(seed, 'measured')
  const timeNs = SECONDS * 1e9
  const load = {
    timeNs,
    workers: 10,
    readers: 0,
    rate: (OPERATIONS * 1.002) / SECONDS,
    keys: 4,
    mix: { read: 2, write: 1, cas: 1 },
  }
  const operations = drawOperations(load, random.stream('operations'))
  const cluster = { nodes: NODES.length, hasLeader: true }
  const changesAtNs = operations.map(({ atNs }) => atNs)
  const faults = drawFaults(
    { style: 'swarm', timeNs, cluster, families: FAMILIES, changesAtNs },
    random.stream('faults'),
  )
  return {
    format: CASE_FORMAT,
    system: raftKv.name,
    settings: resolveSettings(raftKv.options, {}),
    nodes: NODES.length,
    seed,
    world: {},
    workload: 'register',
    clients: Array.from({ length: 10 }, (_, i) => NODES[i % NODES.length]),
    operations,
    faults,
    timeNs,
    deadlineMs: 2_000,
    core: NODES.slice(0, 3),
    finalReads: true,
  }
}
