/** Injects the faults that hit a service's instances, and passes all others on to the brokers' cluster. */
import { type AsyncPorts, type Measurement, noSuchPort, type StepOf } from '../contracts/ports.ts'
import { until } from '../contracts/until.ts'
import type { App } from './app.ts'
import type { Gate } from './gate.ts'
import type { Instance } from './instance.ts'
import { aimAt } from './points.ts'

/** Kafka Connect commits only every 60 s. */
export const SLOWEST_COMMIT_MS = 70_000

export function portsWithInstances(ofBrokers: AsyncPorts, app: App): AsyncPorts {
  const measured = new Map<number, Measurement>()
  const instancesIn = (part: object) =>
    app.instances.filter(({ name }) => 'nodes' in part && (part.nodes as string[]).includes(name))
  return {
    ...ofBrokers,
    names: [...ofBrokers.names, 'requests'],
    async perform(step) {
      const hit = instancesIn(step)
      if (hit.length === 0) {
        await app.traffic?.awaitStored?.()
        return ofBrokers.perform(step)
      }
      if (step.port === 'requests') measured.set(step.fault, await actOnRequests(app, step, hit))
      else if (step.port === 'shutdown') {
        await Promise.all(hit.map((each) => each.shutDown()))
        if (hit.length === app.instances.length) await Promise.all(app.feeds.map((feed) => feed.openSpare()))
      } else if (step.port === 'process' && step.do !== 'power') {
        const { do: what } = step
        await Promise.all(
          hit.map((each) => (what === 'pause' || what === 'resume' ? each.server[what]() : each[what]())),
        )
      } else throw noSuchPort(step.port)
    },
    async measure(check) {
      if (check.port === 'requests') return measured.get(check.fault) ?? { holds: false, detail: null }
      const states = instancesIn(check).map((each) => [each.name, each.state()] as const)
      if (states.length === 0) return ofBrokers.measure(check)
      const wanted = check.port === 'process' ? check.state : 'dead'
      return { holds: states.every(([, state]) => state === wanted), detail: Object.fromEntries(states) }
    },
  }
}

async function actOnRequests(app: App, step: StepOf<'requests'>, hit: readonly Instance[]): Promise<Measurement> {
  const total = (count: (instance: Instance) => number) => hit.reduce((sum, each) => sum + count(each), 0)
  switch (step.do) {
    case 'backlog': {
      const accepted = await Promise.all(app.feeds.map((feed) => feed.sendBacklog()))
      return { holds: accepted.includes(true), detail: null }
    }
    case 'disconnect':
    case 'fail-outputs': {
      const connections = total((each) => each.disconnect(step.do === 'fail-outputs'))
      return { holds: connections > 0, detail: { connections } }
    }
    case 'cut-off':
      for (const each of hit) each.cutOff(step.fault, true)
      return {
        holds: hit.every(({ gate }) => gate.counts.toServers > 0),
        detail: { connections: total((each) => each.connections) },
      }
    case 'pass':
      for (const each of hit) each.cutOff(step.fault, false)
      for (const { gate } of hit) gate.release(step.fault)
      return { holds: false, detail: null }
    case 'hold':
      // The phase without faults has waited for both kinds of request.
      return holdAt(app, step.fault, hit, step.kind, app.count(step.kind) === 0 && `the service sent no ${step.kind}`)
    case 'refuse':
      return holdAt(
        app,
        step.fault,
        hit,
        'refusal',
        app.count('separateOutputs') === 0 && 'no connection carries only outputs',
      )
    case 'hold-one': {
      if (app.points.length === 0) app.learnPoints()
      const point = app.points[step.point - 1]
      if (point === undefined) return { holds: false, detail: { points: app.points.length } }
      const beganMs = performance.now()
      const isNew = (id: number) => app.feeds.some(({ ledger }) => (ledger.inputs.get(id)?.sentMs ?? 0) > beganMs)
      return holdAt(app, step.fault, hit, aimAt(point, isNew), false)
    }
  }
}

/** Begins a hold, and waits until a request has met it, unless there is a reason why none will. */
async function holdAt(
  app: App,
  fault: number,
  hit: readonly Instance[],
  kind: Parameters<Gate['hold']>[1],
  whyIdle: string | false,
): Promise<Measurement> {
  const held = () => hit.reduce((sum, { gate }) => sum + gate.heldBy(fault), 0)
  for (const { gate } of hit) gate.hold(fault, kind)
  if (whyIdle) return { holds: true, changedNothing: true, detail: whyIdle }
  const withinMs = app.scenario.recoveryMs ?? Math.max(SLOWEST_COMMIT_MS, app.quietMs)
  await until({ withinMs, signal: app.signal }, () => held() > 0)
  return { holds: held() > 0, detail: { held: held() } }
}
