/** Decides what the clients of an attempt may do, and how their history is checked, with or without a workload in the background. */
import { SYSTEMS } from '../../../systems/index.ts'
import type { Load } from '../../conductor/script-load.ts'
import type { RunFacts } from '../../contracts/checker.ts'
import type { DirectedScenario } from '../../contracts/script.ts'
import { workloadFor } from '../../contracts/workload.ts'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { nodeNames } from '../../core/node-names.ts'
import type { AttemptSpec } from '../../core/results/script-record.ts'
import { nodesWithClients } from '../../core/roles.ts'
import { SCENARIO_FORMAT, type Scenario } from '../../core/scenario.ts'
import { directedObject } from '../../workloads/directed.ts'
import { workloadNamed } from '../../workloads/index.ts'
import { runProgram } from '../drive/phases.ts'
import { runFacts } from '../judge/run-facts.ts'

/** This deadline covers all phases of an attempt. The longest built-in scenario needs a third of it. */
export const ATTEMPT_DEADLINE_MS = 180_000
const LOAD_DEADLINE_MS = 2_000

export type AttemptChecks = { readonly checkers: readonly string[]; readonly facts: RunFacts }

/** Returns the checkers of an attempt. The schema in `facts` also limits the operations that its script may send. */
export function checksOf(scenario: DirectedScenario, plan: AttemptSpec): AttemptChecks {
  const { schema, model, checkers } = directedObject(scenario)
  const background = backgroundOf(plan, 0)
  if (background === undefined)
    return { checkers, facts: { schema, model, requestedFaults: [], expectsFinalPhase: true } }
  const { run, workload } = background
  // The checker `stats` misses every function that is not optional, and a script need not call all of its own.
  const own: OpSchema = Object.fromEntries(
    Object.entries(scenario.schema ?? {}).map(([f, each]) => [f, { ...each, optional: true }]),
  )
  return {
    checkers: [...new Set([...(scenario.object?.checkers ?? []), ...workload.checkers])],
    facts: { ...runFacts(run, workload), schema: { ...own, ...workload.schema } },
  }
}

/** Returns the program of the workload that runs in the background, or undefined if there is none. */
export function loadOf(plan: AttemptSpec, seed: number): Load | undefined {
  const background = backgroundOf(plan, seed)
  if (background === undefined) return undefined
  const { run, workload } = background
  const nodes = nodesWithClients(nodeNames(run.nodes), run.roles)
  return { program: runProgram(run, workload, [], nodes), deadlineMs: run.deadlineMs }
}

/** Returns true if the scenario's facts may read the members' Raft logs, which the end of an attempt must then make durable. */
export function readsRaftLogs({ facts, object, workload }: DirectedScenario, load: string | undefined): boolean {
  return facts !== undefined && object === undefined && workload === undefined && (load ?? 'register') === 'register'
}

/** Describes the workload as an ordinary run without faults. */
function backgroundOf({ load, scenario: name, system: systemName, settings, nodes }: AttemptSpec, seed: number) {
  if (load === undefined) return undefined
  // The system is undefined if its plugin is not loaded.
  const system = SYSTEMS.find((each) => each.name === systemName)
  const run: Scenario = {
    format: SCENARIO_FORMAT,
    name,
    system: systemName,
    settings,
    nodes,
    ...(system?.roles && { roles: [...system.roles] }),
    ...load,
    nemeses: [],
    timeMs: ATTEMPT_DEADLINE_MS,
    deadlineMs: LOAD_DEADLINE_MS,
    seed,
  }
  const workload = workloadNamed(load.workload)
  return { run, workload: system === undefined ? workload : workloadFor(workload, system) }
}
