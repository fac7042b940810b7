/** Adds to a run's record what only the running test knows: the steps with their damage, a stuck service, and what was not tested. */
import { damagedInputs } from '../../checkers/eventually/damage.ts'
import type { Doubt } from '../core/doubts/doubt.ts'
import { formatDurationMs } from '../core/duration.ts'
import { effectRulesOf } from '../core/eventually.ts'
import type { History } from '../core/history/history.ts'
import { listed } from '../core/listed.ts'
import type { HalfDone, ServiceRecord, TriedStep } from '../core/results/service.ts'
import { APP } from '../core/service.ts'
import { type Anomaly, concluded } from '../core/verdict.ts'
import type { Observed } from '../observers/run-observer.ts'
import { blameSteps } from './blame.ts'
import { FOR_CONTAINERS } from './commands.ts'
import type { FaultFree } from './fault-free-phase.ts'
import { halfAnomaly, halfDoubts, halvesOf } from './halves.ts'
import { GRACE_MS } from './instance.ts'
import type { Load } from './load.ts'
import type { ServiceTest } from './service-test.ts'
import { notShownBySetup, setupDoubts, setupWarnings } from './setup.ts'
import type { StepRunner } from './steps.ts'

export type Tested = {
  readonly service: ServiceTest
  readonly faultFree: FaultFree
  readonly steps: StepRunner
  readonly load: Load
}

export function conclusionOf(tested: Tested, history: History): ReturnType<Observed['conclude']> {
  const { service, faultFree, steps, load } = tested
  const { broker, recoveryMs, feed } = service
  const { instances, quietMs, outboxWaitMs, scenario } = service.app
  const halves = halvesOf(feed.ledger, load.afterId, load.leftovers, scenario.results !== undefined)
  const app: ServiceRecord = {
    calm: { inputs: faultFree.inputs, handled: faultFree.handled },
    steps: stepsWithDamage(tested, history, halves),
    habits: broker.habits(),
    exits: instances.reduce((sum, { exits }) => sum + exits, 0),
    shortened: [...new Set(instances.flatMap(({ shortened }) => [...shortened]))],
    quietMs,
    patienceMs: recoveryMs,
    ...(halves.length > 0 && { halves }),
    ...(outboxWaitMs !== undefined && { outboxWaitMs }),
  }
  const stuckNs = app.steps.find((step) => step.stuckNs !== undefined)?.stuckNs
  const anomalies = [
    ...halves.map((each) => halfAnomaly(each, feed.ledger)),
    ...(stuckNs === undefined ? [] : [stuck(stuckNs, recoveryMs)]),
  ]
  const doubts =
    faultFree.doubt === undefined
      ? [
          ...setupDoubts(service),
          ...steps.doubts,
          ...service.app.ownExits.doubts,
          ...service.app.stranded.doubts(app.steps),
          ...halfDoubts(feed.ledger, load.afterId, load.leftovers),
        ]
      : [withPlaces(faultFree.doubt, tested)]
  return {
    fields: { app },
    warnings: faultFree.doubt === undefined ? warningsOf(tested, app) : outlivedWarning(tested),
    notChecked: faultFree.doubt === undefined ? notCheckedIn(tested) : [],
    causes: [{ checker: APP, anomalies, stats: {}, ...concluded(anomalies, ...doubts) }],
  }
}

function stepsWithDamage(
  { service, steps, load }: Tested,
  history: History,
  halves: readonly HalfDone[],
): readonly TriedStep[] {
  service.feed.ledger.blame(steps.lastIndex, Infinity)
  const damaged = damagedInputs(history, { effects: effectRulesOf(service.app.scenario.settings, true) })
  const lost = damaged.flatMap(({ kind, number }) => (kind === 'lost' ? number : []))
  const halfDone = new Set(halves.flatMap(({ inputs }) => inputs)).difference(new Set(lost))
  const blamed = { ...service, isProducer: service.app.takesRequests }
  return blameSteps(blamed, steps.tried, [...lost, ...halfDone], load.afterId).map((step) => {
    const own = step.lost.filter((id) => halfDone.has(id))
    return own.length === 0 ? step : { ...step, halfDone: own }
  })
}

