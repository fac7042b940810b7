/** Starts the instances, and shows that every input has a result while there is no fault. Otherwise a missing one would prove nothing. */
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { formatDurationMs } from '../core/duration.ts'
import { UsageError } from '../core/errors.ts'
import { USUAL_EFFECT_RULES } from '../core/eventually.ts'
import { hideSecrets } from '../core/hide-secrets.ts'
import type { ServiceRecord } from '../core/results/service.ts'
import { relayedBy } from './commands.ts'
import { consumersOf, countOf, type Service } from './service.ts'
import { until } from './until.ts'
import { awaitConsumers, awaitNewResults, awaitQuiet, lastLinesOf, SLOWEST_COMMIT_MS, whyNotObserved } from './waits.ts'

/** Unless `--recovery-time` is given, a service gets this long to connect, and as long again for its first results. */
const START_MS = 60_000
/** Fewer exits can be a race between the instances, as when both create a table. */
const EXITS_MAX = 3
const CALM = { inputs: 40, rate: 20 }
const PROMPT_COMMIT_MS = 1_000
const SEND_EVERY_MS = 10

/** `resultsEach` is the least number of results that an input had. */
export type Calm = ServiceRecord['calm'] & { readonly resultsEach: number; readonly doubt?: Doubt }

/** Rejects with UsageError APP_NOT_STARTED if the service keeps exiting, or never connects. `fail` aborts the service's signal. */
export async function runCalmPhase(
  service: Service,
  onWait: (what: string) => void,
  fail: (error: unknown) => void,
): Promise<Calm> {
  const { instances, feed } = service
  const sending = setInterval(() => {
    const id = feed.take()
    if (id !== undefined) void feed.send(id)
    const exiting = instances.find(({ exits }) => exits >= EXITS_MAX)
    if (exiting === undefined) return
    const hint =
      'Try the command in a shell. It must stay in the foreground, and two copies must not share a port or a file: see {port} and {instance}.'
    fail(refusal(service, `${exiting.name} exited ${EXITS_MAX} times before the first fault`, hint))
  }, SEND_EVERY_MS)
  try {
    onWait('waiting for the service to connect')
    await startInstances(service)
    const firstCommit = timeFirstCommit(service).catch(fail)
    onWait('waiting for the first results of the service')
    const doubt = await awaitFirstResults(service)
    if (doubt !== undefined)
      return { inputs: service.ledger.inputs.size, handled: new Set(service.ledger.shown).size, resultsEach: 0, doubt }
    if (relayedBy(service.scenario.app ?? '').length > 0 && countOf(service, 'toDatabases') === 0)
      throw refusal(
        service,
        'the service gave results, but never connected through {relay:...}',
        'Check that it reads the setting to which --app gives that address.',
      )
    onWait('trying the service without faults')
    const calm = await tryWithoutFaults(service)
    feed.rate = service.scenario.rate
    onWait('waiting for the first commit of the service')
    if (calm.doubt === undefined) await firstCommit
    service.signal.throwIfAborted()
    return calm
  } finally {
    clearInterval(sending)
  }
}

async function startInstances(service: Service): Promise<void> {
  const { instances, scenario, signal } = service
  const [beganMs, limitMs] = [performance.now(), scenario.recoveryMs ?? START_MS]
  await Promise.all(instances.map((each) => each.start()))
  if (!(await until(signal, limitMs, () => consumersOf(service) > 0))) {
    const failure =
      countOf(service, 'other') === 0
        ? "did not connect through ordeal's addresses"
        : 'connected, but asked for no input'
    const hint =
      'It must use the addresses that ordeal puts into its command, without TLS. If it is only slow, give --recovery-time 10m.'
    throw refusal(service, `within ${formatDurationMs(limitMs)}, the service ${failure}`, hint)
  }
  service.start = { consumers: instances.length, timeMs: performance.now() - beganMs }
  await awaitConsumers(service)
  service.start = { ...service.start, consumers: Math.max(1, consumersOf(service)) }
}

/** A first commit that comes well after the first result shows a timer, which a hold must outlast. */
async function timeFirstCommit(service: Service): Promise<void> {
  const { broker, ledger, scenario, signal } = service
  const beganMs = performance.now()
  const hasCommitted = () => countOf(service, 'commits') > 0
  await until(signal, Infinity, () => ledger.shown.length > 0)
  if (broker.habits().includes('auto-ack') || (await until(signal, PROMPT_COMMIT_MS, hasCommitted))) return
  if (await until(signal, scenario.recoveryMs ?? SLOWEST_COMMIT_MS, hasCommitted))
    service.commitEveryMs = performance.now() - beganMs
}

