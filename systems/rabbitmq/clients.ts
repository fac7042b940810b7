/** Opens the client of one RabbitMQ node, and passes each operation to the code for messages or to that for objects. */
import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { LiveCluster } from '../../harness/contracts/container-system.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { invariant } from '../../harness/core/errors.ts'
import { RELEASE_OBJECT } from '../../harness/core/topology.ts'
import { OBJECT_FUNCTIONS } from '../topology.ts'
import { ACCESS } from './access.ts'
import { openClient } from './client.ts'
import { CLIENT_PORT } from './container.ts'
import { unacknowledged } from './management.ts'
import { TopologyClient } from './topology/client.ts'

export function openClients(address: string, settings: Settings, own?: LiveCluster): AsyncClient {
  const target = `${address}:${CLIENT_PORT}`
  const messages = openClient(target, settings, (queue, deadlineMs) => unacknowledged(address, queue, deadlineMs))
  let objects: TopologyClient | undefined
  return {
    invoke(request, deadlineMs) {
      if (!OBJECT_FUNCTIONS.includes(request.f) && request.f !== RELEASE_OBJECT)
        return messages.invoke(request, deadlineMs)
      const cluster = own ?? ACCESS.at(target)?.cluster
      invariant(cluster !== undefined, 'objects are made only on a cluster that ordeal has started')
      objects ??= new TopologyClient(target, settings, cluster)
      return objects.invoke(request, deadlineMs)
    },
    async close() {
      await Promise.all([messages.close(), objects?.close()])
    },
  }
}
