/** Starts the user's service on a cluster of brokers, and adapts the run to it. This is the way into this folder. */

import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ContainerSystem } from '../contracts/container-system.ts'
import { invariant } from '../core/errors.ts'
import type { RunObserver } from '../observers/run-observer.ts'
import type { BegunRun } from '../run/run-scenario.ts'
import { UndoList, undoLater } from '../runtime/host/cleanup.ts'
import { localWatch } from '../runtime/local/local-watch.ts'
import { runCalmPhase } from './calm-phase.ts'
import { conclusionOf, type Tested } from './conclusion.ts'
import { endService } from './ending.ts'
import { type Ending, Load } from './load.ts'
import { portsWithInstances } from './ports.ts'
import { prepareService, type Service } from './service.ts'
import { type AwaitRecovery, Steps } from './steps.ts'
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
  const [made, ending] = [new UndoList(), new AbortController()]
  const signal = AbortSignal.any([ending.signal, run.signal, brokers.lost].filter((each) => each !== undefined))
  const fail = (error: unknown) => ending.abort(error)
  const stop = undoLater(() => {
    ending.abort()
    return made.undoAll()
  })
  try {
    onWait('preparing the brokers for the service')
    const service = await prepareService(run.scenario, {
      support,
      advertising,
      watch: brokers.watch,
      hosts,
      logs: run.store.path('nodes'),
      made,
      signal,
    })
    const running = Promise.all([service.feed.run().catch(fail), service.results.run().catch(fail)])
    made.add(() => running)
    const calm = await runCalmPhase(service, onWait, fail)
    const load = new Load(service)
    const cluster = {
      ...clusterWith(brokers, service),
      open: () => load.client,
      stop: () => stop().finally(() => brokers.stop()),
    }
    return {
      cluster,
      run: runWith(run, { service, calm, load, steps: new Steps(service, cluster, blamingSteps(service)) }, fail),
    }
  } catch (error) {
    await stop()
    await made.undoAll() // A signal may have run `stop` while the start was still creating things.
    throw error
  }
}

/** Each step is blamed for the inputs that the service has passed without a result since the step before it. */
function blamingSteps(service: Service): AwaitRecovery {
  let passedId = service.ledger.newestId
  return async (step, signal) => {
    const recovery = await awaitRecovery({ ...service, signal }, passedId)
    passedId = recovery.passedId ?? Infinity
    service.ledger.blame(step, passedId)
    return recovery
  }
}

/** The brokers' logs are not copied, since no checker of such a run reads them. */
function clusterWith({ saveRaftLogs: _, ...brokers }: AsyncCluster, service: Service): AsyncCluster {
  const { instances, broker, feed, signal } = service
  const names = brokers.probe?.nodes.map(({ name }) => name) ?? brokers.nodes
  const watchInstances = localWatch(
    instances.map(({ server }) => server),
    signal,
  )
  return {
    ...brokers,
    lost: signal,
    ports: portsWithInstances(brokers.ports, service),
    leader: async () => names[(await broker.leaderOf(feed.partitions[0] ?? 0).catch(() => undefined)) ?? -1],
    watch(watched, notify) {
      watchInstances(watched, notify)
      return brokers.watch?.(watched, notify) === true
    },
    async answers(node) {
      const instance = instances.find(({ name }) => name === node)
      if (instance === undefined) return brokers.answers?.(node)
      if (!instance.consumes) throw new Error('it has not asked for inputs yet')
    },
  }
}

function runWith(run: BegunRun, tested: Tested, fail: Ending['fail']): BegunRun {
  const { service, calm, load, steps } = tested
  const works = () => (calm.doubt ?? steps.failure) === undefined
  const ending: Ending = {
    recover: async (nowNs) => (works() ? steps.finish(nowNs) : undefined),
    end: () => endService(service, load.afterId, works()),
    fail,
  }
  const workload = { ...run.workload, generator: () => load.flow(), finalGenerator: () => load.final(ending) }
  const observer: RunObserver = { finish: async () => ({ conclude: ({ history }) => conclusionOf(tested, history) }) }
  const { plans, ...adapted } = { ...run, workload, observer, serviceSteps: steps }
  // Faults could prove nothing about a service whose results are missing without them.
  return works() ? { ...adapted, ...(plans && { plans }) } : { ...adapted, faultSchedule: [] }
}
