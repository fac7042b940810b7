/** Starts the instances, and shows that every input has a result while there is no fault. Otherwise a missing one would prove nothing. */

import { until } from '../contracts/until.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { formatDurationMs } from '../core/duration.ts'
import { UsageError } from '../core/errors.ts'
import { USUAL_EFFECT_RULES } from '../core/eventually.ts'
import { hideSecrets } from '../core/hide-secrets.ts'
import type { ServiceRecord } from '../core/results/service.ts'
import { LOOPBACK } from '../core/server-address.ts'
import { mayHaveOutbox } from '../core/service.ts'
import { readyTimeoutWith } from '../runtime/readiness.ts'
import { FOR_CONTAINERS, relayedBy, startsUnmarkedContainer } from './commands.ts'
import { lackingText } from './halves.ts'
import { EXITS_MAX } from './instance.ts'
import { SLOWEST_COMMIT_MS } from './ports.ts'
import { consumersOf, type ServiceTest } from './service-test.ts'
import { learnRanks } from './single-inputs.ts'
import { awaitConsumers, awaitNewResults, awaitQuiet, lastLinesOf, whyNotObserved } from './waits.ts'

/** Unless `--recovery-time` is given, a service gets this long to connect, and as long again for its first results. */
const START_MS = 60_000
/** A service that consumes in a way that ordeal cannot follow gets this long to begin in another way as well. */
const OTHER_WAY_MS = 10_000
/** A service that has just begun to listen may answer with errors for this long. */
const WARM_UP_MS = 10_000
/** Without faults, an event that an outbox may have gets at least this long. */
const POLL_MS = 30_000
const FAULT_FREE = { inputs: 40, rate: 20, countEveryMs: 25 }

const ALL_RESULTS = 'Name only results that every input has, and let each of them have the id'

/** `resultsEach` is the least number of results that an input had. */
export type FaultFree = ServiceRecord['calm'] & { readonly resultsEach: number; readonly doubt?: Doubt }

/** Rejects with UsageError APP_NOT_STARTED if the service keeps exiting, or never connects. */
export async function runFaultFreePhase(service: ServiceTest, onWait: (what: string) => void): Promise<FaultFree> {
  const { app, feed, signal } = service
  const { scenario } = app
  const over = new AbortController()
  failOnExits(service, over.signal).catch(() => {}) // It rejects when the phase is over.
  try {
    onWait('waiting for the service to connect')
    await (app.takesRequests ? startListeners : startInstances)(service)
    failOnErrors(service, over.signal).catch(() => {})
    onWait('waiting for the first results of the service')
    const doubt = await awaitFirstResults(service)
    if (doubt !== undefined)
      return { inputs: feed.ledger.inputs.size, handled: new Set(feed.ledger.shown).size, resultsEach: 0, doubt }
    if (relayedBy(scenario.app ?? '').length > 0 && app.count('toDatabases') === 0)
      throw refusal(
        service,
        'the service gave results, but never connected through {relay:...}',
        'Check that it reads the setting to which --app gives that address.',
      )
    onWait('trying the service without faults')
    const faultFree = await tryWithoutFaults(service)
    if (faultFree.doubt === undefined) app.rankedPoints = await learnRanks(app)
    feed.rate = scenario.rate
    onWait('waiting for the first commit of the service')
    if (faultFree.doubt === undefined)
      await app.awaitFirstCommit({ withinMs: scenario.recoveryMs ?? SLOWEST_COMMIT_MS, signal })
    signal.throwIfAborted()
    app.trails.isFaultFree = false
    return faultFree
  } finally {
    over.abort()
  }
}

async function failOnExits(service: ServiceTest, signal: AbortSignal): Promise<void> {
  const { app } = service
  const exiting = await until({ withinMs: Infinity, signal }, () =>
    app.instances.find(({ exits }) => exits >= EXITS_MAX),
  )
  const hint =
    'Try the command in a shell. It must stay in the foreground, and two copies must not share a port or a file: see {port} and {instance}.'
  app.fail(refusal(service, `${exiting?.name} exited ${EXITS_MAX} times before the first fault`, hint))
}

