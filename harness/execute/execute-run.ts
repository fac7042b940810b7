/**
 * One scenario played from start to verdict: its parts put together by the names in it. Writes its folder, but no report.
 */
import { basename } from 'node:path'
import { compose, watchOf } from '../../checkers/compose.ts'
import { faultFamily } from '../../nemesis/index.ts'
import { systemNamed } from '../../systems/index.ts'
import { interruptible, killable } from '../cli/terminal/interruptible.ts'
import { say } from '../cli/terminal/output.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { isLocal, type System } from '../contracts/system.ts'
import { workloadFor } from '../contracts/workload.ts'
import { replayCommand } from '../core/replay-command.ts'
import { nodesWithClients } from '../core/roles.ts'
import type { Scenario } from '../core/scenario.ts'
import type { UserCode } from '../plugins/import-plugin.ts'
import { keepSigned } from '../plugins/trust.ts'
import { leaderFactsOf } from '../run/election-of.ts'
import { runFacts } from '../run/judge.ts'
import type { RunStatus } from '../run/progress.ts'
import type { RunParts, RunResult, RunRuntime } from '../run/run.ts'
import { RunStore } from '../run/store.ts'
import { afterFirstHolder } from '../runtime/holders/first-holder.ts'
import { withHolders } from '../runtime/holders/with-holders.ts'
import { tryToStart } from '../runtime/sim/cluster.ts'
import { type RuntimeOptions, removeDeadRuns, startContainers } from '../runtime/start.ts'
import { possibleFamilies, tryWhatIsNeeded } from '../scenario/possible-families.ts'
import { workloadNamed } from '../workloads/index.ts'
import { withClientChecked } from './check-new-client.ts'
import { checkersOf, raftLogOf } from './checkers-of-run.ts'
import { displayPath } from './display-path.ts'
import { runObserved } from './trace-run.ts'
import { ordealVersion } from './version.ts'

export type Planned = {
  readonly scenario: Scenario
  /** The fault families of the files that the scenario names. */
  readonly own: readonly FaultFamily[]
  /** The code of these, and of the user's plugins, to be kept with the run. */
  readonly nemeses: readonly UserCode[]
  readonly plugins: readonly UserCode[]
}

export type Played = RunResult & { readonly directory: string }

/** Who looks on while a scenario is played. */
export type Watching = {
  /** Ends the run where it stands; what was started is removed. */
  readonly signal: AbortSignal
  readonly onBegun?: (directory: string) => void
  readonly onProgress?: (text: string) => void
  /** One line that must stay on the screen, such as whether a user's client can be trusted; default `onProgress`. */
  readonly onWarning?: (line: string) => void
  readonly onStatus?: (status: RunStatus) => void
}

/** In a folder of its own below `out`. Says nothing and heeds no signals of the process. Rejects as runScenario does. */
export async function playQuietly(planned: Planned, out: string, watching: Watching): Promise<Played> {
  const { scenario, own, nemeses, plugins } = planned
  const { signal, onBegun, onProgress, onWarning = onProgress, onStatus } = watching
  const system = systemNamed(scenario.system)
  const workload = workloadFor(workloadNamed(scenario.workload), system)
  await tryWhatIsNeeded(
    system,
    scenario.nemeses.map(({ family }) => faultFamily(family, own)),
  )
  const { families, leftOut } = possibleFamilies(scenario, system, own)
  const watch = scenario.stopOnViolation === true ? watchOf(workload.checkers, runFacts(scenario, workload)) : undefined
  if (system.runtime === 'containers' && !isLocal(system) && scenario.attached?.servers === undefined)
    await removeDeadRuns(
      (text) => onProgress?.(text),
      (line) => onWarning?.(line),
    )
  const startedAt = new Date()
  const store = RunStore.create(out, scenario, startedAt)
  const { directory } = store
  keepSigned(store, { nemeses, plugins })
  onBegun?.(directory)
  const result = await runObserved(system, {
    scenario,
    workload,
    families,
    runtime: withClientChecked(
      runtimeOf(system, scenario, { directory, signal, onProgress: (text) => onProgress?.(text) }),
      {
        system,
        schema: workload.schema,
        settings: scenario.settings,
        roles: scenario.roles,
        key: `client-check-${basename(directory)}-${process.pid}`,
        onChecked: (line) => onWarning?.(line),
      },
    ),
    store,
    check: (history, facts) => killable(() => compose(checkersOf(workload, facts), history, facts)),
    ...raftLogOf(system),
    ...(watch === undefined ? {} : { watch }),
    startedAt,
    versions: { ordeal: ordealVersion(), node: process.version },
    leftOut,
    replay: replayCommand(scenario),
    ...monotonicClock(),
    ...(onStatus === undefined ? {} : { onStatus }),
    signal,
  })
  return { ...result, directory }
}

/** The same for a person at a terminal: tells how it goes, and after a signal removes what was started and never settles. */
export async function playScenario(planned: Planned, out: string): Promise<Played> {
  const { scenario } = planned
  let folder = out
  return interruptible(
    (status, signal) =>
      playQuietly(planned, out, {
        signal,
        onBegun: (directory) => {
          folder = directory
          say(`running ${scenario.name}, seed ${scenario.seed}, in ${displayPath(directory)}`)
        },
        onProgress: (text) => status.step(text),
        onWarning: (line) => {
          status.clear() // a terminal would write the next step over it
          say(line)
        },
        onStatus: (now) => status.update(now),
      }),
    () => `removing what was started; what was recorded stays in ${displayPath(folder)}`,
  )
}

function runtimeOf(system: System, scenario: Scenario, options: RuntimeOptions): RunRuntime {
  const { hasLeader, hasHolders } = leaderFactsOf(
    scenario,
    workloadNamed(scenario.workload),
    system.leader !== undefined,
  )
  if (system.runtime === 'containers') {
    return {
      kind: 'containers',
      hasLeader,
      async start(ports) {
        const cluster = await startContainers(system, scenario, options, ports)
        return hasHolders
          ? afterFirstHolder(withHolders(cluster, nodesWithClients(cluster.nodes, scenario.roles)))
          : cluster
      },
    }
  }
  const { nodes, settings, seed } = scenario
  return { kind: 'sim', hasLeader, create: () => tryToStart(system, { nodes, settings, seed, keepTrace: false }) }
}

/** Whole nanoseconds from now on: exact, which nanoseconds since boot as a double would not be after 104 days. */
function monotonicClock(): Pick<RunParts, 'monotonicNs' | 'machineNs'> {
  const start = process.hrtime.bigint()
  return {
    monotonicNs: () => Number(process.hrtime.bigint() - start),
    machineNs: (timeNs) => Number(start) + timeNs,
  }
}
