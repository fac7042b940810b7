/**
 * One play of a directed scenario on a simulated system: a function of its plan. So worker threads may judge thousands and
 * hand back what each came to, and a play that is to be kept is played again where files are written.
 */

import { writeScriptReports } from '../../../reports/write.ts'
import type { SimSystem } from '../../contracts/sim-system.ts'
import { invariant } from '../../core/errors.ts'
import { Random } from '../../core/random.ts'
import type { ScriptPlan, ScriptRecord } from '../../core/results/script-record.ts'
import { codeOf } from '../../plugins/import-plugin.ts'
import { loadPlugins } from '../../plugins/load-plugins.ts'
import { keepSigned } from '../../plugins/trust.ts'
import { type FinishedAttempt, judgeAttempt, recordOf } from '../../run/directed/judge-attempt.ts'
import { runSimulatedAttempt, storeAttempt } from '../../run/directed/simulated-attempt.ts'
import { simulateUntilReached } from '../../run/directed/until-reached.ts'
import { RunStore } from '../../run/store.ts'
import { startSimCluster } from '../../runtime/sim/cluster.ts'
import { SEED_MAX } from '../../scenario/option-values.ts'
import { displayPath } from '../display-path.ts'
import type { Observer } from '../observer.ts'
import { ownVersions } from '../version.ts'
import { warnOfUnwritten } from '../write-reports.ts'
import { type AttemptPlan, plannedAgain, replayOf } from './plan-attempts.ts'

/** What a play came to; `tries` of them, the last of which counts. */
export type SimulatedAttempt = Pick<ScriptRecord, 'outcome' | 'verdict'> & {
  readonly tries: number
  /** Simulated. */
  readonly seconds: number
}

/** `count` plays of the plan, with the seeds that follow its own after `first` others. Plain data, for worker threads. */
export type SimulationTask = { readonly plan: ScriptPlan; readonly first: number; readonly count: number }

export async function serveSimulations({ plan, first, count }: SimulationTask): Promise<readonly SimulatedAttempt[]> {
  await loadPlugins(plan.plugins ?? []) // a thread has loaded none
  return Array.from({ length: count }, (_, i) => simulate(plannedAgain(nthAttempt(plan, first + i))))
}

/** The plan of the play that is `i`-th after this one. */
export function nthAttempt(plan: ScriptPlan, i: number): ScriptPlan {
  return { ...plan, seed: ((plan.seed ?? 0) + i) % (SEED_MAX + 1) }
}

/** Plays it, again from further seeds until it is reached. */
export function simulate(planned: AttemptPlan): SimulatedAttempt {
  return simulateUntilReached((attempt) => {
    const played = simulateTry({ ...planned, plan: { ...planned.plan, attempt } })
    const { outcome, verdict } = judgeAttempt(played)
    return { outcome, verdict, tries: attempt, seconds: played.play.timings.scriptMs / 1000 }
  })
}

/** Plays this attempt and keeps it as files with their reports, below `out`. */
export function simulateAndKeep(
  planned: AttemptPlan,
  out: string,
  observer: Observer,
): { readonly record: ScriptRecord; readonly folder: string } {
  const startedAt = new Date()
  const { scenario, plan } = planned
  const played = simulateTry(planned, startedAt, ownVersions())
  const name = `${scenario.name}-${plan.form}`
  const store = RunStore.createNamed(out, name, `${plan.seed}-try${plan.attempt}`, startedAt)
  try {
    storeAttempt(played, store)
    keepSigned(store, { plugins: codeOf(plan.plugins ?? []) })
  } finally {
    store.close()
  }
  const record = recordOf(played)
  warnOfUnwritten(store.directory, writeScriptReports(store.directory, record, played.evidence.history), observer)
  return { record, folder: displayPath(store.directory) }
}

function simulateTry(
  { scenario, system, plan }: AttemptPlan,
  startedAt = new Date(0),
  versions: { readonly [name: string]: string } = {},
): FinishedAttempt {
  invariant(system.runtime === 'sim' && system.raft !== undefined, 'only such plays are planned', { name: system.name })
  const { raft } = system
  return runSimulatedAttempt({
    scenario,
    plan,
    cluster: startCluster(system, plan),
    logged: (request) => raft.logged(request),
    startedAt,
    versions,
    replay: replayOf(plan),
  })
}

function startCluster(system: SimSystem, { nodes, settings, seed = 0, attempt }: ScriptPlan) {
  const drawn = attempt === 1 ? seed : Random.stream(seed, `attempt ${attempt}`).integer(0, SEED_MAX)
  return startSimCluster(system, { nodes, settings, seed: drawn })
}
