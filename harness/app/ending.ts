/** Lets the service become idle, ends its instances, and only then asks what the brokers still have. A loss is thus a fact, not a timeout. */
import type { Leftover } from '../contracts/service-support.ts'
import { until } from '../contracts/until.ts'
import { messageOf } from '../core/errors.ts'
import type { Leftovers } from '../core/service.ts'
import type { ServiceTest } from './service-test.ts'
import { couldHaveBeenKept, whyUnproven } from './setup.ts'
import { awaitQuiet } from './waits.ts'

const READ_MS = 90_000
/** A broker that the last step has killed may need this long until its replicas are in sync. */
const RETRIES = { withinMs: 60_000, everyMs: 2_000 }

/** The inputs after `afterId` are owed a result. A service that does not work may still have them in an outbox. */
export async function endService(service: ServiceTest, afterId: number, works: boolean): Promise<Leftovers> {
  const { app, feed, forbidsDuplicates, signal } = service
  const { instances } = app
  // If no result is missing and duplicates are allowed, the messages that the brokers still have cannot change the verdict.
  const isDecided = () => !forbidsDuplicates && feed.ledger.missingBetween(afterId).length === 0
  const isIdle = works && (await awaitQuiet(service, isDecided))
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
  const [unsettled = null] = [
    !works && 'the service was not known to work',
    !isIdle && 'the service did not become idle',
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
  ] as const
  return { unsettled, places: [...places, ...unproven.filter(({ inputs }) => inputs.length > 0)] }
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
  return messages.length === 0 ? [] : [{ place, kind: kind === 'dead' && hasCopies ? 'other' : kind, inputs, nameless }]
}
