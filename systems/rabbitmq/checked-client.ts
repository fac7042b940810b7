/** What the client check must know of RabbitMQ's client. */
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
    // The queue is named when it is declared, and when it is bound.
    { f: 'subscribe', effect: 'uncounted', requests: 2 },
    { f: 'consume', effect: 'none' },
    // It consumes, and then asks what is left.
    { f: 'drain', effect: 'none', requests: 2 },
    // Each declares the stream, which it never heard of.
    { f: 'send', effect: 'counted', requests: 2 },
    { f: 'poll', effect: 'none', requests: 2 },
  ],
  open: (target) => openClient(target, resolveSettings(options, {})),
  view: serverView,
  plainView: serverView,
}