async function failOnErrors(service: ServiceTest, signal: AbortSignal): Promise<void> {
  const { app, feed, inputs } = service
  const { requests } = inputs
  if (requests === undefined) return
  const { recoveryMs = 2 * WARM_UP_MS, from } = app.scenario
  const works = () => feed.ledger.inputs.values().some(({ isAccepted }) => isAccepted)
  const isOver = () => performance.now() - (requests.error?.sinceMs ?? Infinity) > recoveryMs / 2
  await until({ withinMs: Infinity, signal }, () => works() || isOver())
  const hint =
    'Check the path, and the body and the headers in --message. If the service is only slow to warm up, give --recovery-time 2m.'
  if (!works()) app.fail(refusal(service, `the service answered ${from} with ${requests.error?.text}`, hint))
}

/** Starts the instances, and waits until all listen. A slow start gets more time while its log shows progress. */
async function startListeners(service: ServiceTest): Promise<void> {
  const { app, signal } = service
  const { instances, scenario } = app
  const readyTimeout = readyTimeoutWith(
    instances.map(({ name }) => ({ name, address: LOOPBACK })),
    { lastLines: async ({ name }) => app.named(name)?.server.lastLines() ?? [] },
    { deadlineMs: scenario.recoveryMs ?? START_MS },
  )
  await Promise.all(instances.map((each) => each.start()))
  const deaf = () => instances.find(({ listens }) => !listens)
  await until({ withinMs: Infinity, signal }, async () => deaf() === undefined || (await readyTimeout.leftMs()) <= 0)
  service.start = { consumers: instances.length, timeMs: readyTimeout.waitedMs }
  if (deaf() === undefined) return
  throw refusal(
    service,
    `within ${formatDurationMs(Math.round(readyTimeout.allowedMs))}, ${deaf()?.name} did not listen on its {port}`,
    `It must take plain HTTP on ${LOOPBACK}. If it is only slow, give --recovery-time 10m.`,
  )
}

async function startInstances(service: ServiceTest): Promise<void> {
  const { app, signal } = service
  const { instances } = app
  const beganMs = performance.now()
  const limitMs = app.scenario.recoveryMs ?? START_MS
  await Promise.all(instances.map((each) => each.start()))
  await until({ withinMs: limitMs, signal }, () => consumersOf(service) > 0 || service.broker.unsupported?.())
  const unsupported = service.broker.unsupported?.()
  if (unsupported !== undefined && !(await until({ withinMs: OTHER_WAY_MS, signal }, () => consumersOf(service) > 0)))
    throw new UsageError('NOT_TOGETHER', `the service reads through ${unsupported}, which --app cannot test`, {
      hint: 'Let it read as an ordinary consumer for this test.',
    })
  if (consumersOf(service) === 0) {
    const failure =
      app.count('other') === 0 ? "did not connect through ordeal's addresses" : 'connected, but asked for no input'
    const hint =
      'It must use the addresses that ordeal puts into its command, without TLS. If it is only slow, give --recovery-time 10m.'
    throw refusal(service, `within ${formatDurationMs(limitMs)}, the service ${failure}`, hint)
  }
  service.start = { consumers: instances.length, timeMs: performance.now() - beganMs }
  await awaitConsumers(service)
  service.start = { ...service.start, consumers: Math.max(1, consumersOf(service)) }
}

function refusal(service: ServiceTest, what: string, hint: string): UsageError {
  return new UsageError(
    'APP_NOT_STARTED',
    [what, ...(lastLinesOf(service.app.instances).log?.lines ?? [])].join('\n  '),
    { hint: startsUnmarkedContainer(service.app.scenario.app) ? `${hint} ${FOR_CONTAINERS}` : hint },
  )
}

