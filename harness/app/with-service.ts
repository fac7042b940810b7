/** Starts the user's service on a cluster of brokers, and adapts the run to it. */

import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ContainerSystem } from '../contracts/container-system.ts'
import { formatDurationMs } from '../core/duration.ts'
import { invariant } from '../core/errors.ts'
import type { RunObserver } from '../observers/run-observer.ts'
import { RETRY_MS } from '../run/drive/effect-waits.ts'
import type { BegunRun } from '../run/run-scenario.ts'
import { undoLater } from '../runtime/host/cleanup.ts'
import { App } from './app.ts'
import { conclusionOf, type Tested } from './conclusion.ts'
import { endService, outboxTimeOf } from './ending.ts'
import { runFaultFreePhase } from './fault-free-phase.ts'
import { SLOW_ANSWER_MS } from './feed.ts'
import { type LastSteps, Load } from './load.ts'
import { prepareTest, type ServiceTest } from './service-test.ts'
import { type AwaitRecovery, StepRunner } from './steps.ts'
import { awaitRecovery } from './waits.ts'

/** Stopping the returned cluster ends the service too. If this rejects, nothing of the service is left. */
export async function withService(
  brokers: AsyncCluster,
  { services: support, advertising }: ContainerSystem,
  run: BegunRun,
  onWait: (what: string) => void,
): Promise<{ readonly cluster: AsyncCluster; readonly run: BegunRun }> {
  const hosts = (brokers.probe?.nodes ?? brokers.addresses?.() ?? []).map(({ address }) => address)
  invariant(support !== undefined, 'a service is tested only against brokers')
  const signal = AbortSignal.any([run.signal, brokers.lost].filter((each) => each !== undefined))
  const app = new App({ scenario: run.scenario, servers: brokers, advertising, logs: run.store.path('nodes'), signal })
  const stop = undoLater(() => app.stop())
  try {
    onWait('preparing the brokers for the service')
    const service = await prepareTest(app, support, hosts)
    app.recoveryMs = service.recoveryMs
    app.outboxPatienceMs = Math.max(outboxTimeOf(app), run.scenario.recoveryMs ?? RETRY_MS)
    const faultFree = await runFaultFreePhase(service, onWait)
    const load = new Load(service.feed)
    const cluster = {
      ...clusterWith(brokers, service),
      open: () => load.client,
      stop: () => stop().finally(() => brokers.stop()),
    }
    const limitText = `--recovery-time ${formatDurationMs(service.recoveryMs)}`
    const steps = new StepRunner(app, support, cluster, blamingSteps(service), limitText)
    return { cluster, run: runWith(run, { service, faultFree, load, steps }) }
  } catch (error) {
    await stop()
    await app.made.undoAll() // A signal may have run `stop` while the start was still creating things.
    throw error
  }
}

/** Each step is blamed for the inputs that the service has passed without a result since the step before it. */
function blamingSteps(service: ServiceTest): AwaitRecovery {
  let passedId = service.feed.ledger.newestId
  return async (step, signal) => {
    const recovery = await awaitRecovery({ ...service, signal }, passedId)
    passedId = recovery.passedId ?? Infinity
    service.feed.ledger.blame(step, passedId)
    return recovery
  }
}

/** The brokers' logs are not copied, since no checker of such a run reads them. */
function clusterWith({ saveRaftLogs: _, ...brokers }: AsyncCluster, service: ServiceTest): AsyncCluster {
  const { app, broker, feed } = service
  const names = brokers.probe?.nodes.map(({ name }) => name) ?? brokers.nodes
  // The partition stays the same when the spare one opens, since a change would look like an election.
  const [partition = 0] = feed.partitions
  return {
    ...app.addedTo(brokers),
    lost: app.signal,
    leader: async () => names[(await broker.leaderOf(partition).catch(() => undefined)) ?? -1],
  }
}

function runWith(run: BegunRun, tested: Tested): BegunRun {
  const { service, faultFree, load, steps } = tested
  const works = () => (faultFree.doubt ?? steps.failure) === undefined
  const lastSteps: LastSteps = {
    recover: async (nowNs) => (works() ? steps.finish(nowNs) : undefined),
    end: () => endService(service, load.afterId, works()),
    fail: service.app.fail,
  }
  const workload = { ...run.workload, generator: () => load.flow(), finalGenerator: () => load.final(lastSteps) }
  const observer: RunObserver = {
    onOp(op) {
      for (const watch of [service.app.stranded, service.app.ownExits]) watch.note(op)
    },
    finish: async () => ({ conclude: ({ history }) => conclusionOf(tested, history) }),
  }
  const leastDeadlineMs = () => (service.feed.hasSlowAnswers ? SLOW_ANSWER_MS : 0)
  const { plans, ...adapted } = { ...run, workload, observer, serviceSteps: steps, leastDeadlineMs }
  // Faults could prove nothing about a service whose results are missing without them.
  return works() ? { ...adapted, ...(plans && { plans }) } : { ...adapted, faultSchedule: [] }
}
