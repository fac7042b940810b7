/**
 * Runs one attempt of a directed scenario on a simulated system. The attempt depends only on its spec, so worker
 * threads can judge thousands and return just the outcomes. An attempt whose files are wanted is simply run again.
 */

import { type AttemptResult, findingsOfAttempt } from '../../../reports/form-attempts.ts'
import { writeScriptReports } from '../../../reports/write.ts'
import type { SimSystem } from '../../contracts/sim-system.ts'
import { invariant } from '../../core/errors.ts'
import { concludeFacts } from '../../core/fact.ts'
import { SEED_MAX } from '../../core/option-values.ts'
import { Random } from '../../core/random.ts'
import { expectableIn } from '../../core/results/expectation.ts'
import { type AttemptSpec, isRetried, type ScriptRecord, whyNotReached } from '../../core/results/script-record.ts'
import { codeOf } from '../../plugins/import-plugin.ts'
import { loadPlugins, systemsOf } from '../../plugins/load-plugins.ts'
import { keepSigned } from '../../plugins/signature.ts'
import { hasClosingReads } from '../../run/attempt/attempt-clients.ts'
import { type FinishedAttempt, judgeAttempt, recordOf } from '../../run/attempt/judge-attempt.ts'
import { runSimulatedAttempt, storeAttempt } from '../../run/attempt/simulated-attempt.ts'
import { RunStore } from '../../run/store/store.ts'
import { startSimCluster, startWithLeader } from '../../simulator/runtime/cluster.ts'
import type { SimObserver } from '../../simulator/runtime/observer.ts'
import { testOf } from '../ci-variables.ts'
import { displayPath } from '../display-path.ts'
import { startMonitored } from '../monitored-cluster.ts'
import type { Observer } from '../observer.ts'
import { commandOfPages } from '../pasteable.ts'
import { ownVersions } from '../version.ts'
import { warnOfUnwritten } from '../write-reports.ts'
import { withHiddenInTry } from './hidden-in-attempts.ts'
import { type PreparedAttempt, replayOf, resolveAttempt } from './prepare-attempts.ts'

type JudgedTry = Pick<
  ScriptRecord,
  | 'outcome'
  | 'verdict'
  | 'facts'
  | 'results'
  | 'stopped'
  | 'timings'
  | 'triesMax'
  | 'violations'
  | 'damage'
  | 'totals'
  | 'stall'
>

/**
 * A task for a worker thread: `count` attempts of the spec, with seeds that count up from the spec's seed plus `first`.
 */
export type SimulationTask = {
  readonly spec: AttemptSpec
  readonly first: number
  readonly count: number
  readonly findsHidden: boolean
}

export async function serveSimulations({
  spec,
  first,
  count,
  findsHidden,
}: SimulationTask): Promise<readonly AttemptResult[]> {
  // A new worker thread has none of the spec's plugins yet.
  const prepared = resolveAttempt(spec, systemsOf(await loadPlugins(spec.plugins ?? [])))
  const judgeTry = (oneTry: PreparedAttempt) => judgeInMemory(oneTry, findsHidden)
  return Array.from({ length: count }, (_, i) => simulate({ ...prepared, spec: nthAttempt(spec, first + i) }, judgeTry))
}

/** Returns the spec of the attempt that comes `i` attempts later, whose seed is higher by `i`. */
export function nthAttempt(spec: AttemptSpec, i: number): AttemptSpec {
  return { ...spec, seed: ((spec.seed ?? 0) + i) % (SEED_MAX + 1) }
}

/**
 * Runs a directed scenario in the simulator. If the script fails to force its intended situation, it is retried a few
 * times with derived seeds.
 */
