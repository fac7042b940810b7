/** Prepares a broker for the user's producers. */
import { setTimeout as sleep } from 'node:timers/promises'
import { initProducerIdV4 } from '@platformatic/kafka'
import { UsageError } from '../../harness/core/errors.ts'
import { TRY_MS } from '../access.ts'
import { ACCESS } from './access.ts'
import { CLIENT_PORT } from './container.ts'
import { withConnection } from './status.ts'

const TRIES = 20
const PAUSE_MS = 200

export async function prepareForProducers(address: string): Promise<{ readonly port: number }> {
  const port = portAt(address)
  // A new broker refuses requests for a producer id until it has fetched a block of them. Some libraries, such as sarama 1.26,
  // then go on without idempotence, and the run would not test what they do on a cluster in use.
  for (let i = 0; i < TRIES && !(await givesProducerId(address)); i++) await sleep(PAUSE_MS)
  return { port }
}

/** Ordeal's client translates the addresses that brokers advertise, but the user's producer takes them as they are. */
function portAt(address: string): number {
  const access = ACCESS.at(address)
  if (access === undefined) return CLIENT_PORT
  const real = ACCESS.around(address).map(({ node, port }) => `${node.address}:${port}`)
  const other = [...access.advertised.keys()].find((each) => !real.includes(each))
  if (other === undefined) return access.port
  const message = `the listener on port ${access.port} advertises ${other}, which would not lead your producer to the broker`
  throw new UsageError('ATTACH', message, {
    hint: 'With --port, choose a listener that the compose file advertises on localhost. Ordeal corrects that address.',
  })
}

async function givesProducerId(address: string): Promise<boolean> {
  try {
    await withConnection(address, TRY_MS, (connection) => initProducerIdV4.api.async(connection, null, TRY_MS, -1n, -1))
    return true
  } catch {
    return false
  }
}
