/**
 * Implements the client of one RabbitMQ node. It declares queues, binds them to exchanges, publishes, consumes, and
 * drains a queue at the end of a run. It also sends to and polls logs, which are RabbitMQ streams. It never retries,
 * and only outcomes.ts decides whether an error means `fail` or `info`.
 */

import type { AsyncClient, ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { invariant, messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { ACCESS } from './access.ts'
import { ended } from './answers.ts'
import { AmqpConnection, NotConnected } from './connection.ts'
import { consume } from './consume.ts'
import { declare, subscribe } from './declare.ts'
import { drain, type Remainder } from './drain.ts'
import { emit, publish } from './publish.ts'
import type { Consumption } from './receiver.ts'
import { type LogMemory, poll, send } from './stream.ts'

/** The client completes an operation at least this long before its deadline. */
const LEAD_MS = 10

/**
 * Opens a client for the RabbitMQ node at `target`, which is an address with a port. At the end of a drain, `remainder`
 * is called to count the messages that consumers still hold.
 */
export function openClient(target: string, settings: Settings, remainder?: Remainder): AsyncClient {
  const connection = new AmqpConnection(target)
  const memory: LogMemory = { made: new Set(), positions: new Map(), emptyPolls: new Map() }
  // On a cluster that was already running, the user may have an exchange of the same name, which would route our events to the user's queues.
  const prefix = () => ACCESS.at(target)?.cluster.keyPrefix ?? ''

  async function carryOut(request: ClientRequest, endMs: number): Promise<Completion> {
    const { f, value } = request
    if (f === 'declare') return declare(connection, settings, request, endMs)
    if (f === 'subscribe') return subscribe(connection, settings, request, prefix(), endMs)
    if (f === 'emit') return emit(connection, settings, request, prefix(), endMs)
    if (f === 'publish') return publish(connection, settings, request, endMs)
    if (f === 'drain') return drain(connection, settings, request, remainder, endMs)
    if (f === 'send') return send(connection, settings, request, memory, endMs)
    if (f === 'poll') return poll(connection, settings, request, memory, endMs)
    invariant(f === 'consume', 'the workload uses only functions that the system names', { f })
    const received = await consume(connection, settings, request, consumptionIn(value), endMs)
    return 'type' in received ? received : { type: 'ok', value: received as unknown as Json }
  }

  return {
    async invoke(request, deadlineMs) {
      if (request.key !== undefined) ACCESS.at(target)?.keys.add(request.key)
      try {
        return await carryOut(request, performance.now() + deadlineMs - LEAD_MS)
      } catch (error) {
        // amqplib throws IllegalOperationError if the channel was closed before anything was written to it, so nothing
        // was sent.
        if (error instanceof NotConnected || (error instanceof Error && error.name === 'IllegalOperationError'))
          return ended(request, 'NOT_CONNECTED', messageOf(error))
        throw error
      }
    },
    close: () => connection.close(),
  }
}

function consumptionIn(value: Json): Consumption {
  const { credit, take, idleMs, crash } = value as { [name in keyof Consumption]?: Json }
  invariant(
    typeof credit === 'number' && typeof take === 'number' && typeof idleMs === 'number' && typeof crash === 'boolean',
    'consume is invoked with { credit, take, idleMs, crash }',
  )
  return { credit, take, idleMs, crash }
}
