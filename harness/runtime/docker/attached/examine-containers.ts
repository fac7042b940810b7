/**
 * Inspects the containers that the user named and checks that they can be attached to. It first waits briefly if
 * another run still holds one of them, or if that run's watchdog process is restoring it.
 */
import type Docker from 'dockerode'
import { until } from '../../../contracts/until.ts'
import { UsageError } from '../../../core/errors.ts'
import { noteIdentifiers, noteSecrets } from '../../../core/hide-secrets.ts'
import { noteMounts } from '../../host/file-secrets.ts'
import { traitsOf } from '../engine/engine.ts'
import { statusOf } from '../engine/engine-errors.ts'
import { RUN_LABEL } from '../labels.ts'
import { sharesProcesses } from '../ports/stop-signals.ts'
import { findClusters } from '../reaping/found-clusters.ts'
import { reap } from '../reaping/reaper.ts'
import { alreadyAttached, helperName } from './attached-node.ts'
import { type Examined, examine, type Inspected, nameOf } from './examination.ts'

/**
 * The time to wait for another run's clean-up process (watchdog.ts), which needs a few seconds to restore the containers.
 */
const RESTORED_WITHIN_MS = 15_000
/**
 * The time to wait if the run that reserved a container still appears to be alive. A process that was just killed keeps
 * its connection to the engine (its lease) for a moment.
 */
const LEASE_ENDS_WITHIN_MS = 3_000
const LOOK_AGAIN_MS = 250

/**
 * Checks the named containers. Throws UsageError NO_CONTAINER or CANNOT_ATTACH, or EnvironmentError ALREADY_ATTACHED.
 */
export async function examineContainers(
  docker: Docker,
  containers: readonly string[],
  kills: boolean,
  ownRun?: string,
  skewsClocks = false,
  signal?: AbortSignal,
): Promise<Examined> {
  const inspected = await inspectAll(docker, containers)
  if (kills && traitsOf(docker)?.canFreeze === false) requireOwnProcesses(inspected, 'pauses')
  if (skewsClocks) requireOwnProcesses(inspected, 'clocks')
  await awaitFree(docker, inspected.map(nameOf), signal)
  const demands = { kills, joined: await joinedContainers(docker), ownRun }
  const examined = examine(await inspectAll(docker, containers), demands)
  return examined.gateway === '' ? { ...examined, gateway: await gatewayOf(docker, examined.networkId) } : examined
}

const IF_SHARED = {
  pauses: { refusal: 'this engine has no freezer, so it cannot pause', otherFaults: 'neither pause nor kill' },
  clocks: { refusal: 'ordeal does not skew the clocks of', otherFaults: 'leave clocks alone' },
}

/** Refuses containers that share a PID namespace. Clock faults, and pauses without a cgroup freezer, would hit another's process 1. */
function requireOwnProcesses(inspected: readonly Inspected[], faults: keyof typeof IF_SHARED): void {
  const { refusal, otherFaults } = IF_SHARED[faults]
  const sharing = inspected.filter(({ HostConfig }) => sharesProcesses(HostConfig)).map(nameOf)
  if (sharing.length === 0) return
  const why = `${refusal} a container in another's process namespace: ${sharing.join(', ')}`
  throw new UsageError('CANNOT_ATTACH', `cannot test these containers: ${why}`, {
    hint: `Start them without \`pid:\` or --pid, or choose faults that ${otherFaults}.`,
    facts: { reasons: [why], ...(faults === 'clocks' && { clocks: why }) },
  })
}

/**
 * Returns the host's address on the network. The containers of an `internal` network report no gateway, but the host
 * still has an address there.
 */
async function gatewayOf(docker: Docker, networkId: string): Promise<string> {
  const { Name, IPAM } = (await docker.getNetwork(networkId).inspect()) as Docker.NetworkInspectInfo
  const gateway = IPAM?.Config?.find(({ Gateway }) => Gateway !== undefined)?.Gateway
  if (gateway !== undefined) return gateway
  throw new UsageError(
    'CANNOT_ATTACH',
    `the engine does not say which address this machine has on the network ${Name}`,
    {
      hint: 'Make the network with a gateway: docker network create --gateway ADDRESS',
    },
  )
}

/** Notes the containers' secrets. That must happen before a run stores its commands, which may contain the same secrets. */
export async function noteSecretsOfContainers(docker: Docker, containers: readonly string[]): Promise<void> {
  await inspectAll(docker, containers)
}

function withSecretsNoted(inspected: Docker.ContainerInspectInfo): Inspected {
  const { Name, Path = '', Args, Config, Mounts } = inspected
  noteIdentifiers([Name])
  const variables = Object.fromEntries((Config?.Env ?? []).map((each) => each.split(/=(.*)/s)))
  noteSecrets(variables, [[Path, ...(Args ?? [])]])
  const binds = (Mounts ?? []).filter(({ Type }) => Type === 'bind')
  noteMounts(
    binds.map(({ Source, Destination }) => ({ source: Source, target: Destination })),
    variables,
  )
  return inspected
}

function inspectAll(docker: Docker, containers: readonly string[]): Promise<readonly Inspected[]> {
  return Promise.all(
    containers.map(async (container) => {
      try {
        return withSecretsNoted(await docker.getContainer(container).inspect())
      } catch (error) {
        if (statusOf(error) !== 404) throw error
        throw new UsageError('NO_CONTAINER', `the engine has no container '${container}'`, {
          hint: 'docker ps lists those that run',
          facts: { container },
        })
      }
    }),
  )
}

async function awaitFree(docker: Docker, names: readonly string[], signal: AbortSignal | undefined): Promise<void> {
  const beginMs = performance.now()
  let isReaped = false
  // The time limit depends on the holder's lease, which may end during the wait.
  await until({ withinMs: Infinity, everyMs: LOOK_AGAIN_MS, signal }, async () => {
    const all = await docker.listContainers({ all: true, filters: { label: [RUN_LABEL] } })
    const held = names.find((name) => all.some(({ Names }) => Names.includes(`/${helperName(name)}`)))
    if (held === undefined) return true
    const holder = all.find(({ Names }) => Names.includes(`/${helperName(held)}`))
    // Remove what dead runs left behind, in case a run was killed together with its clean-up process.
    if (!isReaped) await reap(docker)
    isReaped = true
    const run = holder?.Labels[RUN_LABEL] ?? ''
    const isHeld = (await findClusters(docker, `${RUN_LABEL}=${run}`)).some(({ lease }) => lease === 'held')
    if (performance.now() - beginMs < (isHeld ? LEASE_ENDS_WITHIN_MS : RESTORED_WITHIN_MS)) return false
    throw alreadyAttached(held, run)
  })
}

/** Returns, for each container id, the names of the containers that share its network namespace. */
async function joinedContainers(docker: Docker): Promise<ReadonlyMap<string, readonly string[]>> {
  const joined = new Map<string, string[]>()
  for (const { Id, Names, HostConfig, State } of await docker.listContainers()) {
    const mode = HostConfig?.NetworkMode ?? (await networkModeOf(docker.getContainer(Id)))
    const [, owner] = /^container:(.+)$/.exec(mode) ?? []
    if (owner !== undefined && State !== 'exited')
      joined.set(owner, [...(joined.get(owner) ?? []), (Names[0] ?? '').slice(1)])
  }
  return joined
}

/** Podman's list of containers lacks the network mode. A container that was removed meanwhile has none. */
async function networkModeOf(container: Docker.Container): Promise<string> {
  try {
    return (await container.inspect()).HostConfig.NetworkMode ?? ''
  } catch (error) {
    if (statusOf(error) === 404) return ''
    throw error
  }
}
