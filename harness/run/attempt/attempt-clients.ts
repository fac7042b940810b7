import type { LoadProgram } from '../../conductor/script-load.ts'
import type { RunFacts } from '../../contracts/checker.ts'
import type { DirectedScenario } from '../../contracts/script.ts'
import type { System } from '../../contracts/system.ts'
import { workloadFor } from '../../contracts/workload.ts'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { nodesOfScenario } from '../../core/node-names.ts'
import type { AttemptSpec } from '../../core/results/script-record.ts'
import { nodesWithClients } from '../../core/roles.ts'
import { SCENARIO_FORMAT, type Scenario } from '../../core/scenario.ts'
import { directedObject } from '../../workloads/directed.ts'
import { workloadNamed } from '../../workloads/index.ts'
import { runProgram } from '../drive/phases.ts'
import { chosenCheckers, factsOfRun } from '../judge/run-facts.ts'

/** This deadline covers all phases of an attempt. The longest built-in scenario needs a third of it. */
export const ATTEMPT_DEADLINE_MS = 180_000
const LOAD_DEADLINE_MS = 2_000

/** The parameters of one run of a scripted scenario, with the definitions of that scenario and of the system under test. */
export type Attempted = {
  readonly scenario: DirectedScenario
  readonly system: System
  readonly spec: AttemptSpec
}

export type AttemptChecks = { readonly checkers: readonly string[]; readonly facts: RunFacts }

/** Returns the checkers for one run of a directed scenario. `facts.schema` also limits the operations that its script may send. */
export function checksOf({ scenario, system, spec }: Attempted): AttemptChecks {
  const { schema, model, checkers } = directedObject(scenario, system)
  const background = backgroundOf(spec, system, 0)
  if (background === undefined)
    return {
      checkers: spec.weakReads ? ['written-values'] : checkers,
      facts: { schema, model, requestedFaults: [], expectsFinalPhase: true, flushesWrites: true },
    }
  const { workload } = background
  const facts = factsOfRun(background)
  // Mark the script's operation types optional: it may not use them all, and the checker `stats` would demand a success of each.
  const own: OpSchema = Object.fromEntries(
    Object.entries(scenario.schema ?? {}).map(([f, each]) => [f, { ...each, optional: true }]),
  )
  return {
    checkers: [...new Set([...(scenario.object?.checkers ?? []), ...chosenCheckers(workload, facts)])],
    facts: { ...facts, schema: { ...own, ...workload.schema } },
  }
}

/** Returns what is needed to run the scenario's background workload, or undefined if it has none. */
export function loadOf({ system, spec }: Attempted, seed: number): LoadProgram | undefined {
  const background = backgroundOf(spec, system, seed)
  if (background === undefined) return undefined
  const { scenario: run } = background
  const nodes = nodesWithClients(nodesOfScenario(run), run.roles)
  return { program: runProgram(background, [], nodes), deadlineMs: run.deadlineMs }
}

/** Returns true if the scenario's checks may read the members' Raft logs, which the end of an attempt must then make durable. */
export function readsRaftLogs({ facts, object, workload }: DirectedScenario, load: string | undefined): boolean {
  return facts !== undefined && object === undefined && workload === undefined && (load ?? 'register') === 'register'
}

export function isFromOutside({ scenario, spec }: Omit<Attempted, 'system'>): boolean {
  return scenario.forms.find(({ name }) => name === spec.form)?.by === 'outside'
}

/** Returns true if the attempt ends with the reads of closing-reads.ts, which need a store of registers. */
export function hasClosingReads(attempted: Attempted): boolean {
  const { scenario, spec } = attempted
  return isFromOutside(attempted) && !spec.load && !scenario.object && 'write' in checksOf(attempted).facts.schema
}

/** Describes a directed scenario's background workload as if it were an ordinary run without faults. */
function backgroundOf({ load, scenario: name, settings, nodes, attached }: AttemptSpec, system: System, seed: number) {
  if (load === undefined) return undefined
  const run: Scenario = {
    format: SCENARIO_FORMAT,
    name,
    system: system.name,
    settings,
    nodes,
    ...(system.roles && { roles: [...system.roles] }),
    ...(attached && { attached }),
    ...load,
    nemeses: [],
    timeMs: ATTEMPT_DEADLINE_MS,
    deadlineMs: LOAD_DEADLINE_MS,
    seed,
  }
  return { scenario: run, system, workload: workloadFor(workloadNamed(load.workload), system) }
}

/** A scenario about one system expects each node to be a server, but a compose project may have other services too. */
export function nodesOfScript({ scenario, spec }: Attempted, nodes: readonly string[]): readonly string[] {
  return spec.attached && scenario.systems ? nodesWithClients(nodes, spec.roles) : nodes
}
