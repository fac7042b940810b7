/** Lets the service become idle, ends its instances, and only then asks what the brokers still have. A loss is thus a fact, not a timeout. */
import type { Leftover } from '../contracts/service-support.ts'
import { until } from '../contracts/until.ts'
import { messageOf } from '../core/errors.ts'
import { type Leftovers, mayHaveOutbox } from '../core/service.ts'
import type { App } from './app.ts'
import type { ServiceTest } from './service-test.ts'
import { couldHaveBeenKept, whyUnproven } from './setup.ts'
import { awaitConsumers, awaitNewResults, awaitQuiet } from './waits.ts'

/** A poller may be slow, or wait for the lock of a dead instance. */
export const POLLER_MS = 120_000
const READ_MS = 90_000
/** A broker that the last step has killed may need this long until its replicas are in sync. */
const RETRIES = { withinMs: 60_000, everyMs: 2_000 }

/** The inputs after `afterId` are owed a result. A service that does not work may still have them in an outbox. */
export async function endService(service: ServiceTest, afterId: number, works: boolean): Promise<Leftovers> {
  const { app, feed, forbidsDuplicates, signal } = service
  const { instances } = app
  // If no result is missing and duplicates are allowed, the messages that the brokers still have cannot change the verdict.
  const isDecided = () => !forbidsDuplicates && feed.ledger.missingBetween(afterId).length === 0
  const hasOutbox = mayHaveOutbox(app.scenario)
  const isDone = () => isDecided() && (!hasOutbox || feed.isUpToDate)
  const isIdle = works && (await awaitQuiet(service, isDone))
  const outbox = isIdle && hasOutbox ? await awaitOutbox(service, afterId, isDone) : undefined
  // A shutdown may make the service finish work that was stuck, which would hide that bug. So the service first gets time to finish it alone.
  if (works) await app.stranded.awaitResults({ signal }).then(() => app.stranded.noteCure('shut the service down'))
  await Promise.all(instances.map((each) => (works ? each.shutDown() : each.kill())))
  const left = await readLeftovers(service, works && !isDecided() ? RETRIES.withinMs : 0)
  // The results are read last, so an input that the broker has given up cannot have its result afterwards.
  const endedMs = performance.now()
  const isRead = works && (await until({ withinMs: READ_MS, signal }, () => feed.completeMs > endedMs))
  const missing = feed.ledger.missingBetween(afterId).map(({ id }) => id)
  const unread = missing.filter((id) => service.inputs.printed.mayBeUnread.has(id))
  const places = typeof left === 'string' ? [] : left.flatMap((each) => placeOf(each, service))
  const gone = missing.filter((id) => !places.some(({ inputs }) => inputs.includes(id)))
  const kept = couldHaveBeenKept(service, gone)
  const recent = gone.filter((id) => outbox?.awaited.has(id) === false)
  const [unsettled = null] = [
    !works && 'the service was not known to work',
    !isIdle && 'the service did not become idle',
    // What empties the table of rows may have emptied the outbox too.
    hasOutbox && missing.length > 0 && service.inputs.printed.vanished > 0 && 'rows have vanished from the database',
    missing.length > 0 && outbox?.problem,
    recent.length > 0 && recent.length === gone.length && 'an outbox may still have the events of the last inputs',
    instances.some(({ connections }) => connections > 0) &&
      'the service was still connected after its command had ended',
    typeof left === 'string' && !isDecided() && `ordeal could not read what the brokers still have (${left})`,
    !isRead && `the results could not be read to their end (${feed.readProblem ?? 'a transaction may still be open'})`,
    missing.length > 0 && unread.length === missing.length && 'all that --results printed vanished between two reads',
    kept.length > 0 && gone.every((id) => kept.includes(id) || unread.includes(id)) && whyUnproven(service),
  ].filter((why) => typeof why === 'string')
  // The other missing results still prove a loss.
  const unproven = [
    { place: 'rows that --results may have stopped printing', kind: 'other', inputs: unread, nameless: 0 },
    { place: 'a queue whose settings ordeal did not apply', kind: 'other', inputs: kept, nameless: 0 },
    { place: 'an outbox, if the service has one', kind: 'other', inputs: recent, nameless: 0 },
  ] as const
  return { unsettled, places: [...places, ...unproven.filter(({ inputs }) => inputs.length > 0)] }
}

/**
 * No broker knows what an outbox still has. So a result is missing for good only if every instance has restarted, later inputs have had
 * theirs, and the quiet time has passed again. `awaited` has the inputs for which all that was done.
 */
async function awaitOutbox(service: ServiceTest, afterId: number, isDone: () => boolean) {
  const { app, feed, inputs, recoveryMs } = service
  const awaited = new Set(feed.ledger.missingBetween(afterId).map(({ id }) => id))
  if (awaited.size === 0 || inputs.printed.vanished > 0) return { awaited }
  await app.restart()
  await awaitConsumers(service)
  feed.rate = app.scenario.rate
  const outcome = await awaitNewResults(service, recoveryMs).finally(() => feed.stop())
  if (outcome !== 'came') return { awaited, problem: 'new inputs had no results after the last restart' }
  app.outboxWaitMs = outboxTimeOf(app)
  const isIdle = await awaitQuiet(service, () => isDone() || inputs.printed.vanished > 0, app.outboxWaitMs)
  return { awaited, ...(!isIdle && { problem: 'the service did not become idle after the last restart' }) }
}

/** Returns how long an outbox may keep an event while the service works. */
export function outboxTimeOf({ scenario, quietMs }: App): number {
  return Math.max(quietMs, scenario.settings['quiet'] === 'auto' ? POLLER_MS : 0)
}

async function readLeftovers({ broker, signal }: ServiceTest, withinMs: number): Promise<readonly Leftover[] | string> {
  let problem = ''
  const left = await until({ ...RETRIES, withinMs, signal }, () =>
    broker.leftovers().catch((error): undefined => {
      problem = messageOf(error)
    }),
  )
  return left ?? problem
}

function placeOf({ place, kind, messages }: Leftover, service: ServiceTest): Leftovers['places'] {
  const { ledger } = service.feed
  const named = messages.map((message) => service.inputs.inputsIn(message))
  const nameless = named.filter(({ length }) => length === 0).length
  const inputs = [...new Set(named.flat())]
  // A place that has most of the inputs that succeeded gets copies, whatever its name suggests.
  const hasCopies = 2 * inputs.filter((id) => ledger.inputs.get(id)?.results).length > new Set(ledger.shown).size
  // The copy of an event says nothing about its row, or about another event.
  if (hasCopies && kind === 'other' && mayHaveOutbox(service.app.scenario)) return []
  return messages.length === 0 ? [] : [{ place, kind: kind === 'dead' && hasCopies ? 'other' : kind, inputs, nameless }]
}
