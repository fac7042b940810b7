/** The faults of each step. A function returns the reason if one of them did not take effect. */
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ServiceSupport } from '../contracts/service-support.ts'
import { sleep, until } from '../contracts/until.ts'
import type { HeldRequests } from '../core/faults/requests.ts'
import { listed } from '../core/listed.ts'
import { BROKERS, placeText, type ServicePoint, type TriedServicePoint } from '../core/results/service.ts'
import { APP, mayHaveOutbox, type StepName } from '../core/service.ts'
import type { App } from './app.ts'
import { busyPlaces } from './points.ts'
import { slowDelayMs } from './slow-connections.ts'
import type { StepStage } from './step-stage.ts'
import type { BegunStep } from './steps.ts'

const SHORT_HOLD_MS = 1_000
const TIMER_MARGIN = 1.3
/** A hold of one request lasts long enough for later inputs to finish, and for the service to commit twice. */
const POINT_HOLD = { leastMs: 1_500, commits: 2 * TIMER_MARGIN }
/** If an input has many points, ordeal tries only this many at the start, and as many at the end. */
const POINTS_AT_EACH_END = 3
/** A service that has had outputs gets at least this long for its next one, since inputs may be rare and the machine busy. */
const NEXT_OUTPUT_MS = 10_000
/** The slow connection has time for this many whole delays. */
const SLOW_REQUESTS = 5
/** The database stays away for this share of the setting `outage`. */
const DATABASE_SHARE = 1 / 3
const WAITING = { inputs: 3, withinMs: 3_000 }
/** A killed leader stays dead until another broker leads, but for no longer than this. */
const FAILOVER = { everyMs: 500, withinMs: 20_000 }

const NOT_RELAYED =
  "the service does not write its results through ordeal's relay (give the database's address as {relay:HOST:PORT})"
const PARTLY_RELAYED =
  'no relayed request had the id of an input, and the service has other connections ' +
  '(give each database as {relay:HOST:PORT}, and a replica set of MongoDB with directConnection=true)'
const OUTLIVED =
  "the service's connections outlived its command, so the program itself was not hit (give `docker run` the flag -e ORDEAL_INSTANCE)"

export type StepTrial = {
  readonly app: App
  readonly support: ServiceSupport
  readonly cluster: Pick<AsyncCluster, 'leader'>
  readonly stage: StepStage
  readonly step: BegunStep
  /** The longest time between two commits before the first step, or 0 if none was seen. */
  readonly commitGapMs: number
  readonly outageMs: number
  readonly notChecked: string[]
  /** Heals the faults so far, and returns whether the service works again. */
  recover(): Promise<boolean>
  announce(detail: string): void
}

type Why = Promise<string | undefined>

export const STEP_FAULTS: { readonly [name in StepName]: (trial: StepTrial) => Why } = {
  disconnect: (trial) => throughRelay(trial, disconnect),
  'kill-before-output': (trial) => throughRelay(trial, killBeforeOutputs),
  'kill-before-commit': async (trial) => (await hold(trial, 'commits', SHORT_HOLD_MS)) ?? end(trial, 'kill'),
  shutdown: async (trial) =>
    (await inject(trial, 'backlog'))
      ? end(trial, 'graceful-stop')
      : `the ${trial.app.takesRequests ? 'service' : 'broker'} did not take the backlog`,
  'refuse-outputs': refuseOutputs,
  'kill-brokers': killBrokers,
  'slow-database': slowDatabase,
  'refuse-database': refuseDatabase,
}

async function throughRelay(trial: StepTrial, injectFaults: (trial: StepTrial) => Why): Why {
  const { app } = trial
  if (!app.areResultsRelayed && hasOwnConnections(app)) return NOT_RELAYED
  // The step is carried out all the same, since a loss that it finds is real.
  const isSuspect = relaysNoId(app) && hasOwnConnections(app)
  const why = await injectFaults(trial)
  return isSuspect ? PARTLY_RELAYED : why
}

/** A reset of everything could also stop the acknowledgement of a service that ignores its failed write. So the writes fail first. */
async function disconnect(trial: StepTrial): Why {
  const { app, support } = trial
  const why = await hold(trial, 'outputs', SHORT_HOLD_MS)
  if (why !== undefined) return why
  if (support.acksNeedConnection && app.instances.some(({ gate }) => gate.heldWriters.length > 0)) {
    await inject(trial, 'fail-outputs')
    if (!(await trial.recover())) return undefined
    await inject(trial, 'hold-outputs')
  }
  return (await inject(trial, 'disconnect')) ? undefined : 'the service had no connection'
}

