/**
 * Starts the real servers of a scenario, or attaches to running ones. The container code is loaded on demand, so that a
 * simulated run does not wait for it.
 */
import { randomBytes } from 'node:crypto'
import { basename, join } from 'node:path'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ContainerSystem } from '../contracts/container-system.ts'
import type { PortName } from '../contracts/ports.ts'
import { UsageError } from '../core/errors.ts'
import type { Scenario } from '../core/scenario.ts'
import type { ClusterOptions } from './docker/cluster.ts'
import { requireLibraries } from './required-libraries.ts'
import { attachServers } from './servers/attach-servers.ts'
import { runUserCommand } from './servers/user-command.ts'

export type RuntimeOptions = {
  /** The run's folder. The containers are named after it, together with the process id and a random suffix. */
  readonly directory: string
  readonly signal: AbortSignal
  readonly onProgress: (text: string) => void
}

/** The parts of a scenario that determine how its real cluster is started. */
type Wanted = Pick<Scenario, 'version' | 'upgradeTo' | 'image' | 'nodes' | 'roles' | 'settings' | 'limits' | 'attached'>

/**
 * Removes what crashed runs left in the engine. Call it before a run writes anything, because those leftovers may be
 * filling the disk. `onFailure` receives one line for each thing that could not be removed, which nothing else would
 * report.
 */
export async function removeDeadRuns(
  onProgress: (text: string) => void,
  onFailure: (line: string) => void = onProgress,
): Promise<void> {
  const [{ connectEngine }, { reap }] = await Promise.all([
    import('./docker/engine/engine.ts'),
    import('./docker/reaper.ts'),
  ])
  const { docker } = await connectEngine()
  const { containers, failures } = await reap(docker)
  if (containers.length > 0) onProgress(`removed ${containers.length} containers that dead runs left`)
  for (const failure of failures) onFailure(`not removed, left by a dead run: ${failure.replaceAll(/\s*\n\s*/g, ' ')}`)
}

export async function startContainers(
  system: ContainerSystem,
  scenario: Wanted,
  { directory, signal, onProgress }: RuntimeOptions,
  ports: readonly PortName[] = [],
): Promise<AsyncCluster> {
  await requireLibraries(system)
  // Add a random suffix to the name, because CI jobs in separate containers may share one engine and have the same
  // process id.
  const run = `${basename(directory)}-${process.pid}-${randomBytes(2).toString('hex')}`
  const logs = join(directory, 'nodes')
  const { localProcess } = system
  if (localProcess !== undefined) {
    refuseContainerOptions(system, scenario)
    const { startLocalCluster } = await import('./local/local-cluster.ts')
    const { nodes, settings, version } = scenario
    return startLocalCluster({ ...system, localProcess }, { run, nodes, settings, version, logs, signal, onProgress })
  }
  if (scenario.attached !== undefined) {
    const { containers, servers, kill, start, before } = scenario.attached
    const { settings, roles } = scenario
    if (before !== undefined) {
      onProgress(`running ${before}`)
      await runUserCommand({ option: '--before', command: before, log: join(directory, 'before.log') })
    }
    if (containers !== undefined) {
      const { attachCluster } = await import('./docker/attached/attach-cluster.ts')
      return attachCluster(system, { run, containers, ...(roles && { roles }), settings, ports, onProgress, signal })
    }
    const process = kill === undefined || start === undefined ? {} : { process: { kill, start } }
    return attachServers(system, { run, servers: servers ?? [], ...process, settings, logs, signal, onProgress })
  }
  const [{ imageTag }, { ownImage, roleImages }] = await Promise.all([
    import('./docker/images/image-tag.ts'),
    import('./docker/images/own-image.ts'),
  ])
  const own = scenario.image === undefined ? await ownImage(system, onProgress) : undefined
  const version = scenario.version ?? scenario.image ?? own?.name ?? system.versions[0] ?? 'unknown'
  const { upgradeTo } = scenario
  return startCluster(system, {
    run,
    nodes: scenario.nodes,
    settings: scenario.settings,
    ...(scenario.limits && { limits: scenario.limits }),
    roleImages: await roleImages(system, onProgress),
    image: scenario.image ?? own?.reference ?? imageTag(system.image(version)),
    version,
    ...(upgradeTo !== undefined && { upgrade: { version: upgradeTo, image: imageTag(system.image(upgradeTo)) } }),
    ports,
    onProgress,
    signal,
  })
}

function refuseContainerOptions({ name }: ContainerSystem, { image, limits, attached }: Wanted): void {
  if ((image ?? limits ?? attached) === undefined) return
  throw new UsageError('LOCAL_SYSTEM', `${name} runs as local processes, not in containers`, {
    hint: 'Leave out --image, --attach, --compose and the limits of nodes.',
  })
}

/**
 * Starts a cluster in containers, and resolves when every node answers. Throws EnvironmentError NO_ENGINE, IMAGE_MISSING,
 * RUN_NAME_TAKEN, NODE_NOT_STARTED, NODES_UNREACHABLE, NODE_DIED, WALL_CLOCK_REFUSED or NOT_READY, having removed what it
 * made and nothing else.
 */
export async function startCluster(system: ContainerSystem, options: ClusterOptions): Promise<AsyncCluster> {
  // Load the container libraries only now. They take half a second, and every plugin imports this function through
  // `ordeal`.
  const docker = await import('./docker/cluster.ts')
  return docker.startCluster(system, options)
}
