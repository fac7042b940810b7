/**
 * Runs the conformance tests for systems, such as that an acknowledged write survives a kill of all nodes. They cover
 * every system in containers that has registers, in its default version and settings. A system's tests share one
 * cluster, and each leaves it healed.
 */
import { setTimeout as later } from 'node:timers/promises'
import { afterAll, beforeAll } from 'vitest'
import { systemLaws } from '../../../harness/conformance/system-laws.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { ContainerSystem } from '../../../harness/contracts/container-system.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import { hasRegisters } from '../../support/register-systems.ts'
import { describeWithEngine } from '../engine-gate.ts'

async function start(system: ContainerSystem): Promise<AsyncCluster> {
  const { docker } = await connectEngine()
  const [version = ''] = system.versions
  await buildImage(docker, LINKS_IMAGE)
  return startCluster(system, {
    run: `laws-${system.name}-${process.pid}`,
    nodes: 3,
    settings: resolveSettings(system.options, {}),
    image: await buildImage(docker, system.image(version)),
    version,
  })
}

for (const system of SYSTEMS) {
  // Systems without registers are skipped, because these tests read and write registers. run-law.test.ts covers them.
  if (system.runtime !== 'containers' || !hasRegisters(system)) continue
  describeWithEngine(`${system.name} in containers`, () => {
    let cluster: AsyncCluster
    beforeAll(async () => {
      cluster = await start(system)
    })
    afterAll(() => cluster?.stop())

    systemLaws(system.name, () => ({
      ...cluster,
      wait: async (durationMs) => {
        await later(durationMs, undefined, { ref: false })
      },
      deadlineMs: 5_000,
      graceMs: 1_000,
    }))
  })
}