/** The hold of all outputs comes first. It needs no ids, and no retry on another connection gets past it. */
async function killBeforeOutputs(trial: StepTrial): Why {
  const { app, step } = trial
  const points = app.points.map((point, i, { length }): TriedServicePoint => {
    const isLeftOut = i >= POINTS_AT_EACH_END && i < length - POINTS_AT_EACH_END
    return { ...point, outcome: isLeftOut ? 'left-out' : 'not-tried', lost: [] }
  })
  if (points.length > 0) step.points = points
  trial.notChecked.push(...gapsOf(app, points))
  const unheld = unheldDatabases(app)
  const why = (await hold(trial, 'outputs', longHoldMs(trial))) ?? (await end(trial, 'kill'))
  if (why !== undefined) return why
  for (const [i, point] of points.entries()) {
    if (point.outcome === 'left-out') continue
    if (!(await trial.recover())) return undefined
    trial.announce(`point ${i + 1} of ${points.length}`)
    points[i] = { ...point, outcome: 'not-reached' }
    const missed = await killAt(trial, i + 1)
    if (missed !== undefined) return missed
    points[i] = { ...point, outcome: 'reached', lost: app.feeds.flatMap(({ ledger }) => ledger.open) }
  }
  return unheld.length === 0
    ? undefined
    : `ordeal could not tell which requests to ${listed(unheld)} belong to an input`
}

/** Returns the busy databases if no single request to any of them can be held. Any request will do for one that has no results. */
function unheldDatabases(app: App): readonly string[] {
  const canBeHeld = (point: ServicePoint) => isOfInput(point) || app.scenario.results === undefined
  if (app.points.some((point) => point.place !== BROKERS && canBeHeld(point))) return []
  return busyPlaces(app.trails, app.handled).filter((place) => place !== BROKERS)
}

function isOfInput({ request, rank }: ServicePoint): boolean {
  return (request ?? rank) !== undefined
}

async function killAt(trial: StepTrial, point: number): Why {
  const { app, stage, commitGapMs } = trial
  await inject(trial, 'hold-request', APP, { point })
  const holder = app.instances.find(({ gate }) => gate.hasCaught)
  if (holder === undefined) return `no new input caused the request of point ${point}`
  const gapMs = Math.max(commitGapMs, app.commitEveryMs) || Infinity
  const holdMs = Math.min(longHoldMs(trial), Math.max(POINT_HOLD.leastMs, POINT_HOLD.commits * gapMs))
  await sleep(app.scenario.stallMs ?? holdMs, stage.over)
  return end(trial, 'kill', holder.name)
}

function gapsOf({ trails }: App, points: readonly TriedServicePoint[]): readonly string[] {
  const isSeen = (place: string) => points.some((point) => point.place === place && isOfInput(point))
  const blind = [...trails.requestsTo.keys()].filter((place) => !isSeen(place)).map(placeText)
  const leftOut = points.flatMap(({ outcome }, i) => (outcome === 'left-out' ? String(i + 1) : []))
  return [
    blind.length > 0 &&
      `For most inputs, ordeal saw no request to ${listed(blind)} with their id, so it did not kill the service between two such requests.`,
    leftOut.length > 0 &&
      `An input has ${points.length} points, and ordeal left out ${listed(leftOut)}. A plan can try one, with hold-request and kill.`,
  ].filter((sentence) => sentence !== false)
}

async function refuseOutputs(trial: StepTrial): Why {
  const { app, stage, step, notChecked } = trial
  const before = app.count('separateOutputs')
  const nextMs = Math.max(NEXT_OUTPUT_MS, app.quietMs, longHoldMs(trial))
  const wait = { withinMs: before === 0 ? 0 : nextMs, signal: stage.over }
  if (!(await until(wait, () => app.count('separateOutputs') > before))) {
    step.outcome = 'not-checked'
    notChecked.push(
      'No relayed connection carries outputs without inputs, so ordeal could not let the outputs fail for a while. ' +
        'A service that gives up after some tries may have gone unnoticed.',
    )
    return undefined
  }
  if (app.count('outputs') > app.count('separateOutputs') && !app.takesRequests)
    notChecked.push('Some outputs share a connection with the inputs, so ordeal did not let those fail for a while.')
  if (!(await inject(trial, 'refuse-outputs'))) return 'no outputs came that could fail'
  await sleep(trial.outageMs, stage.over)
  return undefined
}

