/** Lets the service become idle, ends its instances, and only then asks what the brokers still have. A loss is thus a fact, not a timeout. */
import type { Leftover } from '../contracts/service-support.ts'
import { messageOf } from '../core/errors.ts'
import type { Leftovers } from '../core/service.ts'
import type { Service } from './service.ts'
import { idsIn } from './template.ts'
import { until } from './until.ts'
import { awaitQuiet } from './waits.ts'

const READ_MS = 90_000
const TRIES = { count: 5, pauseMs: 2_000 }

/** The inputs after `afterId` are owed a result. A service that does not work may still have them in an outbox. */
export async function endService(service: Service, afterId: number, works: boolean): Promise<Leftovers> {
  const { instances, ledger, results, forbidsDuplicates, signal } = service
  const isIdle =
    works && (await awaitQuiet(service, () => !forbidsDuplicates && ledger.missingBetween(afterId).length === 0))
  await Promise.all(instances.map((each) => (works ? each.shutDown() : each.kill())))
  const left = await readLeftovers(service)
  // The results are read last, so an input that the broker has given up cannot have its result afterwards.
  const endedMs = performance.now()
  const isRead = works && (await until(signal, READ_MS, () => results.completeMs > endedMs))
  const [unsettled = null] = [
    !works && 'the service was not known to work',
    !isIdle && 'the service did not become idle',
    instances.some(({ connections }) => connections > 0) &&
      'the service was still connected after its command had ended',
    typeof left === 'string' && `ordeal could not read what the brokers still have (${left})`,
    !isRead && `the results could not be read to their end (${results.problem ?? 'a transaction may still be open'})`,
  ].filter((why) => why !== false)
  return { unsettled, places: typeof left === 'string' ? [] : left.flatMap((each) => placeOf(each, service)) }
}

async function readLeftovers({ broker, signal }: Service): Promise<readonly Leftover[] | string> {
  for (let tries = 1; ; tries++) {
    const left = await broker.leftovers().catch(messageOf)
    if (typeof left !== 'string' || tries === TRIES.count) return left
    await until(signal, TRIES.pauseMs)
  }
}

function placeOf({ place, kind, messages }: Leftover, { feed, ledger }: Service): Leftovers['places'] {
  const named = messages.map((message) => {
    const id = feed.encoded.get(message.body.toString('latin1'))
    return id === undefined ? idsIn(message, (each) => ledger.inputs.has(each)) : [id]
  })
  const nameless = named.filter(({ length }) => length === 0).length
  const inputs = [...new Set(named.flat())]
  // A place that has most of the inputs that succeeded gets copies, whatever its name suggests.
  const hasCopies = 2 * inputs.filter((id) => ledger.inputs.get(id)?.results).length > new Set(ledger.shown).size
  return messages.length === 0 ? [] : [{ place, kind: kind === 'dead' && hasCopies ? 'other' : kind, inputs, nameless }]
}
