/** Describes RabbitMQ's client to the client check. */
import type { CheckedClient } from '../../harness/contracts/checked-client.ts'
import { resolveSettings } from '../../harness/contracts/options.ts'
import { openClient } from './client.ts'
import { options } from './options.ts'
import { serverView } from './server-view.ts'

export const rabbitmqClient: CheckedClient = {
  functions: [
    { f: 'publish', effect: 'counted' },
    { f: 'declare', effect: 'uncounted' },
    { f: 'emit', effect: 'counted' },
    // Two requests of `subscribe` name the queue: one declares it, and one binds it.
    { f: 'subscribe', effect: 'uncounted', requests: 2 },
    { f: 'consume', effect: 'none' },
    // `drain` consumes, and then asks how many messages are left.
    { f: 'drain', effect: 'none', requests: 2 },
    // On a new stream, `send` and `poll` first declare it.
    { f: 'send', effect: 'counted', requests: 2 },
    { f: 'poll', effect: 'none', requests: 2 },
  ],
  open: (target) => openClient(target, resolveSettings(options, {})),
  view: serverView,
  plainView: serverView,
}
