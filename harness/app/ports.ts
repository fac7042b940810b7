/** Injects the faults that hit a service's instances, and passes all others on to the brokers' cluster. */
import { type AsyncPorts, type Measurement, noSuchPort, type StepOf } from '../contracts/ports.ts'
import { until } from '../contracts/until.ts'
import type { App } from './app.ts'
import type { Gate } from './gate.ts'
import type { Instance } from './instance.ts'
import { aimAt } from './points.ts'
import { sendSingles } from './single-inputs.ts'
import { SlowConnections } from './slow-connections.ts'
import { RESTARTED } from './stranded.ts'

/** Kafka Connect commits only every 60 s. */
export const SLOWEST_COMMIT_MS = 70_000
const NO_DATABASE: Measurement = { holds: false, detail: 'the service has not connected through {relay:HOST:PORT}' }

export function portsWithInstances(ofBrokers: AsyncPorts, app: App): AsyncPorts {
  const measured = new Map<number, Measurement>()
  const slowed = new Map<number, () => void>()
  const instancesIn = (part: object) =>
    app.instances.filter(({ name }) => 'nodes' in part && (part.nodes as string[]).includes(name))
  return {
    ...ofBrokers,
    names: [...ofBrokers.names, 'requests'],
    async perform(step) {
      const hit = instancesIn(step)
      const cure = cureBy(step, hit.length > 0)
      if (cure !== undefined) await app.stranded.noteCure(cure)
      if (hit.length === 0) {
        await app.traffic?.awaitStored?.()
        return ofBrokers.perform(step)
      }
      if (step.port === 'requests') measured.set(step.fault, await actOnRequests(app, step, hit, slowed))
      else if (step.port === 'shutdown') {
        await Promise.all(hit.map((each) => each.shutDown()))
        if (hit.length === app.instances.length) await Promise.all(app.feeds.map((feed) => feed.openSpare()))
      } else if (step.port === 'process' && step.do !== 'power') {
        const { do: what } = step
        await Promise.all(hit.map((each) => each[what]()))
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

/** If the step ends a process or a connection, it may free stranded work. This returns the words for such a step, and undefined for any other. */
function cureBy(step: Parameters<AsyncPorts['perform']>[0], hitsService: boolean): string | undefined {
  const isCut =
    step.port === 'requests'
      ? ['disconnect', 'fail-outputs', 'refuse', 'refuse-database'].includes(step.do)
      : (step.port === 'clients' || step.port === 'connections') && step.do !== 'restore'
  if (isCut) return "cut the service's connections"
  const isEnd = step.port === 'shutdown' || (step.port === 'process' && (step.do === 'kill' || step.do === 'power'))
  if (isEnd) return hitsService ? RESTARTED : 'restarted a broker'
  return step.port === 'links' && step.do === 'drop' ? 'partitioned the brokers' : undefined
}

/** `slowed` has the function that ends each fault with a slow connection. */
async function actOnRequests(
  app: App,
  step: StepOf<'requests'>,
  hit: readonly Instance[],
  slowed: Map<number, () => void>,
): Promise<Measurement> {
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
      slowed.get(step.fault)?.()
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
    case 'refuse-database':
      return refuseDatabases(app, step.fault, hit)
    case 'slow-connection':
      return slowDown(app, hit, (end) => slowed.set(step.fault, end))
    case 'hold-one':
      return holdPoint(app, step.fault, hit, step.point)
  }
}

/** An instance may exit when its connection is reset, and then sends no request that could be refused. */
async function refuseDatabases(app: App, fault: number, hit: readonly Instance[]): Promise<Measurement> {
  if (app.count('toDatabases') === 0) return NO_DATABASE
  for (const { gate } of hit) gate.hold(fault, 'no-database')
  const connections = hit.reduce((sum, each) => sum + each.disconnectDatabases(), 0)
  return connections > 0 ? { holds: true, detail: { connections } } : holdAt(app, fault, hit, 'no-database', false)
}

function newInputsOf({ feeds }: App): (id: number) => boolean {
  const beganMs = performance.now()
  return (id) => feeds.some(({ ledger }) => (ledger.inputs.get(id)?.sentMs ?? 0) > beganMs)
}

async function holdPoint(app: App, fault: number, hit: readonly Instance[], number: number): Promise<Measurement> {
  if (app.points.length === 0) app.learnPoints()
  const point = app.points[number - 1]
  if (point === undefined) return { holds: false, detail: { points: app.points.length } }
  let isOver = false
  const holding = holdAt(app, fault, hit, aimAt(point, newInputsOf(app)), false).finally(() => (isOver = true))
  const [measurement] = await Promise.all([holding, point.rank && sendSingles(app, () => isOver)])
  return measurement
}

async function slowDown(app: App, hit: readonly Instance[], onEnd: (end: () => void) => void): Promise<Measurement> {
  if (app.count('toDatabases') === 0) return NO_DATABASE
  const slow = new SlowConnections(app, newInputsOf(app))
  const use = (connections: SlowConnections | undefined): void => {
    for (const { gate } of hit) gate.slow = connections
    for (const feed of app.feeds) feed.hasSlowAnswers = connections !== undefined
  }
  use(slow)
  onEnd(() => {
    use(undefined)
    slow.end()
  })
  const endMs = performance.now() + requestWaitMs(app)
  const isChosen = () => app.rankedPoints.every(({ place }) => slow.places.has(place)) || performance.now() > endMs
  if (!isChosen()) await sendSingles(app, isChosen)
  await until({ withinMs: Math.max(0, endMs - performance.now()), signal: app.signal }, () => slow.places.size > 0)
  return { holds: slow.places.size > 0, detail: { databases: [...slow.places] } }
}

function requestWaitMs({ scenario, quietMs }: App): number {
  return scenario.recoveryMs ?? Math.max(SLOWEST_COMMIT_MS, quietMs)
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
  await until({ withinMs: requestWaitMs(app), signal: app.signal }, () => held() > 0)
  return { holds: held() > 0, detail: { held: held() } }
}
