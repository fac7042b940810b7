/** RabbitMQ's part in the test of a service. Only `connect` loads the client library. */
import type { ServiceSupport } from '../../../harness/contracts/service-support.ts'
import { parsePlace } from './place.ts'

export const rabbitmqServices: ServiceSupport = {
  settings: {},
  holdMs: 1_500,
  // A client may notice a dead connection only after two heartbeats of 60 s.
  patienceMs: 130_000,
  victims: 'all',
  placeholders(addresses) {
    const brokers = addresses.map(({ host, port }) => `${host}:${port}`)
    // The URL has no path, because libraries disagree on whether '/' and '/%2F' name the default vhost.
    return { url: `amqp://guest:guest@${brokers[0]}`, brokers: brokers.join(',') }
  },
  checkPlace: parsePlace,
  async connect(hosts, from, to) {
    const { serviceBroker } = await import('./broker.ts')
    return serviceBroker(hosts, parsePlace('--from', from), to === undefined ? undefined : parsePlace('--to', to))
  },
}
