/**
 * Describes Kafka's client to the client check. All its connections go through the check's proxy, whatever address the
 * broker advertises.
 */
import type { CheckedClient } from '../../harness/contracts/checked-client.ts'
import { openClient } from './client.ts'
import { serverView } from './server-view.ts'

export const kafkaClient: CheckedClient = {
  functions: [
    // On a new log, `send` and `poll` first look up its leader, and then send one Produce or Fetch request.
    { f: 'send', effect: 'counted', requests: 2 },
    { f: 'poll', effect: 'none', requests: 2 },
    { f: 'leader', effect: 'none', requests: 1 },
  ],
  open: (target) =>
    openClient(target, { acks: -1, idempotent: false, retries: false, readCommitted: true, via: target }),
  view: serverView,
  plainView: serverView,
}
