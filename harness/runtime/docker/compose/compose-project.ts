/**
 * Starts ordeal's own copy of a compose project, and attaches to it. The project and ordeal's helper containers share
 * one set of labels, so they are removed like any other cluster: at the end, by a watchdog process if ordeal is killed,
 * or by `ordeal clean`.
 */

import { dirname, join, resolve } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import type { AsyncCluster } from '../../../contracts/cluster.ts'
import type { Placed } from '../../../contracts/file-system.ts'
import type { WatchedEvent } from '../../../contracts/watch.ts'
import { EnvironmentError, messageOf, UsageError, withHint } from '../../../core/errors.ts'
import { hideSecrets } from '../../../core/hide-secrets.ts'
import { nodesWithClients } from '../../../core/roles.ts'
import { undoLater } from '../../host/cleanup.ts'
import { type AttachedSystem, type AttachOptions, attachCluster } from '../attached/attach-cluster.ts'
import type { Owner } from '../attached/attached-parts.ts'
import { REQUESTS_END_MS } from '../attached/watchdog.ts'
import { type ClusterDisks, disksFor } from '../disk/cluster-disks.ts'
import { connectEngine, type Engine } from '../engine/engine.ts'
import { linksTag } from '../images/links-image.ts'
import { Launchers } from '../lines/launchers.ts'
import { saveContainerLog } from '../logs/container-logs.ts'
import type { Sysctls } from '../node-container.ts'
import { withStartsAfterCommands } from '../ports/command-order.ts'
import { CONTAINER_KINDS } from '../rights.ts'
import { requireRunName } from '../run-name.ts'
import { runOnce } from '../run-once.ts'
import type { SpareSite } from '../spare-site.ts'
import { overrideWarnings, readComposeFile, withSecrets } from './compose-file.ts'
import { runCompose } from './compose-program.ts'
import { collectRestarts, firstExit, refuseRestartedAlone, watchExits } from './early-exits.ts'
import { controlOfStandIn, standInOf, withStandIn } from './eventbridge.ts'
import { builtImages, containerOf, isolateProject, withoutObstacles } from './isolate-project.ts'
import { copiesOf, makeCopies } from './mounts.ts'
import { type CalledService, refuseOtherCopies } from './other-copies.ts'
import { hooksOf } from './post-start.ts'
import { type ComposeConfig, mayKeepData, membersOf } from './project-config.ts'
import { moveOntoDisks } from './project-disks.ts'
import { withAllowedImages } from './project-images.ts'
import { commandsOf, withLaunchers } from './project-launchers.ts'
import { ProjectSite } from './project-site.ts'
import { type Created, startServices } from './start-services.ts'

/** `containers` lists the nodes of the run. The compose file must still define each of them. */
export type ProjectOptions = Omit<AttachOptions, 'owner'> & {
  readonly file: string
  readonly variables?: { readonly [name: string]: string }
  /** The random seed for ordeal's emulator of AWS EventBridge, if the project uses it. */
  readonly seed?: number
  readonly sysctls?: Sysctls | undefined
  readonly logs: string
  readonly onWarning: (line: string) => void
  /** This hook runs when the services have started, before ordeal attaches to them. */
  readonly before?: () => Promise<void>
}

type StartedProject = Pick<Owner, 'labels' | 'lost' | 'lines'>

/** These parts exist before the project starts. `keep` resolves with true if it has kept the site for the next project. */
type ProjectParts = {
  readonly site: ProjectSite
  readonly disks: ClusterDisks | undefined
  readonly keep: () => Promise<boolean>
}

const OUTPUT_LINES = 20
/** This script tries the address $0 and the port $1 for two seconds, because a container for each try would be costly. */
const CONNECT = 'for _ in {1..20}; do (: <"/dev/tcp/$0/$1") 2>/dev/null && exit; sleep 0.1; done; exit 1'
const CONNECT_MS = 10_000
/** A service without a port or a healthcheck gives no sign of readiness, so it counts as starting for this long into the run. */
const STARTING_MS = 10_000
const ADVICE = [
  [
    /resolv|ENOTFOUND|EAI_AGAIN|no such host|network is unreachable/i,
    'The project runs on an internal network, so move any download into a Dockerfile.',
  ],
  [
    /last answer: .*ECONNREFUSED/,
    'If the service does not listen on that port, correct --port, or give it `x-ordeal: { ready: PORT }`.',
  ],
] as const

/**
 * Resolves when every service is ready. It removes the project before it throws UsageError COMPOSE_FILE,
 * EnvironmentError NO_COMPOSE or COMPOSE_FAILED, or an error of `attachCluster`. With `spare`, the project takes its
 * site from there, and leaves it there for the next one.
 */
