/**
 * Extends the container builder of testcontainers with the options that a node needs. Faults later use dockerode
 * directly, because stop() and restart() of testcontainers remove the container or start it differently.
 */
import type Docker from 'dockerode'
import {
  type ContainerRuntimeClient,
  GenericContainer,
  type StartedTestContainer,
  type WaitStrategy,
} from 'testcontainers'
import { DockerContainerClient } from 'testcontainers/build/container-runtime/clients/container/docker-container-client.js'
import type { ContainerRights } from '../../contracts/container-system.ts'
import { messageOf } from '../../core/errors.ts'
import type { LimitsInForce } from '../../core/node-limits.ts'
import { quickRemoval, traitsOf } from './engine/engine.ts'
import type { Labels } from './labels.ts'
import { logConfig } from './logs/container-logs.ts'
import { hostRights } from './rights.ts'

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

/**
 * Returns a client of testcontainers for ordeal's engine. Left to itself, testcontainers looks for an engine by other
 * rules, cannot use ssh, and shares its choice with the tests of a user who runs ordeal inside vitest. It has no option
 * for this, so the client is built from its parts, which is why package.json pins its version. Starting a container
 * that publishes no port needs only these parts.
 */
function clientOn(docker: Docker): ContainerRuntimeClient {
  const info = { containerRuntime: { host: 'localhost', hostIps: [] } }
  return { container: new DockerContainerClient(docker), info } as unknown as ContainerRuntimeClient
}

export type Sysctls = { readonly [name: string]: string }

export class NodeContainer extends GenericContainer {
  readonly #docker: Docker

  constructor(docker: Docker, image: string, name: string, labels: Labels) {
    super(image)
    this.#docker = docker
    this.withName(name)
      .withLabels({ ...labels })
      .withWaitStrategy(NO_WAIT)
    Object.assign(this.createOpts, quickRemoval(docker))
    // An image's health check would run more programs in the node, and ordeal has its own readiness probe.
    this.createOpts.Healthcheck = { Test: ['NONE'] }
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

  /** Adds the security option that sets an SELinux level. `withRights` must come first, because it replaces those options. */
  withLevel(level: string | undefined): this {
    if (level !== undefined) this.hostConfig.SecurityOpt = [...(this.hostConfig.SecurityOpt ?? []), level]
    return this
  }

  /** Restricts the container to these rights. Without any, it keeps the engine's defaults. */
  withRights(rights: ContainerRights | undefined): this {
    if (rights === undefined) return this
    // A system may ask only for capabilities and writable folders, and never for a device.
    const { capabilities, writableFolders } = rights
    Object.assign(this.hostConfig, hostRights({ capabilities, ...(writableFolders && { writableFolders }) }))
    return this
  }

  /**
   * Sets the resource limits that the engine can enforce. The log is evidence, so it is kept whole and readable, whatever the engine's default log
   * driver is.
   */
  withLimits({ memoryBytes, processes, logBytes }: LimitsInForce): this {
    const { canLimitMemory = true, canLimitProcesses = true } = traitsOf(this.#docker) ?? {}
    if (canLimitMemory && memoryBytes !== undefined) this.hostConfig.Memory = memoryBytes
    if (canLimitProcesses) this.hostConfig.PidsLimit = processes
    this.hostConfig.LogConfig = logConfig(logBytes)
    return this
  }

  /**
   * Falls back to the log driver `local` if the engine rejects `max-buffer-size`. An engine configured to drop log
   * lines adds that option to its default driver, and then refuses it for a blocking log. It adds nothing to `local`.
   */
  override async start(): Promise<StartedTestContainer> {
    try {
      return await this.#start()
    } catch (error) {
      const { LogConfig } = this.hostConfig
      if (LogConfig?.Type !== 'json-file' || !messageOf(error).includes('max-buffer-size')) throw error
      this.hostConfig.LogConfig = { ...LogConfig, Type: 'local' }
      return this.#start()
    }
  }

  /** Skips what `GenericContainer.start` does first: finding an engine, pulling the image and starting its reaper. */
  #start(): Promise<StartedTestContainer> {
    this.hostConfig.NetworkMode = this.networkMode
    return this['startContainer'](clientOn(this.#docker))
  }

  /** Disables logging, for a container that prints nothing. */
  withoutLog(): this {
    this.hostConfig.LogConfig = { Type: 'none', Config: {} }
    return this
  }

  withSysctls(sysctls: Sysctls | undefined): this {
    if (sysctls !== undefined) this.hostConfig.Sysctls = sysctls
    return this
  }

  withMounts(mounts: Docker.MountConfig): this {
    this.hostConfig.Mounts = mounts
    return this
  }
}
