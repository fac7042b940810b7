/** Starts the instances, and shows that every input has a result while there is no fault. Otherwise a missing one would prove nothing. */
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { formatDurationMs } from '../core/duration.ts'
import { UsageError } from '../core/errors.ts'
import { hideSecrets } from '../core/hide-secrets.ts'
import type { ServiceRecord } from '../core/results/service.ts'
import { relayedBy } from './commands.ts'
import { consumersOf, countOf, type Service } from './service.ts'
import { until } from './until.ts'
import { awaitConsumers, awaitNewResults, awaitQuiet, lastLinesOf, whyBlind } from './waits.ts'

/** Unless `--recovery-time` is given, a service gets this long to connect, and as long again for its first results. */
const START_MS = 60_000
/** Fewer exits can be a race between the instances, as when both create a table. */
const EXITS_MAX = 3
const CALM = { inputs: 40, rate: 20 }
const SEND_EVERY_MS = 10

/** `resultsEach` is the least number of results that an input had. */
export type Calm = ServiceRecord['calm'] & { readonly resultsEach: number; readonly doubt?: Doubt }

/** Rejects with UsageError APP_NOT_STARTED if the service keeps exiting, or never connects. */
export async function runCalmPhase(service: Service, onWait: (what: string) => void): Promise<Calm> {
  const { instances, feed, signal } = service
  const refusing = new AbortController()
  const sending = setInterval(() => {
    const id = feed.take()
    if (id !== undefined) void feed.send(id)
    const exiting = instances.find(({ exits }) => exits >= EXITS_MAX)
    if (exiting === undefined) return
    const hint =
      'Try the command in a shell. It must stay in the foreground, and two copies must not share a port or a file: see {port} and {instance}.'
    refusing.abort(refusal(service, `${exiting.name} exited ${EXITS_MAX} times before the first fault`, hint))
  }, SEND_EVERY_MS)
  const starting = { ...service, signal: AbortSignal.any([signal, refusing.signal]) }
  try {
    onWait('waiting for the service to connect')
    await startInstances(starting)
    onWait('waiting for the first results of the service')
    const doubt = await awaitFirstResults(starting)
    if (doubt !== undefined)
      return { inputs: service.ledger.inputs.size, handled: new Set(service.ledger.shown).size, resultsEach: 0, doubt }
    if (relayedBy(service.scenario.app ?? '').length > 0 && countOf(service, 'toDatabases') === 0)
      throw refusal(
        service,
        'the service gave results, but never connected through {relay:...}',
        'Check that it reads the setting to which --app gives that address.',
      )
    onWait('trying the service without faults')
    return await tryWithoutFaults(starting)
  } finally {
    clearInterval(sending)
    Object.assign(service, { start: starting.start, quietMs: starting.quietMs })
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
      'It must use the addresses that ordeal puts into its command, without TLS. If it is only slow, give a longer --recovery-time.'
    throw refusal(service, `within ${formatDurationMs(limitMs)}, the service ${failure}`, hint)
  }
  service.start = { consumers: instances.length, timeMs: performance.now() - beganMs }
  await awaitConsumers(service)
  service.start = { ...service.start, consumers: Math.max(1, consumersOf(service)) }
}

function refusal(service: Service, what: string, hint: string): UsageError {
  return new UsageError('APP_NOT_STARTED', [what, ...(lastLinesOf(service).log?.lines ?? [])].join('\n  '), { hint })
}

/** A consumer may rightly skip what came before it joined, so none of these inputs is owed a result. */
async function awaitFirstResults(service: Service): Promise<Doubt | undefined> {
  const { feed, ledger, results, scenario, signal } = service
  const limitMs = scenario.recoveryMs ?? START_MS
  feed.rate = scenario.rate
  await until(signal, Infinity, () => ledger.inputs.size >= feed.partitions.length)
  const outcome = await awaitNewResults(service, limitMs)
  if (outcome === 'came') return undefined
  const doubt = (seen: string, advice: string) => ({
    ...because('no-results', `without any fault, ${seen}`, advice),
    ...lastLinesOf(service),
  })
  if (outcome === 'blind') return doubt(whyBlind(service), 'Check --from, and the option from which the results come')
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

async function tryWithoutFaults(service: Service): Promise<Calm> {
  const { feed, ledger, scenario, signal } = service
  const [afterId, before] = [ledger.newestId, ledger.inputs.size]
  feed.rate = Math.max(scenario.rate, CALM.rate)
  await until(signal, Infinity, () => ledger.inputs.size >= before + CALM.inputs)
  feed.rate = 0
  const sent = () => [...ledger.inputs.values()].filter(({ id }) => id > afterId)
  await awaitQuiet(service, () => sent().every(({ results }) => results > 0))
  if (scenario.settings['quiet'] === 'auto')
    service.quietMs = Math.max(service.quietMs, 2000 * Math.ceil(ledger.slowestMs / 1000))
  const counts = sent().flatMap(({ isAccepted, results }) => (isAccepted || results > 0 ? results : []))
  const calm = { inputs: counts.length, handled: counts.filter(Boolean).length, resultsEach: Math.min(...counts) }
  if (calm.handled === calm.inputs) return calm
  const sentence = `without any fault, ${calm.inputs - calm.handled} of ${calm.inputs} inputs had no result`
  return { ...calm, doubt: because('no-results', sentence) }
}