/** A consumer may rightly skip what came before it joined, so none of these inputs is owed a result. */
async function awaitFirstResults(service: ServiceTest): Promise<Doubt | undefined> {
  const { app, feed, inputs, signal } = service
  const { ledger } = feed
  const limitMs = app.scenario.recoveryMs ?? START_MS
  feed.rate = app.scenario.rate
  await until({ withinMs: Infinity, signal }, () => ledger.inputs.size >= feed.partitions.length)
  const outcome = await awaitNewResults(service, limitMs)
  if (outcome === 'came') return undefined
  const doubt = (seen: string, advice: string) => ({
    ...because('no-results', `without any fault, ${seen}`, advice),
    ...lastLinesOf(service.app.instances),
  })
  if (outcome === 'not observed')
    return doubt(whyNotObserved(service), 'Check --from, and the option from which the results come')
  const lacking = lackingText(ledger, 0)
  if (lacking !== undefined) return doubt(lacking, ALL_RESULTS)
  if (app.takesRequests && feed.sendProblem !== undefined)
    return doubt(`requests failed (${feed.sendProblem})`, "Look for the cause in the instances' logs")
  if (ledger.shown.length > 0 && app.takesRequests)
    return doubt('the requests to one instance had no results', "Look for the cause in the instances' logs")
  if (ledger.shown.length > 0)
    return doubt('the inputs of some partitions had no results', 'Let the service consume all partitions')
  if (inputs.nameless !== undefined)
    return doubt(
      `no result had the id of an input, and the last one read ${JSON.stringify(hideSecrets(inputs.nameless.toString()).slice(0, 200))}`,
      'Put {id} into a field of --message that the service copies to its result. A binary result needs --decode',
    )
  const sent = `the service sent ${app.count('outputs')} outputs and ${app.count('commits')} commits`
  return doubt(
    `${ledger.missing.size} inputs had no result within ${formatDurationMs(limitMs)}, while ${sent}`,
    'Check that the service reads from --from, accepts --message, and writes to where ordeal reads',
  )
}

export async function tryWithoutFaults(service: ServiceTest): Promise<FaultFree> {
  const { app, feed, signal } = service
  const { ledger } = feed
  const afterId = ledger.newestId
  const goal = ledger.inputs.size + FAULT_FREE.inputs
  // The first inputs also waited for the service's start, so their delays count only until better ones are known.
  adaptQuietTime(service)
  ledger.slowestMs = 0
  feed.rate = Math.max(app.scenario.rate, FAULT_FREE.rate)
  await until({ withinMs: Infinity, everyMs: FAULT_FREE.countEveryMs, signal }, () => ledger.inputs.size >= goal)
  feed.rate = 0
  const sent = () => [...ledger.inputs.values()].filter(({ id }) => id > afterId)
  const mayBePolled = mayHaveOutbox(app.scenario) && app.scenario.settings['quiet'] === 'auto'
  const isDone = () =>
    app.takesRequests
      ? feed.isUpToDate && ledger.missingBetween(afterId).length === 0
      : sent().every(({ results }) => results > 0)
  await awaitQuiet(service, isDone, Math.max(app.quietMs, mayBePolled ? POLL_MS : 0))
  adaptQuietTime(service)
  const counts = sent().flatMap(({ isAccepted, results, lacks }) => (isAccepted || results > 0 || lacks ? results : []))
  app.usualDelayMs = ledger.slowestMs
  if (counts.length === 0) {
    const taker = app.takesRequests ? 'service' : 'broker'
    const sentence = `without any fault, the ${taker} accepted none of ${sent().length} inputs (${feed.sendProblem ?? 'it did not answer'})`
    return {
      inputs: 0,
      handled: 0,
      resultsEach: 0,
      doubt: because(
        'no-success',
        sentence,
        `Look for the cause in the ${app.takesRequests ? 'instances' : 'brokers'}' logs`,
      ),
    }
  }
  const faultFree = { inputs: counts.length, handled: counts.filter(Boolean).length, resultsEach: Math.min(...counts) }
  ledger.usualResults = Math.max(1, faultFree.resultsEach)
  if (faultFree.resultsEach > 1 && service.forbidsDuplicates)
    throw new UsageError(
      'NOT_TOGETHER',
      `duplicates are forbidden, but each input has at least ${faultFree.resultsEach} results even without a fault`,
      {
        hint: 'If the instances are meant to share the inputs, give them one group or queue. Otherwise let ordeal read only one result of each input.',
      },
    )
  if (faultFree.handled === faultFree.inputs) return faultFree
  const lacking = lackingText(ledger, afterId)
  if (lacking !== undefined)
    return { ...faultFree, doubt: because('no-results', `without any fault, ${lacking}`, ALL_RESULTS) }
  const sentence = `without any fault, ${faultFree.inputs - faultFree.handled} of ${faultFree.inputs} inputs had no result`
  return { ...faultFree, doubt: because('no-results', sentence) }
}

function adaptQuietTime({ app, feed }: ServiceTest): void {
  if (app.scenario.settings['quiet'] === 'auto')
    app.quietMs = Math.max(USUAL_EFFECT_RULES.quietMs, 2000 * Math.ceil(feed.ledger.slowestMs / 1000))
}