export async function startProject(
  system: AttachedSystem & Placed,
  options: ProjectOptions,
  spare?: SpareSite,
): Promise<AsyncCluster> {
  const { file, variables, seed = 0, sysctls: _, onWarning, before, ...attaching } = options
  requireRunName(options.run)
  const [engine, whole] = await Promise.all([connectEngine(), readComposeFile(file, variables)])
  const { config, leftOut } = withoutObstacles(whole, ({ name }) => !options.containers.includes(name))
  requireSameNodes(config, options)
  // The clients of a shipped system follow no address that a server advertises.
  if (options.discover === undefined && !system.callsOnlyItsNode)
    await refuseOtherCopies(engine.docker, config, calledIn(config, system, options))
  for (const sentence of leftOut) onWarning(`warning: ${sentence}`)
  const standIn = standInOf(config)
  const disks = await disksFor(system, options, engine.docker)
  const services = withStandIn(config, seed)
  const shape = disks === undefined ? JSON.stringify([resolve(file), services]) : undefined
  const kept = await spare?.take(shape)
  const site = kept instanceof ProjectSite ? kept : new ProjectSite(engine.docker, options.run)
  const keep = async () => shape !== undefined && (await spare?.keep(shape, site)) === true
  const project = new Project(engine, services, options, { site, disks, keep })
  try {
    const started = await project.start()
    await before?.()
    const containers = options.containers.map((node) => containerOf(project.name, node))
    const owner = { ...started, disks, nodes: options.containers }
    const cluster = await project.follow(
      await attachCluster(system, { ...attaching, run: site.run, containers, owner, signal: project.signal }),
    )
    return {
      ...cluster,
      ...(standIn && controlOfStandIn(engine.docker.getContainer(containerOf(project.name, standIn)), cluster)),
      saveLogs: (directory) => project.saveLogs(directory),
      stop: async () => {
        await cluster.stop()
        await project.stop().catch((error) => onWarning(`not removed: ${project.left}\n  why: ${messageOf(error)}`))
      },
    }
  } catch (error) {
    const explained = await project.explained(error)
    await project.stop().catch(() => {}) // Report the error that prevented the start, not a cleanup error.
    throw explained
  }
}

function requireSameNodes(config: ComposeConfig, { file, containers }: ProjectOptions): void {
  const nodes = membersOf(config).flatMap(({ name, isOneShot }) => (isOneShot ? [] : name))
  if (nodes.toSorted().join() === containers.toSorted().join()) return
  const message = `${file} now has the nodes ${nodes.join(', ')}, but the run was planned for ${containers.join(', ')}`
  throw new UsageError('COMPOSE_FILE', message, { hint: `Plan the run anew: ordeal run --compose ${file} ...` })
}

function calledIn(config: ComposeConfig, system: AttachedSystem, options: ProjectOptions): readonly CalledService[] {
  const { containers, roles, services = [], port = system.clientPort } = options
  const called = nodesWithClients(containers, roles)
  const members = membersOf(config).filter(({ name }) => called.includes(name))
  const unnamed = members.filter(({ service }) => !services.some((each) => each.service === service))
  return [...services, ...unnamed.map(({ service }) => ({ service, port }))]
}

class Project {
  readonly name: string
  /** Aborting this signal cancels the start of the project. */
  readonly signal: AbortSignal
  readonly stop: () => Promise<void>
  readonly #engine: Engine
  readonly #config: ComposeConfig
  readonly #options: ProjectOptions
  readonly #disks: ClusterDisks | undefined
  readonly #site: ProjectSite
  readonly #keep: ProjectParts['keep']
  readonly #stopping = new AbortController()
  readonly #died = new AbortController()
  readonly #attached = new AbortController()
  readonly #faulted = new AbortController()
  #starting: Promise<unknown> = Promise.resolve()
  #created: readonly Created[] = []
  #exitsAtStart: readonly WatchedEvent[] = []
  #wasInterrupted = false

