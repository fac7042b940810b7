/** Starts clusters for the measuring scripts, which apply faults directly instead of through a run. */
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'

/** Starts three nodes of the system's default version, unless the options differ. `run` names the containers. */
export function startNodes(system, run, { settings = {}, version = system.versions[0], ...options } = {}) {
  const image = imageTag(system.image(version))
  return startCluster(system, {
    run,
    nodes: 3,
    settings: resolveSettings(system.options, settings),
    image,
    version,
    ...options,
  })
}

/** Returns a copy of the system that writes each node's IP address into `addresses` when the cluster starts. */
export function notingAddresses(system, addresses) {
  return {
    ...system,
    container(plan, node) {
      addresses[node.name] = node.address
      return system.container(plan, node)
    },
  }
}

/** Writes a value to one of ten keys, and throws unless the write succeeds. */
export async function put(client, i) {
  const { type, error } = await client.invoke({ f: 'write', key: `k${i % 10}`, value: i + 1 }, 10_000)
  if (type !== 'ok') throw new Error(`a put ended ${type}: ${error?.message}`)
}
