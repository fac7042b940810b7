/**
 * The result of running the script that exposes a bug of raft-kv twice, the second time with a recorder of the nodes'
 * internals.
 */
import type { RaftFinding } from '../../checkers/raft/monitor/monitor.ts'
import { monitorOf } from '../../checkers/raft/monitor/raft-monitor.ts'
import { watchCluster } from '../../checkers/raft/monitor/watch.ts'
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { DirectedScenario, ScenarioForm } from '../../harness/contracts/script.ts'
import type { InsideRecord } from '../../harness/core/results/inside-record.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { judgeAttempt } from '../../harness/run/attempt/judge-attempt.ts'
import { runSimulatedAttempt } from '../../harness/run/attempt/simulated-attempt.ts'
import { judge } from '../../harness/run/judge/judge.ts'
import { startSimCluster } from '../../harness/simulator/runtime/cluster.ts'
import type { SimObserver } from '../../harness/simulator/runtime/observer.ts'
import type { FocusFinding } from '../../harness/simulator/trace/focus.ts'
import { focusOfRecord } from '../../harness/simulator/trace/focus-of-record.ts'
import { InsideRecorder } from '../../harness/simulator/trace/inside-recorder.ts'
import type { ScriptedBug } from '../../systems/raft-kv/bugs/bug.ts'
import { RAFT_KV_INSIDE } from '../../systems/raft-kv/inspect.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'
import { SCENARIOS } from '../../systems/scenarios.ts'
import { SCENARIO } from './simulate.ts'

export type BugTrace = {
  readonly story: InsideRecord | undefined
  /** The hashes of all simulation events, first of the run without the recorder and then of the run with it. */
  readonly hashes: readonly [string, string]
}

export function bugTrace(bug: ScriptedBug, seed: number): ScriptedBugTrace {
  const { scenario, form, nodes, settings: needed } = scriptOf(bug)
  const settings = resolveSettings(raftKv.options, { ...needed, ...bug.settings, bug: bug.name })
  const spec = {
    format: 1,
    scenario: scenario.name,
    form,
    system: 'raft-kv',
    settings,
    nodes,
    attempt: 1,
    seed,
  } as const
  const play = (observe: SimObserver) => {
    const cluster = startSimCluster(raftKv, { nodes, settings, seed, observe })
    const { logged } = RAFT_KV_INSIDE
    return {
      cluster,
      played: runSimulatedAttempt({
        scenario,
        system: raftKv,
        spec,
        cluster,
        logged,
        startedAt: new Date(0),
        versions: {},
        replay: '',
      }),
    }
  }
  const monitor = monitorOf(RAFT_KV_INSIDE, settings)
  const { cluster, played } = play(watchCluster(RAFT_KV_INSIDE, monitor))
  const { history } = played.evidence
  const record: RunRecord = judge(
    { ...SCENARIO, system: 'raft-kv', nodes },
    history,
    [...judgeAttempt(played).results, ...monitor.rows()],
    {
      versions: {},
      startedAt: '',
      leftOut: [],
      replay: '',
    },
  )
  const findings = monitor.findings.map((finding) => focusFinding(finding, cluster.startUs))
  const focus = focusOfRecord(record, history, findings, RAFT_KV_INSIDE)
  if (focus === undefined) return { story: undefined, hashes: [cluster.eventHash(), cluster.eventHash()] }
  const recorder = new InsideRecorder(RAFT_KV_INSIDE, focus, cluster.startUs)
  const again = play(recorder).cluster
  return { story: recorder.finish(again.nowNs()), hashes: [cluster.eventHash(), again.eventHash()] }
}

function scriptOf({ name, script }: ScriptedBug): Pick<ScenarioForm, 'settings'> & {
  readonly scenario: DirectedScenario
  readonly form: string
  readonly nodes: number
} {
  if ('play' in script) {
    const forms: DirectedScenario['forms'] = [{ name: 'only', summary: '', nodes: script.nodes, by: 'clients' }]
    const scenario: DirectedScenario = {
      name,
      summary: '',
      forms,
      functions: ['read', 'write'],
      script: script.play,
      facts: () => [],
    }
    return { scenario, form: 'only', nodes: script.nodes }
  }
  const scenario = SCENARIOS.find((each) => each.name === script.scenario)
  const form = scenario?.forms.find((each) => each.name === script.form)
  if (scenario === undefined || form === undefined) throw new Error(`${name} has no script`)
  const { nodes, settings } = form
  return { scenario, form: form.name, nodes, ...(settings === undefined ? {} : { settings }) }
}

function focusFinding({ checker, timeUs, places, sentence }: RaftFinding, startUs: number): FocusFinding {
  const indexes = places.flatMap(({ index }) => index ?? [])
  return { checker, timeNs: (timeUs - startUs) * 1000, nodes: places.map(({ node }) => node), indexes, sentence }
}