function stuck(stuckNs: number, recoveryMs: number): Anomaly {
  return {
    name: 'stuck-service',
    sentence: `new inputs waited ${formatDurationMs(recoveryMs)} in vain for their results, although the brokers worked and the instances ran`,
    cause: `The service is at fault: ordeal restarted it at ${(stuckNs / 1e9).toFixed(1)} s, and the fresh instances worked.`,
    ops: [],
  }
}

/** Returns the places that have inputs after `afterId` whose results are missing, each with the number of those. */
function placesOfMissing({ service: { feed }, load }: Tested, afterId: number) {
  const isMissing = (id: number) => id > afterId && feed.ledger.inputs.get(id)?.results === 0
  const places = load.leftovers?.places ?? []
  return places
    .map((each) => ({ ...each, count: each.inputs.filter(isMissing).length }))
    .filter(({ count }) => count > 0)
}

function withPlaces(doubt: Doubt, tested: Tested): Doubt {
  const places = placesOfMissing(tested, 0).flatMap(({ place, kind }) => (kind === 'due' ? [] : place))
  return places.length === 0
    ? doubt
    : { ...doubt, sentence: `${doubt.sentence}; such inputs went to ${listed(places)}` }
}

function warningsOf(tested: Tested, { steps }: ServiceRecord): readonly string[] {
  const { app, broker } = tested.service
  const dead = placesOfMissing(tested, tested.load.afterId).filter(({ kind }) => kind === 'dead')
  return [
    ...setupWarnings(tested.service),
    ...tested.steps.warnings,
    ...dead.map(
      ({ place, count }) =>
        `${count === 1 ? '1 input has' : `${count} inputs have`} no result, but a dead letter in ${place}.`,
    ),
    broker.habits().includes('transient') &&
      !steps.some(({ causes }) => causes?.some(({ mistake }) => mistake === 'transient')) &&
      'The service uses an exclusive queue, or queues or messages that are not durable. What waits there is lost with its connection or the brokers.',
    broker.habits().includes('leader-acks') &&
      'The service takes a result for stored when only the leader has it. A failover can then lose results, which the steps do not force.',
    app.instances.some(({ ignoredSigterm }) => ignoredSigterm) &&
      `The service still ran ${GRACE_MS / 1000} s after SIGTERM, so ordeal killed it.`,
    ...outlivedWarning(tested),
  ].filter((warning) => warning !== false)
}

function outlivedWarning({ service }: Tested): readonly string[] {
  return service.app.instances.some(({ hasOutlivedCommand }) => hasOutlivedCommand)
    ? [
        `The service outlived its command, and may still run. Start it directly, and not through a daemon. ${FOR_CONTAINERS}`,
      ]
    : []
}

function notCheckedIn({ service, faultFree, steps }: Tested): readonly string[] {
  const { app, feed, broker } = service
  return [
    !app.areResultsRelayed &&
      'The results did not pass through ordeal, so no step could hold them, and an early commit may have gone unnoticed.',
    app.scenario.results !== undefined &&
      !app.hasOnlyRows &&
      app.count('toDatabases') === 0 &&
      'The rows did not pass through ordeal, so an event that is published before its commit may have gone unnoticed. Give the database as {relay:HOST:PORT}.',
    app.takesRequests &&
      app.scenario.results === undefined &&
      'Without --results, ordeal did not compare rows with events, so a dual write may have gone unnoticed.',
    app.count('commits') === 0 &&
      !app.takesRequests &&
      !app.isAutoAcking &&
      'The service committed nothing to the brokers, so they cannot show which inputs it has given up.',
    faultFree.resultsEach > 1 &&
      `Even without faults, each input had at least ${faultFree.resultsEach} results. Ordeal did not check that none of them is missing.`,
    feed.partitions.length === 1 &&
      broker.partitions > 2 &&
      'All inputs had the same key, so only one partition was tested.',
    ...steps.notChecked,
    ...notShownBySetup(service),
  ].filter((sentence) => sentence !== false)
}