export function simulate(
  prepared: PreparedAttempt,
  judgeTry: (oneTry: PreparedAttempt) => JudgedTry = judgeInMemory,
): AttemptResult {
  const reasons: string[] = []
  const form = prepared.scenario.forms.find(({ name }) => name === prepared.spec.form)
  for (let attempt = 1; ; attempt++) {
    const judged = judgeTry({ ...prepared, spec: { ...prepared.spec, attempt } })
    const { outcome, verdict, results, totals, timings } = judged
    const missed = attempt === 1 ? {} : { missed: [...reasons] }
    reasons.push(whyNotReached(judged) ?? '')
    // Simulated tries are cheap, so only a stall, or an optional form that may miss every time, can limit them.
    if (isRetried(form?.isOptional || judged.stall ? judged : { outcome, verdict, results }, attempt)) continue
    const isByMonitors =
      concludeFacts(judged.facts) !== 'violated' &&
      results.every((each) => each.isMonitor || each.verdict !== 'invalid')
    const found = verdict === 'invalid' && {
      ...(judged.violations && { violations: judged.violations }),
      ...(judged.damage && { damage: judged.damage.kind }),
      ...(isByMonitors && { isByMonitors }),
    }
    const kinds = verdict !== 'valid' && { kinds: expectableIn(judged), ...findingsOfAttempt(judged, prepared.spec) }
    return { outcome, verdict, totals, tries: attempt, seconds: timings.scriptMs / 1000, ...missed, ...kinds, ...found }
  }
}

function judgeInMemory(oneTry: PreparedAttempt, findsHidden = false): JudgedTry {
  const finished = simulateTry(oneTry)
  const judged = { ...finished.details, ...judgeAttempt(finished) }
  return findsHidden ? withHiddenInTry(judged, oneTry, () => finished.evidence.history) : judged
}

/** Executes the script once in the simulator, and writes its files and reports into a new folder below `out`. */
export function simulateAndKeep(
  prepared: PreparedAttempt,
  out: string,
  observer: Observer,
): { readonly record: ScriptRecord; readonly folder: string } {
  const startedAt = new Date()
  const { scenario, spec, copies } = prepared
  const simulated = simulateTry(prepared, startedAt, ownVersions())
  const finished = { ...simulated, details: { ...simulated.details, ...testOf(observer) } }
  const name = `${scenario.name}-${spec.form}`
  const store = RunStore.createNamed(out, name, `${spec.seed}-try${spec.attempt}`, startedAt)
  try {
    storeAttempt(finished, store)
    keepSigned(store, { plugins: copies ?? codeOf(spec.plugins ?? []) })
  } finally {
    store.close()
  }
  const record = recordOf(finished)
  warnOfUnwritten(
    store.directory,
    writeScriptReports(store.directory, record, finished.evidence.history, commandOfPages()),
    observer,
  )
  return { record, folder: displayPath(store.directory) }
}

export function simulateTry(
  prepared: PreparedAttempt,
  startedAt = new Date(0),
  versions: { readonly [name: string]: string } = {},
): FinishedAttempt {
  const { scenario, system, spec } = prepared
  invariant(system.runtime === 'sim', 'only a simulated system gets a simulated attempt', { name: system.name })
  const { raft } = system
  const monitored =
    spec.monitors && raft && startMonitored(raft, spec.settings, (observe) => startCluster(system, prepared, observe))
  const finished = runSimulatedAttempt({
    scenario,
    system,
    spec,
    cluster: monitored?.cluster ?? startCluster(system, prepared),
    logged: (request) => raft?.logged(request),
    startedAt,
    versions,
    replay: replayOf(spec),
  })
  if (monitored === undefined || (monitored.findings().length > 0 && isCaughtByRetry(prepared, finished)))
    return finished
  return { ...finished, details: { ...finished.details, monitors: monitored.results() } }
}

/**
 * Simulates a retry without the Raft invariant monitors, and returns true if it fails the scenario's own checks. A broken invariant
 * normally stops retries, but this one must still run: its failure is what the scenario tests, and `--expect` may name it.
 */
function isCaughtByRetry(prepared: PreparedAttempt, finished: FinishedAttempt): boolean {
  const { monitors: _, ...spec } = prepared.spec
  return isRetried(judgeAttempt(finished), spec.attempt) && simulate({ ...prepared, spec }).verdict === 'invalid'
}

function startCluster(system: SimSystem, prepared: PreparedAttempt, observe?: SimObserver) {
  const { nodes, settings, seed = 0, attempt } = prepared.spec
  const drawn = attempt === 1 ? seed : Random.stream(seed, `attempt ${attempt}`).integer(0, SEED_MAX)
  const start = hasClosingReads(prepared) ? startWithLeader : startSimCluster
  return start(system, { nodes, settings, seed: drawn, ...(observe && { observe }) })
}
