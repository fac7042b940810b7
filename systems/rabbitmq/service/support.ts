/** RabbitMQ's part in the test of a service. Only `connect` loads the client library. */
import type { ServiceSupport } from '../../../harness/contracts/service-support.ts'
import { ignoredSettings } from './ignored-settings.ts'
import { parsePlace } from './place.ts'

export const rabbitmqServices: ServiceSupport = {
  settings: {},
  fixes: {
    'auto-ack':
      'Consume with acknowledgements, and send basic.ack after the result is stored. Remove auto_ack, autoAck, noAck, or acknowledge-mode=none in Spring.',
    'early-commit':
      "Send basic.ack only after the result is stored: wait for the publisher confirm, or for the database's commit.",
    'no-confirms':
      'Turn on publisher confirms (confirm.select), and send basic.ack only after the result is confirmed.',
    'ignored-error':
      'If storing a result fails, send basic.nack with requeue=true in place of basic.ack, or let the error reach your framework.',
    rejects:
      'Give the queue an x-dead-letter-exchange. Reject with requeue=true and only after a pause, since a quorum queue drops a message at its delivery limit.',
    transient: 'Declare queues with durable=true, and neither exclusive nor auto-delete. Publish with delivery_mode=2.',
    'unsafe-send':
      'Turn on publisher confirms, and await the confirm of each message. Publish persistent messages to a quorum queue.',
    stuck:
      'After a lost connection or a cancelled consumer, open a new channel and call basic.consume again, or exit so that the service is restarted.',
  },
  holdMs: 1_500,
  // A client may notice a dead connection only after two heartbeats of 60 s.
  patienceMs: 130_000,
  acksNeedConnection: true,
  victims: 'all',
  placeholders(addresses) {
    const brokers = addresses.map(({ host, port }) => `${host}:${port}`)
    // The URL has no path, because libraries disagree on whether '/' and '/%2F' name the default vhost.
    return { url: `amqp://guest:guest@${brokers[0]}`, brokers: brokers.join(',') }
  },
  ignored: ignoredSettings,
  checkPlace: parsePlace,
  async connect(hosts, from, to) {
    const { serviceBroker } = await import('./broker.ts')
    return serviceBroker(
      hosts,
      from === undefined ? undefined : parsePlace('--from', from),
      to.map((place) => parsePlace('--to', place)),
    )
  },
}
