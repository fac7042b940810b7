/** Simulates elections under mixed faults, and writes no files. The `ordeal run` command of each seed repeats the same run. */
import { composeWithClosing } from '../../../checkers/with-closing.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { systemNamed } from '../../../systems/lookup.ts'
import { DEFAULT_BUDGET } from '../../contracts/checker.ts'
import type { SimSystem } from '../../contracts/sim-system.ts'
import { workloadFor } from '../../contracts/workload.ts'
import { shownHistory } from '../../core/history/before-closing.ts'
import { HistoryBuilder } from '../../core/history/history-builder.ts'
import { Random } from '../../core/random.ts'
import type { ElectionRow } from '../../core/results/election-table.ts'
import type { Scenario } from '../../core/scenario.ts'
import { createActors } from '../../run/drive/actors.ts'
import { driveSim } from '../../run/drive/drive-sim.ts'
import { judgeHistory } from '../../run/judge-history.ts'
import { scheduleOf } from '../../run/schedule-of.ts'
import { seenByActors } from '../../run/seen-by-actors.ts'
import { scenarioFromOptions } from '../../scenario/scenario-options.ts'
import { tryToStart } from '../../simulator/runtime/cluster.ts'
import { leadership } from '../../workloads/leadership/leadership.ts'
import { rowOfRun, sumOfRows } from './rows.ts'

export const MIXED = 'mixed'
const FAMILIES = ['kill', 'pause', 'partition', 'one-way', 'clock']
const FAMILIES_MAX = 3
/** A seed gets no record, so nothing reads these fields. */
const UNRECORDED = { versions: {}, startedAt: '', leftOut: [], replay: '' }

export type SeedsTask = {
  readonly system: string
  /** The planted defect to switch on. If there is one, the task ends at the first violation. */
  readonly defect?: string
  readonly first: number
  /** The number of seeds to run, which is at least 1. */
  readonly count: number
}

export function runSeeds({ system, defect, first, count }: SeedsTask): ElectionRow {
  const run = (seed: number) => {
    const scenario = mixedScenario(system, seed, defect)
    return rowOfRun(scenario, MIXED, simulate(scenario).results)
  }
  let row = run(first)
  for (let i = 1; i < count && (defect === undefined || row.runs.invalid === 0); i++)
    row = sumOfRows(row, run(first + i))
  return row
}

/**
 * Draws only a few fault families for each seed (swarm testing), because some promises hold only without certain
 * faults. Together the faults may disable a majority of nodes, since safety must not depend on a majority.
 */
export function mixedScenario(system: string, seed: number, defect?: string): Scenario {
  const random = Random.stream(seed, 'election faults')
  const nemesis = random.shuffle(FAMILIES).slice(0, random.integer(1, FAMILIES_MAX)).join()
  const set = defect === undefined ? [] : [`bug=${defect}`]
  return scenarioFromOptions(
    {
      system,
      workload: leadership.name,
      nemesis,
      set,
      intensity: 'harsh',
      beyondPromises: true,
      // The faults may leave no majority, so a wait for a failover could use up the run.
      pace: 'fixed',
      time: '20s',
      rate: '50',
    },
    seed,
  )
}

export function simulate(scenario: Scenario) {
  const { nodes, settings, seed, nemeses } = scenario
  const system = systemNamed(scenario.system) as SimSystem
  const workload = workloadFor(leadership, system)
  const families = nemeses.map(({ family }) => faultFamily(family))
  const cluster = tryToStart(system, { nodes, settings, seed, keepTrace: false })
  const builder = new HistoryBuilder()
  const parts = {
    scenario,
    system,
    workload,
    families,
    runtime: { kind: 'sim' as const, hasLeader: system.leader !== undefined },
  }
  const actors = createActors(parts, cluster.nodes, scheduleOf(parts), (op) => builder.add(op))
  Array.from(driveSim({ ...actors, cluster, deadlineMs: scenario.deadlineMs }))
  const history = builder.finish()
  const seen = { ...seenByActors(parts, actors, history, UNRECORDED), failures: cluster.failures() }
  const { results } = judgeHistory(parts, history, seen, (facts) =>
    composeWithClosing(workload.checkers, history, facts, DEFAULT_BUDGET),
  )
  return { history: shownHistory(history, results), results }
}