  constructor(engine: Engine, config: ComposeConfig, options: ProjectOptions, { site, disks, keep }: ProjectParts) {
    this.#engine = engine
    this.#config = config
    this.#options = options
    this.#disks = disks
    this.#site = site
    this.#keep = keep
    this.name = site.name
    this.signal = AbortSignal.any([this.#stopping.signal, this.#died.signal, options.signal ?? []].flat())
    this.stop = undoLater(() => this.#remove(), this.left)
  }

  get left(): string {
    return `the compose project ${this.name}; remove it with: ordeal clean ${this.#site.run}`
  }

  start(): Promise<StartedProject> {
    const started = this.#start()
    this.#starting = started.catch(() => {})
    return started
  }

  async saveLogs(directory: string): Promise<void> {
    await Promise.all(
      this.#created.map(({ name, server }) => saveContainerLog(server, join(directory, name, 'server.log'))),
    )
  }

  /** Saves the logs of a failed start, and returns its error with any advice. If a service died, that is reported as the cause. */
  async explained(cause: unknown): Promise<unknown> {
    if (this.#created.length === 0 || this.#options.signal?.aborted) return cause
    const error = (await firstExit(this.#nodes).catch(() => undefined)) ?? cause
    const { logs } = this.#options
    const hints: string[] = ADVICE.flatMap(([sign, advice]) => (sign.test(messageOf(error)) ? advice : []))
    await this.saveLogs(logs).then(
      () => hints.push(`The whole logs are in ${logs}`),
      () => {},
    )
    if (!(error instanceof EnvironmentError)) return error
    return withHint(error, ...hints.filter((hint) => error.hint?.includes(hint) !== true))
  }

  /**
   * Wraps the cluster so that restarts run `post_start` hooks, and the run aborts if a service without clients ends before
   * the first fault. Any other exit may be the system's answer to the test, which is for the checkers to judge.
   */
  async follow(cluster: AsyncCluster): Promise<AsyncCluster> {
    this.#attached.abort()
    await refuseRestartedAlone(this.#created)
    const called = nodesWithClients(cluster.nodes, this.#options.roles)
    let unhit = this.#nodes.filter(({ name }) => !called.includes(name))
    const started = AbortSignal.timeout(STARTING_MS)
    this.#watch(() => firstExit(unhit, started.aborted), this.#faulted.signal)
    const runHooks = await hooksOf(this.#config, this.#nodes, this.#options.onWarning)
    const perform: AsyncCluster['ports']['perform'] = async (step) => {
      this.#faulted.abort()
      unhit = unhit.filter(({ name }) => !('nodes' in step && step.nodes?.includes(name)))
      return cluster.ports.perform(step).finally(() => void runHooks())
    }
    return {
      ...cluster,
      ports: withStartsAfterCommands({ ...cluster.ports, perform }),
      exitsAtStart: this.#exitsAtStart,
      lost: AbortSignal.any([this.#died.signal, cluster.lost ?? []].flat()),
      async ready(...times) {
        const ended = await firstExit(unhit, true)
        if (ended === undefined) return cluster.ready(...times)
        throw new EnvironmentError(
          'NODE_DIED',
          `${ended.message.split('\n')[0]}; a job needs \`x-ordeal: { once: true }\``,
          { facts: ended.facts },
        )
      },
    }
  }

  get #nodes(): readonly Created[] {
    return this.#created.filter(({ isOneShot }) => !isOneShot)
  }

  #watch(look: Parameters<typeof watchExits>[0], until: AbortSignal): void {
    void watchExits(look, AbortSignal.any([until, this.#stopping.signal])).then(
      async (error) => error && this.#died.abort(await this.explained(error)),
    )
  }

  async #start(): Promise<StartedProject> {
    const { docker, traits } = this.#engine
    const { labels, name } = this.#site
    const { file, onProgress, onWarning } = this.#options
    const helperImage = linksTag()
    const tags = [...new Set(builtImages(this.#config, name).values())]
    const { lease, subnet } = await this.#site.open(helperImage, tags)
    const copies = await makeCopies(docker, copiesOf(this.#config), { name, labels, image: helperImage })
    const isolated = isolateProject(this.#config, { name, subnet, labels, copies, sysctls: this.#options.sysctls })
    const { builds, warnings } = isolated
    for (const warning of [...overrideWarnings(this.#options.file), ...warnings]) onWarning(`warning: ${warning}`)
    if (this.#disks !== undefined && builds.length > 0 && !Object.values(this.#config.services).some(mayKeepData))
      onWarning(
        'warning: no service has a volume, so disk faults are refused after the build unless an image declares a VOLUME',
      )
    const config = await withAllowedImages(docker, isolated, { onMessage: onWarning, signal: this.signal })
    if (builds.length > 0 && !this.#site.hasImages)
      await this.#compose(config, `build the images of ${file}`, ['build', ...builds])
    this.#site.hasImages = true
    const place = {
      docker,
      prefix: name,
      image: helperImage,
      labels,
      stopped: this.#stopping.signal,
      disks: this.#disks,
    }
    const launchers = await Launchers.startIfNeeded(place, this.#options)
    await this.#create(config, launchers)
    this.#created = membersOf(this.#config).map((member) => ({
      ...member,
      server: docker.getContainer(containerOf(name, member.name)),
    }))
    const stopped = AbortSignal.any([this.#faulted.signal, this.#stopping.signal])
    this.#exitsAtStart = await collectRestarts(this.#created, { docker, traits, stopped })
    this.#watch(() => firstExit(this.#nodes), this.#attached.signal)
    await startServices(this.#config, this.#created, {
      start: (member, signal) => this.#startMember(config, member, signal),
      takesConnections: (member, port) =>
        this.#takesConnections(member, config.services[member.name]?.networks?.['default']?.ipv4_address ?? '', port),
      signal: this.signal,
      onProgress,
    })
    return {
      labels,
      lost: AbortSignal.any([lease.lost, launchers?.lines?.lost ?? []].flat()),
      lines: launchers?.lines?.port,
    }
  }

  async #create(config: ComposeConfig, launchers: Launchers | undefined): Promise<void> {
    const { file, onWarning } = this.#options
    const create = (from: ComposeConfig) =>
      this.#compose(from, `create the containers of ${file}`, ['up', '--no-start', '--no-build'])
    await create(config)
    if (this.#disks === undefined && launchers === undefined) return
    const [{ docker }, members] = [this.#engine, membersOf(this.#config)]
    const project = { docker, name: this.name, labels: this.#site.labels, members, onWarning }
    const commands = launchers && (await commandsOf(docker, this.name, members))
    const moved = this.#disks === undefined ? config : await moveOntoDisks(this.#disks, config, project)
    await create(launchers && commands ? withLaunchers(moved, commands, launchers) : moved)
  }

  /** The engine starts a container sooner than compose does. Compose is needed for hooks, secrets and configs, and explains a failure. */
  async #startMember(config: ComposeConfig, member: string, signal: AbortSignal): Promise<void> {
    const byCompose = () => this.#compose(config, `start ${member}`, ['start', member], signal)
    if (['pre_start', 'post_start', 'secrets', 'configs'].some((key) => config.services[member]?.[key]))
      return byCompose()
    this.#options.onProgress?.(`starting ${member}`)
    await this.#engine.docker.getContainer(containerOf(this.name, member)).start().catch(byCompose)
  }

  /** Tests the port from the service's network namespace, because the host may need a tunnel that is not open yet. */
  async #takesConnections({ server }: Created, address: string, port: number): Promise<boolean> {
    const { exitCode } = await runOnce(this.#engine.docker, {
      image: linksTag(),
      labels: this.#site.labels,
      command: ['bash', '-c', CONNECT, address, String(port)],
      rights: CONTAINER_KINDS.attachedHelper,
      place: { NetworkMode: `container:${server.id}` },
      deadlineMs: CONNECT_MS,
    })
    return exitCode === 0
  }

  /** Runs compose with the configuration on stdin, so that its secrets are never written to a file. */
  async #compose(config: ComposeConfig, what: string, args: readonly string[], signal = this.signal): Promise<void> {
    const { file, variables = {}, onProgress } = this.#options
    const place = ['--project-name', this.name, '--project-directory', dirname(resolve(file)), '--file', '-']
    onProgress?.(`waiting for compose to ${what}`)
    const invocation = {
      variables: withSecrets(variables),
      host: this.#engine.host,
      input: JSON.stringify(config),
      signal,
    }
    const { isOk, output } = await runCompose([...place, ...args], invocation).catch((error: unknown) => {
      this.#wasInterrupted = true
      throw error
    })
    if (isOk) return
    const lines = hideSecrets(output).trimEnd().split('\n').slice(-OUTPUT_LINES)
    throw new EnvironmentError('COMPOSE_FAILED', [`compose could not ${what}`, ...lines].join('\n  '), {
      hint: `The lines above are the last that compose printed. Try the file by itself: docker compose --file ${file} up --build`,
    })
  }

  async #remove(): Promise<void> {
    this.#stopping.abort()
    await this.#starting
    // A user who interrupts a start that hangs will look for its cause in the logs.
    if (this.#options.signal?.aborted && !this.#attached.signal.aborted)
      await this.saveLogs(this.#options.logs).catch(() => {})
    if (this.#wasInterrupted) await later(REQUESTS_END_MS)
    await this.#disks?.close()
    const mayKeep = this.#attached.signal.aborted && !this.#wasInterrupted && !this.#options.signal?.aborted
    const isKept = mayKeep && (await this.#keep().catch(() => false))
    if (!isKept) await this.#site.remove()
  }
}
