/** Starts one node of a containerized system as a correct server, and returns its client address with the port. */

import { addressed } from '../../../harness/client-check/addressed.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'

let started = 0

export async function startServer(system: ContainerSystem): Promise<{ cluster: AsyncCluster; address: string }> {
  const { docker } = await connectEngine()
  const [version = ''] = system.versions
  await buildImage(docker, LINKS_IMAGE)
  const one = addressed(system)
  const cluster = await startCluster(one.system, {
    run: `honesty-${system.name}-${process.pid}-${++started}`,
    nodes: 1,
    settings: resolveSettings(system.options, {}),
    image: await buildImage(docker, system.image(version)),
    version,
  })
  return { cluster, address: one.address() }
}
