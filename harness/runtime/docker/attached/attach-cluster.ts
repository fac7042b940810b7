/**
 * Makes a cluster of containers that the user started, so that a run can use it like one of its own. Their images and
 * settings stay as they are; in the end each container is as it was before.
 * The parts: examination.ts (what is refused), attached-parts.ts (what is made for it, and its end).
 */
import { join } from 'node:path'
import type Docker from 'dockerode'
import type { AsyncCluster } from '../../../contracts/cluster.ts'
import type { ContainerSystem, NodeAddress } from '../../../contracts/container-system.ts'
import type { Settings } from '../../../contracts/options.ts'
import type { PortName } from '../../../contracts/ports.ts'
import { messageOf } from '../../../core/errors.ts'
import { refuseUnknown } from '../../../core/nearest.ts'
import type { Roles } from '../../../core/roles.ts'
import { withOwnKeys } from '../../own-keys.ts'
import { awaitReady } from '../../readiness.ts'
import { saveContainerLog } from '../container-logs.ts'
import { connectEngine, type Engine } from '../engine/engine.ts'
import { imageTag } from '../images/image-tag.ts'
import { requireImage } from '../images/images.ts'
import { LINKS_IMAGE } from '../images/links-image.ts'
import { nodeNamed } from '../node-named.ts'
import { CONTAINER_PORTS } from '../port-names.ts'
import { requireRunName } from '../run-name.ts'
import { serverQuestions } from '../server-questions.ts'
import { type AskedSystem, systemQuestions } from '../system-questions.ts'
import type { AttachedNode } from './attached-node.ts'
import { AttachedParts, type Started } from './attached-parts.ts'
import { examineContainers } from './examine-containers.ts'

/** Of a system, what is needed to speak with a cluster that runs, and what may be asked of it. */
export type AttachedSystem = Pick<ContainerSystem, 'name' | 'clientPort' | 'ready' | 'open'> & AskedSystem

export type AttachOptions = {
  /** Of letters, digits, dashes and dots. An engine holds one cluster of a name. */
  readonly run: string
  /** Names or ids. The names become those of the nodes. */
  readonly containers: readonly string[]
  /** Of each container, in order; absent: clients call all of them. */
  readonly roles?: Roles
  readonly settings: Settings
  /** Ports that faults will need; the cluster has no others. Absent: all but `wall-clock`. */
  readonly ports?: readonly PortName[]
  readonly onProgress?: (text: string) => void
  /** Ends the start; the containers are as before then. */
  readonly signal?: AbortSignal
  /** For all nodes to be ready; default 60 s. */
  readonly readyDeadlineMs?: number
}

const OPTIONS: { readonly [name in keyof AttachOptions]-?: 1 } = {
  run: 1,
  containers: 1,
  roles: 1,
  settings: 1,
  ports: 1,
  onProgress: 1,
  signal: 1,
  readyDeadlineMs: 1,
}

const READY_DEADLINE_MS = 60_000

/**
 * Resolves when every node answers. Throws UsageError RUN_NAME, NO_CONTAINER or CANNOT_ATTACH before anything is changed; EnvironmentError
 * NO_ENGINE, IMAGE_MISSING, RUN_NAME_TAKEN, ALREADY_ATTACHED, NO_KEEPER, NODES_UNREACHABLE, NODE_DIED, WALL_CLOCK_REFUSED or
 * NOT_READY, with the containers as before.
 */
export async function attachCluster(asked: AttachedSystem, options: AttachOptions): Promise<AsyncCluster> {
  refuseUnknown('attachCluster()', options, OPTIONS)
  requireRunName(options.run)
  const engine = await connectEngine()
  const image = imageTag(LINKS_IMAGE)
  await requireImage(engine.docker, image)
  const wanted = options.ports ?? CONTAINER_PORTS
  const examined = await examineContainers(engine.docker, options.containers, wanted.includes('process'))
  const containers = examined.containers.map((container, i) =>
    options.roles?.[i]?.clients === false ? { ...container, clients: false as const } : container,
  )
  const parts = new AttachedParts(engine, { ...examined, containers }, image, options)
  const system = amongOthers(asked)
  try {
    const started = await parts.start(system.clientPort, wanted)
    options.onProgress?.(`waiting for ${started.nodes.map(({ name }) => name).join(', ')} to answer`)
    await awaitReady(started.nodes, serverQuestions(system, started.nodes, 'must live'), {
      deadlineMs: options.readyDeadlineMs ?? READY_DEADLINE_MS,
      signal: options.signal,
      onProgress: options.onProgress,
    })
    return await clusterOf(system, options, engine, started, parts)
  } catch (error) {
    await parts.stop().catch(() => {}) // the reason it did not start is the one to report
    throw error
  }
}

/** A system knows only the nodes that its clients call. Of the others all that can be asked is whether they run. */
function amongOthers(system: AttachedSystem): AttachedSystem {
  return {
    ...system,
    ready: async (node, deadlineMs) => {
      if (node.clients !== false) await system.ready(node, deadlineMs)
    },
  }
}

async function clusterOf(
  system: AttachedSystem,
  { run, settings, onProgress }: AttachOptions,
  { facts }: Engine,
  { nodes, ports, lost }: Started,
  parts: AttachedParts,
): Promise<AsyncCluster> {
  return {
    nodes: nodes.map(({ name }) => name),
    ports,
    lost,
    versions: { ...(await imagesOf(nodes.map(({ server }) => server))), ...facts },
    open: (name) => withOwnKeys(system.open(addressOf(nodeNamed(nodes, name)), settings), run),
    ...withoutRestarts(
      systemQuestions(system, () => nodes.filter(({ clients }) => clients !== false).map(addressOf), settings),
      ports.names,
    ),
    ready: (deadlineMs) => awaitReady(nodes, serverQuestions(system, nodes, 'may be dead'), { deadlineMs }),
    saveLogs: async (directory) => {
      await Promise.all(
        nodes.map(({ name, server }) =>
          saveContainerLog(server, join(directory, name, 'server.log'), parts.beganAtSeconds),
        ),
      )
    },
    stop: () =>
      parts.stop().catch((error: unknown) => {
        const say = onProgress ?? ((text: string) => process.emitWarning(text))
        say(`not restored: ${parts.left}\n  why: ${messageOf(error)}`)
      }),
  }
}

/** As it is now: a start may change it. */
function addressOf({ name, address }: AttachedNode): NodeAddress {
  return { name, address }
}

/** A recovery restarts nodes that hang, which needs the port for it. */
function withoutRestarts(
  { recovery, ...questions }: ReturnType<typeof systemQuestions>,
  names: readonly PortName[],
): ReturnType<typeof systemQuestions> {
  return recovery !== undefined && names.includes('process') ? { ...questions, recovery } : questions
}

/** Of all containers, since a cluster may be in the middle of an upgrade. */
async function imagesOf(servers: readonly Docker.Container[]): Promise<{ readonly image: string }> {
  const images = await Promise.all(
    servers.map(async (server) => {
      const { Config, Image } = await server.inspect()
      return `${Config.Image} ${Image}`
    }),
  )
  return { image: [...new Set(images)].join(', ') }
}
