/**
 * A cluster's lease is a container whose only process reads its standard input, which the cluster's creator holds open.
 * If the creator dies, the engine closes that input and the container exits. So the engine shows whether the creator is
 * alive, even on another host or in a container.
 *
 * No node uses this container and no fault touches it. Its name derives from the run's name, so the engine allows only
 * one cluster per run name.
 */
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { quickRemoval } from '../engine/engine.ts'
import { statusOf, tolerating } from '../engine/engine-errors.ts'
import { CLUSTER_LABEL, type Labels, LEASE_LABEL, type Maker, processOf, RUN_LABEL } from '../labels.ts'
import { CONTAINER_KINDS, hostRights } from '../rights.ts'
import { type FoundCluster, findClusters } from './found-clusters.ts'
import { reap } from './reaper.ts'

/**
 * The delay before the lease reconnects. Its connection can break while this process is alive, for example when the
 * engine restarts.
 */
const RECONNECT_MS = 500
const KEEP_ALIVE_MS = 30_000
const ALREADY_RUNS = 304

export class Lease {
  readonly #container: Docker.Container
  readonly #run: string
  readonly #lost = new AbortController()
  #connection: Duplex | undefined
  #isReleased = false

  private constructor(container: Docker.Container, run: string) {
    this.#container = container
    this.#run = run
  }

  /**
   * Creates the lease container from an image that has `cat`. Rejects with the engine's 409 if a cluster with this run
   * name already exists.
   */
  static async create(docker: Docker, image: string, labels: Labels): Promise<Lease> {
    const container = await docker.createContainer({
      name: labels[LEASE_LABEL] ?? '',
      Image: image,
      Labels: { ...labels },
      Entrypoint: ['cat'],
      Cmd: [],
      User: '65534:65534',
      OpenStdin: true,
      StdinOnce: true,
      ...quickRemoval(docker),
      HostConfig: {
        ...hostRights(CONTAINER_KINDS.lease),
        NetworkMode: 'none',
        LogConfig: { Type: 'none', Config: {} },
      },
    })
    return new Lease(container, labels[RUN_LABEL] ?? '')
  }

  /** A signal that is aborted with EnvironmentError CLUSTER_REMOVED if another process removes the lease container. */
  get lost(): AbortSignal {
    return this.#lost.signal
  }

  /** Attaches to the lease container and starts it. The connection is then kept open, and is reopened if it breaks. */
  async take(): Promise<void> {
    const connection = (await this.#container.attach({
      stream: true,
      stdin: true,
      stdout: true, // Attaching stdout makes the connection close when the container exits.
      hijack: true,
    })) as Duplex
    this.#connection = connection
    connection.on('error', () => {}) // Ignore socket errors, since the close handler reconnects.
    connection.resume()
    if (connection instanceof Socket) {
      connection.setKeepAlive(true, KEEP_ALIVE_MS)
      connection.unref() // Let a finished program exit even while this connection is open.
    }
    try {
      await tolerating([ALREADY_RUNS], this.#container.start())
    } catch (error) {
      connection.destroy()
      throw error
    }
    if (this.#isReleased) connection.destroy()
    else if (connection.destroyed) this.#reconnectLater()
    else connection.once('close', () => this.#reconnectLater())
  }

  /** Closes the lease's connection for good, before the cluster is removed. */
  release(): void {
    this.#isReleased = true
    this.#connection?.destroy()
  }

  #reconnectLater(): void {
    if (!this.#isReleased) setTimeout(() => void this.#reconnect(), RECONNECT_MS).unref()
  }

  async #reconnect(): Promise<void> {
    if (this.#isReleased) return
    try {
      await this.take()
    } catch (error) {
      if (this.#isReleased) return
      if (statusOf(error) === 404) this.#lost.abort(removedByOthers(this.#run))
      else this.#reconnectLater()
    }
  }
}

/**
 * Creates a cluster's lease container, before any of its other containers. If another cluster has the same run name, it
 * removes what dead processes on this machine left in the engine and tries again. Throws EnvironmentError
 * RUN_NAME_TAKEN if the name is still in use.
 */
export async function createLease(docker: Docker, image: string, labels: Labels): Promise<Lease> {
  const run = labels[RUN_LABEL] ?? ''
  const others = async (): Promise<readonly FoundCluster[]> => {
    const clusters = await findClusters(docker, `${RUN_LABEL}=${run}`)
    return clusters.filter(({ id }) => id !== labels[CLUSTER_LABEL])
  }
  const create = async (): Promise<Lease | undefined> => {
    try {
      return await Lease.create(docker, image, labels)
    } catch (error) {
      if (statusOf(error) === 409) return undefined
      throw error
    }
  }
  // Also look for other clusters with this run name, because old ordeal versions made clusters without a lease
  // container.
  let [lease, found] = await Promise.all([create(), others()])
  if (lease === undefined || found.length > 0) {
    await reap(docker)
    lease ??= await create()
    found = await others()
  }
  if (lease === undefined || found.length > 0) throw nameTaken(run, found[0]?.maker)
  return lease
}

function nameTaken(run: string, maker: Maker | undefined): EnvironmentError {
  const whose = maker === undefined ? '' : `, started by ${processOf(maker)}`
  return new EnvironmentError('RUN_NAME_TAKEN', `the engine already has a cluster of the run '${run}'${whose}`, {
    hint: `Give this run another name. To remove the other cluster, even if it is in use: ordeal clean ${run}`,
    facts: { run },
  })
}

function removedByOthers(run: string): EnvironmentError {
  return new EnvironmentError('CLUSTER_REMOVED', `somebody else removed the containers of the run '${run}'`, {
    hint: 'Run it again. On a shared engine, `ordeal clean RUN`, `ordeal clean --all` and `docker rm` also remove what is in use.',
    facts: { run },
  })
}
