/**
 * Creates and removes everything that ordeal adds to a user's running containers: a helper for each container
 * (attached-node.ts), the fault ports, the tracking of restarts (following.ts), and the restoration of the containers
 * at the end (restore.ts) or after ordeal is killed (watchdog.ts).
 */
import type Docker from 'dockerode'
import { type AsyncPorts, noSuchPort, type PortName, portsWhere } from '../../../contracts/ports.ts'
import { EnvironmentError } from '../../../core/errors.ts'
import { undoLater } from '../../host/cleanup.ts'
import { type ClusterPorts, clusterPorts } from '../cluster-ports.ts'
import type { ClusterDisks } from '../disk/cluster-disks.ts'
import { DiskPort } from '../disk/disk-port.ts'
import type { Engine } from '../engine/engine.ts'
import { allDone } from '../in-turn.ts'
import { clusterLabels, type Labels } from '../labels.ts'
import type { LinesPort } from '../lines/lines-port.ts'
import { nodeNamed } from '../node-named.ts'
import { allAddresses } from '../ports/nft-rules.ts'
import { type ProcessPort, processPort } from '../ports/process-port.ts'
import { createLease, type Lease } from '../reaping/lease.ts'
import { removeCluster } from '../reaping/reaper.ts'
import { openWay, type Way } from '../routes.ts'
import { isClock, WallClockPort } from '../wall-clock/wall-clock-port.ts'
import { AttachedNode, createHelper, type HelperSetting } from './attached-node.ts'
import type { AttachedContainer, Examined } from './examination.ts'
import { Following } from './following.ts'
import { type Attachment, restore } from './restore.ts'
import { Watchdog } from './watchdog.ts'

/** Given if ordeal started the containers itself. That run has already reserved them, and removes their sidecars along with them. */
export type Owner = {
  readonly labels: Labels
  readonly lost: AbortSignal
  /** The node name of each container, in order. */
  readonly nodes: readonly string[]
  readonly disks?: ClusterDisks | undefined
  readonly lines?: LinesPort | undefined
}

export type PartsOptions = {
  readonly run: string
  readonly owner?: Owner
  readonly onProgress?: (text: string) => void
  readonly signal?: AbortSignal
}

export type Started = {
  readonly nodes: readonly AttachedNode[]
  readonly ports: AsyncPorts
  readonly disk: DiskPort | undefined
  readonly processes: ProcessPort
  readonly traffic: ClusterPorts['traffic']
  readonly lost: AbortSignal
  readonly way: Way
  readonly clocks: WallClockPort | undefined
}

type Helpers = ReadonlyMap<AttachedContainer, Docker.Container>

/** Owns everything that was created for an attached cluster, and removes it again. */
export class AttachedParts {
  readonly stop: () => Promise<void>
  /** The start of the run, in seconds since 1970. Server output from before this time does not belong to the run. */
  readonly beganAtSeconds = Math.floor(Date.now() / 1_000)
  readonly #engine: Engine
  readonly #examined: Examined
  readonly #image: string
  readonly #options: PartsOptions
  readonly #made = Promise.withResolvers<void>()
  readonly #stopping = new AbortController()
  #watchdog: Watchdog | undefined
  #labels: Labels | undefined
  /**
   * The data needed to restore the user's containers. It is set only once this run has reserved them, because until
   * then another run may be using them and they must not be touched.
   */
  #attachment: Attachment | undefined
  #lease: Lease | undefined
  #way: Way | undefined
  #following: Following | undefined
  #ports: ClusterPorts | undefined
  #clocks: WallClockPort | undefined

