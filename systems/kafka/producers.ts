/** Prepares a broker for the user's producers. */
import { initProducerIdV4 } from '@platformatic/kafka'
import { until } from '../../harness/contracts/until.ts'
import { UsageError } from '../../harness/core/errors.ts'
import { TRY_MS } from '../access.ts'
import { ACCESS } from './access.ts'
import { CLIENT_PORT } from './container.ts'
import { withConnection } from './status.ts'

const TRIES = 20
const PAUSE_MS = 200

type Listener = { readonly port: number; readonly needsTranslation?: boolean }

export async function prepareForProducers(address: string): Promise<Listener> {
  const listener = listenerAt(address)
  // A new broker refuses requests for a producer id until it has fetched a block of them. Some libraries, such as sarama 1.26,
  // then go on without idempotence, and the run would not test what they do on a cluster in use.
  await until({ tries: TRIES, everyMs: PAUSE_MS }, () => givesProducerId(address))
  return listener
}

function listenerAt(address: string): Listener {
  const access = ACCESS.at(address)
  if (access === undefined) return { port: CLIENT_PORT }
  const nodes = ACCESS.around(address)
  const real = nodes.map(({ node, port }) => `${node.address}:${port}`)
  const others = [...access.advertised].filter(([name]) => !real.includes(name))
  const [lost] = others.find(([, id]) => access.tls !== undefined || !nodes.some((node) => node.id === id)) ?? []
  if (lost === undefined) return { port: access.port, needsTranslation: others.length > 0 }
  const message = `the listener on port ${access.port} advertises ${lost}, which would not lead your client to the broker`
  throw new UsageError('ATTACH', message, {
    hint:
      'With --port, name every broker. Advertise a listener with TLS on localhost in a variable or a flag of the compose file, ' +
      'because ordeal cannot correct that address in a mounted file.',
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
