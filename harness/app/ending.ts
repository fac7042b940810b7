/** Lets the service become idle, ends its instances, and only then asks what the brokers still have. A loss is thus a fact, not a timeout. */
import type { Leftover } from '../contracts/service-support.ts'
import { until } from '../contracts/until.ts'
import { messageOf } from '../core/errors.ts'
import type { Leftovers } from '../core/service.ts'
import type { ServiceTest } from './service-test.ts'
import { awaitQuiet } from './waits.ts'

const READ_MS = 90_000
const RETRIES = { tries: 5, everyMs: 2_000 }

/** The inputs after `afterId` are owed a result. A service that does not work may still have them in an outbox. */
export async function endService(service: ServiceTest, afterId: number, works: boolean): Promise<Leftovers> {
  const { app, feed, forbidsDuplicates, signal } = service
  const { instances } = app
  const isIdle =
    works && (await awaitQuiet(service, () => !forbidsDuplicates && feed.ledger.missingBetween(afterId).length === 0))
  await Promise.all(instances.map((each) => (works ? each.shutDown() : each.kill())))
  const left = await readLeftovers(service)
  // The results are read last, so an input that the broker has given up cannot have its result afterwards.
  const endedMs = performance.now()
  const isRead = works && (await until({ withinMs: READ_MS, signal }, () => feed.completeMs > endedMs))
  const [unsettled = null] = [
    !works && 'the service was not known to work',
    !isIdle && 'the service did not become idle',
    instances.some(({ connections }) => connections > 0) &&
      'the service was still connected after its command had ended',
    typeof left === 'string' && `ordeal could not read what the brokers still have (${left})`,
    !isRead && `the results could not be read to their end (${feed.readProblem ?? 'a transaction may still be open'})`,
  ].filter((why) => why !== false)
  return { unsettled, places: typeof left === 'string' ? [] : left.flatMap((each) => placeOf(each, service)) }
}

async function readLeftovers({ broker, signal }: ServiceTest): Promise<readonly Leftover[] | string> {
  let problem = ''
  const left = await until({ ...RETRIES, signal }, () =>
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