  constructor(engine: Engine, examined: Examined, image: string, options: PartsOptions) {
    this.#engine = engine
    this.#examined = examined
    this.#image = image
    this.#options = options
    this.stop = undoLater(() => this.#undo(), options.owner === undefined ? this.left : '')
  }

  /** Describes what is left behind if the containers cannot be restored, and how the user can end it. */
  get left(): string {
    const names = this.#examined.containers.map(({ name }) => name)
    return `faults in ${names.join(', ')}; end them with: docker restart ${names.join(' ')}`
  }

  /** This signal aborts when cleanup begins, before the faults in the user's containers are undone. */
  get stopped(): AbortSignal {
    return this.#stopping.signal
  }

  start(clientPort: number, wanted: readonly PortName[]): Promise<Started> {
    return this.#start(clientPort, wanted).finally(this.#made.resolve)
  }

  async #start(clientPort: number, wanted: readonly PortName[]): Promise<Started> {
    const { docker } = this.#engine
    const { labels, lost, helpers } = await this.#reserve(wanted)
    const nodes = await this.#attachAll(labels, helpers)
    const way = await this.#openWay(labels, nodes)
    await way.confirm(clientPort)
    if (wanted.some(isClock)) this.#clocks = await WallClockPort.attach(nodes, { image: this.#image, labels })
    const following = new Following(nodes)
    this.#following = following
    const clients = { source: way.source, port: clientPort }
    const { owner } = this.#options
    const disk = owner?.disks && new DiskPort(owner.nodes, owner.disks)
    const hasTrap = (node: string) => disk?.hasTrap(node) === true
    const processes = processPort(nodes, () => following.now(), owner?.disks, hasTrap)
    const ports = await clusterPorts(nodes, clients, processes, undefined, this.#clocks, disk, owner?.lines)
    this.#ports = ports
    await following.begin(docker, ports.renew)
    return {
      nodes,
      ports: only(ports, owner ? ports.names.filter((name) => wanted.includes(name)) : namesOf(wanted, this.#examined)),
      disk,
      processes,
      traffic: ports.traffic,
      lost: AbortSignal.any([lost, following.lost, way.lost, owner?.disks?.lost ?? []].flat()),
      way,
      clocks: this.#clocks,
    }
  }

  /** Reserves the containers for this run, and makes sure that they are restored even if ordeal is killed. */
  async #reserve(wanted: readonly PortName[]): Promise<Pick<Owner, 'labels' | 'lost'> & { readonly helpers: Helpers }> {
    const { owner, run } = this.#options
    if (owner !== undefined) return { ...owner, helpers: await this.#createHelpers(owner.labels) }
    const watchdog = Watchdog.start()
    this.#watchdog = watchdog
    const labels = clusterLabels(run, watchdog.identity)
    this.#labels = labels
    const lease = await createLease(this.#engine.docker, this.#image, labels)
    this.#lease = lease
    const helpers = await this.#createHelpers(labels)
    const attachment = this.#attachmentOf(labels, helpers, wanted)
    await Promise.all([watchdog.watch(attachment), lease.take()])
    this.#attachment = attachment
    return { labels, lost: lease.lost, helpers }
  }

  async #openWay(labels: Labels, nodes: readonly AttachedNode[]): Promise<Way> {
    const { networkId: network, gateway } = this.#examined
    const addresses = () => nodes.flatMap(allAddresses)
    const { onProgress } = this.#options
    this.#way = await openWay(this.#engine, { image: this.#image, labels, network, gateway, addresses, onProgress })
    return this.#way
  }

  /**
   * Creates one helper for each container. All runs create them one at a time in the same order, so that if two runs
   * start together, one of them gets all the containers.
   */
  async #createHelpers(labels: Labels): Promise<Helpers> {
    const helpers = new Map<AttachedContainer, Docker.Container>()
    for (const container of this.#examined.containers.toSorted((a, b) => (a.id < b.id ? -1 : 1)))
      helpers.set(container, await createHelper(this.#setting(labels), container))
    return helpers
  }

  #attachmentOf(labels: Labels, helpers: Helpers, wanted: readonly PortName[]): Attachment {
    const containers = [...helpers].map(([{ id, name, ownCpu }, helper]) => ({
      id,
      name,
      helper: helper.id,
      ...(ownCpu && { ownCpu }),
    }))
    const [hasClocks, hasPauses] = [wanted.some(isClock), wanted.includes('process')]
    return { containers, labels, helperImage: this.#image, hasClocks, hasPauses }
  }

  /**
   * Starts the helpers of all containers. If one fails, it waits for the others before it throws, because a helper that
   * is still starting would escape the clean-up.
   */
  async #attachAll(labels: Labels, helpers: Helpers): Promise<readonly AttachedNode[]> {
    const { containers } = this.#examined
    const names = containers.map(({ name, node = name }) => node)
    this.#options.onProgress?.(`attaching to ${names.join(', ')}`)
    const nodes = await allDone(
      [...helpers].map(([container, helper]) => AttachedNode.attach(this.#setting(labels), container, helper)),
    ).finally(() => this.#options.signal?.throwIfAborted())
    return names.map((name) => nodeNamed(nodes, name))
  }

  #setting(labels: Labels): HelperSetting {
    return { docker: this.#engine.docker, image: this.#image, labels, networkId: this.#examined.networkId }
  }

  async #restore(): Promise<readonly string[]> {
    const { docker } = this.#engine
    if (this.#attachment !== undefined) return restore(docker, this.#attachment)
    return this.#labels === undefined ? [] : (await removeCluster(docker, this.#labels)).failures
  }

  async #undo(): Promise<void> {
    this.#stopping.abort()
    await this.#made.promise
    await this.#following?.stop()
    await this.#ports?.close() // A step that is under way could otherwise put a rule back after the restoration.
    this.#lease?.release()
    await this.#clocks?.stop()
    await this.#way?.close()
    const failures = await this.#restore()
    if (failures.length > 0) throw new EnvironmentError('NOT_RESTORED', failures.join('; '))
    await this.#watchdog?.end()
  }
}

/**
 * Returns those of the `wanted` fault mechanisms that work on the user's running containers. Slowing or degrading links
 * assumes one address per peer and the interface eth0, so it needs containers that are on a single network.
 */
function namesOf(wanted: readonly PortName[], { isOnlyNetwork }: Examined): readonly PortName[] {
  const possible = portsWhere(
    ({ attached, containers }) => attached === true && (isOnlyNetwork || containers !== 'direct'),
  )
  return possible.filter((name) => wanted.includes(name))
}

/**
 * Makes every fault mechanism (port) that is not in `names` throw. The containers were examined only for the requested
 * ones, so another, such as a kill, might not be safe. Any fault may make a server exit, so it is always possible to
 * see whether a server runs, and to start it again.
 */
function only(ports: AsyncPorts, names: readonly PortName[]): AsyncPorts {
  return {
    ...ports,
    names,
    async perform(step) {
      if (!names.includes(step.port) && !(step.port === 'process' && step.do === 'start')) throw noSuchPort(step.port)
      return ports.perform(step)
    },
    async measure(check) {
      if (!names.includes(check.port) && check.port !== 'process') throw noSuchPort(check.port)
      return ports.measure(check)
    },
  }
}
