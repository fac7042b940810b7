/**
 * Runs the directed script for a deliberate bug, once with the bug and once without, and reports which checks found an
 * anomaly. The checks are the linearizability checker and the Raft monitors. The result is deterministic.
 */
import { monitorOf } from '../../../checkers/raft/monitor/raft-monitor.ts'
import { watchCluster } from '../../../checkers/raft/monitor/watch.ts'
import type { ScriptedBug } from '../../../systems/raft-kv/bugs/bug.ts'
import type { Settings } from '../../contracts/options.ts'
import type { DirectedScenario } from '../../contracts/script.ts'
import type { SimSystem } from '../../contracts/sim-system.ts'
import { UsageError } from '../../core/errors.ts'
import type { ScriptKill } from '../../core/results/kill-table.ts'
import { SCRIPT_RECORD_FORMAT } from '../../core/results/script-record.ts'
import type { CheckResult } from '../../core/verdict.ts'
import { judgeAttempt } from '../../run/attempt/judge-attempt.ts'
import { runSimulatedAttempt } from '../../run/attempt/simulated-attempt.ts'
import { startSimCluster } from '../runtime/cluster.ts'
import { BUG_SETTING } from './draw/draw-options.ts'

const SEED = 1
const FORM = 'script'

/** `healthy` holds all settings of the system, with no bug enabled. */
export function runBugScript(
  bug: ScriptedBug,
  system: SimSystem,
  scenarios: readonly DirectedScenario[],
  healthy: Settings,
): ScriptKill {
  const without = { ...healthy, ...bug.settings }
  const fired = firedOn(bug, system, scenarios, { ...without, [BUG_SETTING]: bug.name })
  const may = [...bug.fires, ...(bug.mayFire ?? [])]
  return {
    fired,
    missed: bug.fires.filter((name) => !fired.includes(name)),
    wronglyFired: fired.filter((name) => !may.includes(name)),
    firedHealthy: firedOn(bug, system, scenarios, without),
  }
}

function firedOn(
  bug: ScriptedBug,
  system: SimSystem,
  scenarios: readonly DirectedScenario[],
  settings: Settings,
): readonly string[] {
  const { scenario, form, nodes } = scriptOf(bug, scenarios)
  const { raft } = system
  if (raft === undefined)
    throw new UsageError('NOT_RAFT', `${system.name} does not let its log be understood`, {
      hint: "Use raft-kv, or give your system's definition the field `raft`.",
    })
  const monitor = monitorOf(raft, settings)
  const attempt = runSimulatedAttempt({
    scenario,
    system,
    spec: {
      format: SCRIPT_RECORD_FORMAT,
      scenario: scenario.name,
      form,
      system: system.name,
      settings,
      nodes,
      seed: SEED,
      attempt: 1,
    },
    cluster: startSimCluster(system, { nodes, settings, seed: SEED, observe: watchCluster(raft, monitor) }),
    logged: (request) => raft.logged(request),
    startedAt: new Date(0),
    versions: {},
    replay: '',
  })
  return namesOf([...judgeAttempt(attempt).results, ...monitor.rows()])
}

function namesOf(results: readonly CheckResult[]): readonly string[] {
  return results.flatMap(({ checker, verdict }) => (verdict === 'invalid' ? [checker] : []))
}

type BugScript = { readonly scenario: DirectedScenario; readonly form: string; readonly nodes: number }

function scriptOf({ name, story, script }: ScriptedBug, scenarios: readonly DirectedScenario[]): BugScript {
  if ('play' in script) {
    const { nodes, play } = script
    const forms = [{ name: FORM, nodes, by: 'messages' as const, summary: story }]
    return {
      scenario: { name, summary: story, forms, functions: [], script: play, facts: () => [] },
      form: FORM,
      nodes,
    }
  }
  const scenario = scenarios.find((each) => each.name === script.scenario)
  const form = scenario?.forms.find((each) => each.name === script.form)
  if (scenario === undefined || form === undefined)
    throw new UsageError(
      'UNKNOWN_SCENARIO',
      `${name} is exposed by ${script.scenario}:${script.form}, which does not exist`,
    )
  return { scenario, form: form.name, nodes: form.nodes }
}
