/**
 * Extends the container builder of testcontainers with the options that a node needs. Faults later use dockerode
 * directly, because stop() and restart() of testcontainers remove the container or start it differently.
 */
import type Docker from 'dockerode'
import {
  GenericContainer,
  getContainerRuntimeClient,
  PullPolicy,
  type StartedTestContainer,
  type WaitStrategy,
} from 'testcontainers'
import type { ContainerRights } from '../../contracts/container-system.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import type { LimitsInForce } from '../../core/node-limits.ts'
import { logConfig } from './container-logs.ts'
import type { Labels } from './labels.ts'
import { hostRights } from './rights.ts'
import { BESIDE } from './routes.ts'

/**
 * testcontainers must not wait for a container, since the system has its own readiness probe. The default strategy also
 * needs /bin/sh, which a scratch image lacks.
 */
const NO_WAIT: WaitStrategy = {
  waitUntilReady: () => Promise.resolve(),
  withStartupTimeout: () => NO_WAIT,
  isStartupTimeoutSet: () => true,
  getStartupTimeout: () => 0,
}

/** The part of a Docker client that is needed to read the engine's id, which `info` returns. */
type Identified = { readonly info: () => Promise<unknown> }

/**
 * Checks that testcontainers uses the same engine as ordeal. It finds an engine by itself and prefers its settings file
 * to the local socket. Nodes on another engine would have no network and would never be removed.
 */
export async function requireSameEngine(
  docker: Docker,
  theirs: () => Promise<Identified> = engineOfTestcontainers,
): Promise<void> {
  const [ours, other] = await Promise.all([idOf(docker), theirs().then(idOf)])
  if (ours === other) return
  throw new EnvironmentError(
    'TWO_ENGINES',
    'the settings of testcontainers name another container engine than the one in use',
    {
      hint: 'name the same engine in DOCKER_HOST and in .testcontainers.properties in your home folder, or remove that file',
      facts: { dockerHost: process.env['DOCKER_HOST'] ?? 'unset' },
    },
  )
}

async function engineOfTestcontainers(): Promise<Identified> {
  if (process.env['DOCKER_HOST']?.startsWith('ssh:') === true)
    throw new EnvironmentError(
      'NODES_UNREACHABLE',
      'clients on this machine cannot reach the nodes of an engine behind ssh',
      { hint: BESIDE },
    )
  return (await getContainerRuntimeClient()).container.dockerode
}

async function idOf(engine: Identified): Promise<unknown> {
  return ((await engine.info()) as { readonly ID?: unknown }).ID
}

export class NodeContainer extends GenericContainer {
  constructor(image: string, name: string, labels: Labels) {
    super(image)
    // Ordeal cleans up by labels (reaper.ts). The reaper of testcontainers needs an image pull, and leaves a lock file
    // even when it is disabled.
    this.withName(name)
      .withLabels({ ...labels })
      .withAutoCleanup(false)
    this.withPullPolicy(PullPolicy.neverPull()).withWaitStrategy(NO_WAIT)
  }

  /**
   * Connects the container to this network only. withNetworkAliases() would also put it on the default bridge, which
   * would bypass every partition.
   */
  withFixedAddress(network: string, address: string): this {
    this.withNetworkMode(network)
    this.createOpts.NetworkingConfig = { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } }
    return this
  }

  /** Sets the whole command line, overriding the image's entry point. */
  withCommandLine(command: readonly string[]): this {
    const [program, ...rest] = command
    return program === undefined ? this : this.withEntrypoint([program]).withCommand(rest)
  }

  /** Restricts the container to these rights. Without any, it keeps the engine's defaults. */
  withRights(rights: ContainerRights | undefined): this {
    if (rights !== undefined) Object.assign(this.hostConfig, hostRights(rights))
    return this
  }

  /**
   * Sets the resource limits. The log is evidence, so it is kept whole and readable, whatever the engine's default log
   * driver is.
   */
  withLimits({ memoryBytes, processes, logBytes }: LimitsInForce): this {
    if (memoryBytes !== undefined) this.hostConfig.Memory = memoryBytes
    this.hostConfig.PidsLimit = processes
    this.hostConfig.LogConfig = logConfig(logBytes)
    return this
  }

  /**
   * Falls back to the log driver `local` if the engine rejects `max-buffer-size`. An engine configured to drop log
   * lines adds that option to its default driver, and then refuses it for a blocking log. It adds nothing to `local`.
   */
  override async start(): Promise<StartedTestContainer> {
    try {
      return await super.start()
    } catch (error) {
      const { LogConfig } = this.hostConfig
      if (LogConfig?.Type !== 'json-file' || !messageOf(error).includes('max-buffer-size')) throw error
      this.hostConfig.LogConfig = { ...LogConfig, Type: 'local' }
      return super.start()
    }
  }

  /** Disables logging, for a container that prints nothing. */
  withoutLog(): this {
    this.hostConfig.LogConfig = { Type: 'none', Config: {} }
    return this
  }

  withVolume(volume: string, path: string): this {
    this.hostConfig.Mounts = [...(this.hostConfig.Mounts ?? []), { Type: 'volume', Source: volume, Target: path }]
    return this
  }
}