function refusal(service: Service, what: string, hint: string): UsageError {
  return new UsageError('APP_NOT_STARTED', [what, ...(lastLinesOf(service).log?.lines ?? [])].join('\n  '), { hint })
}

/** A consumer may rightly skip what came before it joined, so none of these inputs is owed a result. */
async function awaitFirstResults(service: Service): Promise<Doubt | undefined> {
  const { feed, ledger, results, scenario, signal } = service
  const limitMs = scenario.recoveryMs ?? START_MS
  await service.broker.leaderOf(0).catch(() => undefined) // This also refreshes the number of partitions.
  feed.choosePartitions()
  feed.rate = scenario.rate
  await until(signal, Infinity, () => ledger.inputs.size >= feed.partitions.length)
  const outcome = await awaitNewResults(service, limitMs)
  if (outcome === 'came') return undefined
  const doubt = (seen: string, advice: string) => ({
    ...because('no-results', `without any fault, ${seen}`, advice),
    ...lastLinesOf(service),
  })
  if (outcome === 'not observed')
    return doubt(whyNotObserved(service), 'Check --from, and the option from which the results come')
  if (ledger.shown.length > 0)
    return doubt('the inputs of some partitions had no results', 'Let the service consume all partitions')
  if (results.nameless !== undefined)
    return doubt(
      `no result had the id of an input, and the last one read ${JSON.stringify(hideSecrets(results.nameless.toString()).slice(0, 200))}`,
      'Put {id} into a field of --message that the service copies to its result. A binary result needs --decode',
    )
  const sent = `the service sent ${countOf(service, 'outputs')} outputs and ${countOf(service, 'commits')} commits`
  return doubt(
    `${ledger.missing.size} inputs had no result within ${formatDurationMs(limitMs)}, while ${sent}`,
    'Check that the service reads from --from, accepts --message, and writes to where ordeal reads',
  )
}

export async function tryWithoutFaults(service: Service): Promise<Calm> {
  const { feed, ledger, scenario, signal } = service
  const [afterId, before] = [ledger.newestId, ledger.inputs.size]
  // The first inputs also waited for the service's start, so their delays count only until better ones are known.
  adaptQuietTime(service)
  ledger.slowestMs = 0
  feed.rate = Math.max(scenario.rate, CALM.rate)
  await until(signal, Infinity, () => ledger.inputs.size >= before + CALM.inputs)
  feed.rate = 0
  const sent = () => [...ledger.inputs.values()].filter(({ id }) => id > afterId)
  await awaitQuiet(service, () => sent().every(({ results }) => results > 0))
  adaptQuietTime(service)
  const counts = sent().flatMap(({ isAccepted, results }) => (isAccepted || results > 0 ? results : []))
  if (counts.length === 0) {
    const sentence = `without any fault, the broker accepted none of ${sent().length} inputs (${feed.problem ?? 'it did not answer'})`
    return {
      inputs: 0,
      handled: 0,
      resultsEach: 0,
      doubt: because('no-success', sentence, "Look for the cause in the brokers' logs"),
    }
  }
  const calm = { inputs: counts.length, handled: counts.filter(Boolean).length, resultsEach: Math.min(...counts) }
  if (calm.resultsEach > 1 && service.forbidsDuplicates)
    throw new UsageError(
      'NOT_TOGETHER',
      `duplicates are forbidden, but each input has at least ${calm.resultsEach} results even without a fault`,
      {
        hint: 'If the instances are meant to share the inputs, give them one group or queue. Otherwise let ordeal read only one result of each input.',
      },
    )
  if (calm.handled === calm.inputs) return calm
  const sentence = `without any fault, ${calm.inputs - calm.handled} of ${calm.inputs} inputs had no result`
  return { ...calm, doubt: because('no-results', sentence) }
}

function adaptQuietTime(service: Service): void {
  const { scenario, ledger } = service
  if (scenario.settings['quiet'] === 'auto')
    service.quietMs = Math.max(USUAL_EFFECT_RULES.quietMs, 2000 * Math.ceil(ledger.slowestMs / 1000))
}