async function slowDatabase(trial: StepTrial): Why {
  const { app, stage, step } = trial
  if (!app.points.some((point) => point.place !== BROKERS && isOfInput(point))) step.outcome = 'not-checked'
  else if (await inject(trial, 'slow-connection')) await sleep(SLOW_REQUESTS * slowDelayMs(app), stage.over)
  else return 'no new input caused a request to the database'
  return undefined
}

/** `refuse-outputs` has let a plain consumer's writes fail already. */
async function refuseDatabase(trial: StepTrial): Why {
  const { app, stage, step, outageMs } = trial
  const publishes = app.onlyProduces || mayHaveOutbox(app.scenario)
  if (!publishes || app.count('toDatabases') === 0) step.outcome = 'not-checked'
  else if (await inject(trial, 'refuse-database')) await sleep(DATABASE_SHARE * outageMs, stage.over)
  else return 'no request to the database came that could fail'
  return undefined
}

async function killBrokers(trial: StepTrial): Why {
  const { app, support, cluster, stage } = trial
  const { victims } = support
  const leader = await cluster.leader?.()
  // A quick service leaves its queue empty, and the death of all brokers would then take nothing from it.
  const letsInputsWait = victims === 'all' && app.count('consume') > 0 && !app.takesRequests
  if (letsInputsWait) await letInputsWait(trial)
  if (!(await inject(trial, 'kill', victims))) return 'no measurement confirmed the kill'
  if (letsInputsWait) {
    // The relay must drop the deliveries that it has kept back, or the service would still handle them.
    if (app.instances.some(({ connections }) => connections > 0)) await inject(trial, 'disconnect')
    await stage.act({ do: 'heal', what: 'cut-off' })
  }
  await sleep(FAILOVER.everyMs, stage.over)
  if (victims === 'leader' && app.scenario.nodes >= 3)
    await until({ ...FAILOVER, signal: stage.over }, async () => ((await cluster.leader?.()) ?? leader) !== leader)
  return undefined
}

async function letInputsWait(trial: StepTrial): Promise<void> {
  const { app, stage, notChecked } = trial
  await app.traffic?.awaitStored?.()
  await inject(trial, 'cut-off')
  const cutMs = performance.now()
  const waiting = () => app.feeds.flatMap(({ ledger }) => [...ledger.missing]).filter(({ sentMs }) => sentMs > cutMs)
  await until({ withinMs: WAITING.withinMs, signal: stage.over }, () => waiting().length >= WAITING.inputs)
  // A test with `cluster()` may send its inputs through the application itself.
  if (waiting().length === 0)
    notChecked.push(
      'No new input waited in the queue when the brokers died, so a queue that is not durable may have gone unnoticed.',
    )
}

async function hold(trial: StepTrial, kind: HeldRequests, usualMs: number): Why {
  const { app, stage, step } = trial
  if (!(await inject(trial, `hold-${kind}`))) return `no ${kind} came that could be held`
  await sleep(app.scenario.stallMs ?? usualMs, stage.over)
  if (app.count(kind) === 0) step.outcome = 'nothing-to-hold'
  return undefined
}

function longHoldMs({ app, support }: StepTrial): number {
  return Math.max(support.holdMs, TIMER_MARGIN * app.commitEveryMs)
}

async function end(trial: StepTrial, family: 'kill' | 'graceful-stop', nodes?: string): Why {
  return (await inject(trial, family, nodes)) ? undefined : OUTLIVED
}

function inject({ stage }: StepTrial, family: string, nodes: string = APP, parameters = {}): Promise<boolean> {
  return stage.act({ do: 'fault', family, nodes, parameters })
}

/** A service that writes to files sends no outputs. One that has connections besides those to ordeal probably does. */
function hasOwnConnections(app: App): boolean {
  return app.instances.some(({ server, connections }) => (server.connections() ?? Infinity) > connections)
}

/** The relay may lead to a cache, and not to the results. A test with `cluster()` does not say whether those are in a database. */
function relaysNoId(app: App): boolean {
  const isDatabase =
    app.scenario.results !== undefined ||
    app.instances.every(({ gate, database }) => gate.counts.outputs === database.outputs)
  const mayHaveIds = app.instances.some(({ database }) => database.showsIds || database.isEncrypted)
  return isDatabase && app.count('toDatabases') > 0 && !mayHaveIds
}
