/**
 * Runs a scenario on the simulator entirely in memory, from the conductor and the faults to the checkers and the
 * verdict. Tests break one part of the harness at a time to see whether the run notices.
 */

import { compose } from '../../checkers/compose.ts'
import { Conductor } from '../../harness/conductor/conductor.ts'
import type { Program } from '../../harness/conductor/protocol.ts'
import type { SimCluster } from '../../harness/contracts/cluster.ts'
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { SimSystem } from '../../harness/contracts/sim-system.ts'
import { workloadFor } from '../../harness/contracts/workload.ts'
import type { History } from '../../harness/core/history/history.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import type { Op } from '../../harness/core/history/op.ts'
import { Random } from '../../harness/core/random.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Scenario } from '../../harness/core/scenario.ts'
import { driveSim } from '../../harness/run/drive/drive-sim.ts'
import { runProgram } from '../../harness/run/drive/phases.ts'
import { judge } from '../../harness/run/judge/judge.ts'
import { runFacts } from '../../harness/run/judge/run-facts.ts'
import { startSimCluster } from '../../harness/simulator/runtime/cluster.ts'
import type { SimObserver } from '../../harness/simulator/runtime/observer.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { faultFamily } from '../../nemesis/index.ts'
import { planSchedule } from '../../nemesis/schedule/schedule.ts'
import { resolveTarget } from '../../nemesis/targets.ts'
import { Nemesis } from '../../nemesis/tasks/nemesis-script.ts'
import { systemNamed } from '../../systems/lookup.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'

/**
 * The parts of the harness that a test breaks. `cluster` and `program` take the correct part and return a broken one.
 */
export type Sabotage = {
  /**
   * Returns the ops to write to the history in place of `op`, so that a test can drop, change or duplicate it. It must
   * also set their indices.
   */
  readonly recorder?: (op: Op) => readonly Op[]
  readonly cluster?: (cluster: SimCluster) => SimCluster
  readonly program?: (program: Program) => Program
  /** This only watches the nodes, and breaks nothing. */
  readonly observe?: SimObserver
}

export const SCENARIO: Scenario = {
  format: 1,
  name: 'play',
  system: 'raft-kv',
  settings: resolveSettings(raftKv.options, {}),
  nodes: 5,
  workload: 'register',
  nemeses: [{ family: 'kill' }, { family: 'partition' }],
  concurrency: 10,
  rate: 100,
  timeMs: 20_000,
  deadlineMs: 1_000,
  seed: 1,
}

/** Runs the scenario and checks its history. Errors of the harness are not caught. */
export function play(
  overrides: Partial<Scenario> = {},
  {
    recorder = (op) => [op],
    cluster: breakCluster = (cluster) => cluster,
    program = (healthy) => healthy,
    observe,
  }: Sabotage = {},
): { record: RunRecord; history: History } {
  const scenario = { ...SCENARIO, ...overrides }
  const { seed, settings, nodes, timeMs } = scenario
  const workload = workloadFor(workloadNamed(scenario.workload), systemNamed(scenario.system))
  const families = scenario.nemeses.map(({ family }) => faultFamily(family))
  const cluster = breakCluster(
    startSimCluster(systemNamed(scenario.system) as SimSystem, { nodes, settings, seed, observe }),
  )
  const requests = scenario.nemeses.map(({ family, target }) => ({ family: faultFamily(family), target }))
  const schedule = planSchedule({
    random: Random.stream(seed, 'schedule'),
    requests,
    cluster: { nodes, hasLeader: true },
    timeNs: timeMs * 1e6,
  })
  const targets = Random.stream(seed, 'targets')
  const nemesis = new Nemesis(schedule, families, cluster.nodes, ({ target }, leader) =>
    resolveTarget(target, cluster.nodes, leader, targets),
  )
  const conductor = new Conductor(
    program(runProgram({ scenario, workload, system: systemNamed(scenario.system) }, schedule, cluster.nodes)),
  )
  const builder = new HistoryBuilder()
  const record = (ops: readonly Op[]) => {
    for (const op of ops) for (const recorded of recorder(op)) builder.add(recorded)
  }
  const playing = driveSim({ conductor, cluster, nemesis, deadlineMs: scenario.deadlineMs, record })
  while (playing.next().done !== true);
  conductor.assertNoBreach()
  const history = builder.finish()
  const checked = compose(workload.checkers, history, runFacts(scenario, workload))
  const { notRecovered } = nemesis
  const circumstances = { versions: {}, startedAt: '', leftOut: [], replay: '' }
  const noted = notRecovered === undefined ? circumstances : { ...circumstances, notRecovered }
  return { record: judge(scenario, history, checked, noted), history }
}
