/**
 * A node consists of two containers that share a network namespace.
 *
 *     ordeal-RUN-n1-net   The helper owns the namespace, with the address, host names and packet rules.
 *     ordeal-RUN-n1       The server joins it (network mode container:HELPER) and has the data volumes.
 *
 * A killed server therefore loses only its process and keeps its address and rules, as with Jepsen's SIGKILL on a
 * machine that stays up. The server needs no privileges, and its image needs no shell. With disk faults a third
 * container holds the node's data (disk/node-disk.ts), and with clock faults another skews its clocks (wall-clock/node-clock.ts).
 */
import type Docker from 'dockerode'
import type { ContainerSpec, NodeAddress } from '../../contracts/container-system.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import type { LimitsInForce } from '../../core/node-limits.ts'
import { cpuLimitOf } from './cpu-limit.ts'
import type { ClusterDisks } from './disk/cluster-disks.ts'
import type { DataVolume } from './disk/node-disk.ts'
import { remedyFor } from './engine/engine-errors.ts'
import { execIn } from './exec.ts'
import type { Labels } from './labels.ts'
import type { Launchers } from './lines/launchers.ts'
import { NodeContainer, type Sysctls } from './node-container.ts'
import { CONTAINER_KINDS } from './rights.ts'

export type DockerNode = NodeAddress & {
  /** The server's container. `replaceServer` changes this field, so it must not be cached. */
  server: Docker.Container
  readonly helper: Docker.Container
}

/** The settings that all nodes of a run share. */
export type NodeSetting = {
  readonly docker: Docker
  /** The prefix of the names of all containers, networks and volumes of the run. */
  readonly prefix: string
  readonly labels: Labels
  readonly network: string
  /** If set, the nodes have a route only to their own network. */
  readonly isIsolated?: boolean
  readonly sysctls?: Sysctls | undefined
  readonly nodes: readonly NodeAddress[]
  /** The resource limits of each server. */
  readonly limits: LimitsInForce
  readonly images: { readonly server: string; readonly helper: string }
  /** These words follow the server's command line. */
  readonly args?: readonly string[]
  /** The fault-injecting file systems that hold the nodes' data, if the run uses them. */
  readonly disks?: ClusterDisks | undefined
  /** Renews a node's clock helper. If this function is given, each server waits for that helper before it starts. */
  readonly followClock?: ((node: string) => Promise<void>) | undefined
  /** If given, each server runs under the launcher, which sees its sync(), and can hold its threads at log lines. */
  readonly launchers?: Launchers | undefined
  /** Returns a node's helper, and calls `start` unless an earlier cluster has left one. */
  readonly helperOf: (node: string, start: () => Promise<Docker.Container>) => Promise<Docker.Container>
}

/** The helper's image keeps the program that delays a server's start here. The engine copies it into an empty volume at this path. */
const GATE_FOLDER = '/.ordeal-gate'

/**
 * Starts a node's helper and server. Throws EnvironmentError NODE_NOT_STARTED on failure, without removing what it has
 * already created.
 */
export async function startNode(setting: NodeSetting, node: NodeAddress, spec: ContainerSpec): Promise<DockerNode> {
  try {
    // Create the volumes, the helper and the server one after another. In parallel, one could still be under way when
    // another fails, and the cleanup would miss it.
    const volumes = await createVolumes(setting, node, spec)
    const { docker, prefix, labels, disks, images } = setting
    const name = `${prefix}-${node.name}`
    await disks?.add({ docker, node: node.name, name: `${name}-disk`, labels, volumes }, images.server, { name })
    const helper = await setting.helperOf(node.name, () => startHelper(setting, node))
    const server = await startServer(setting, node, spec, helper.id, volumes)
    return { ...node, server: docker.getContainer(server), helper }
  } catch (cause) {
    throw new EnvironmentError(
      'NODE_NOT_STARTED',
      `the engine could not start node ${node.name}: ${messageOf(cause)}`,
      {
        hint: remedyFor(cause) ?? `check its image (${setting.images.server}) and command: ${spec.command.join(' ')}`,
        facts: { node: node.name, image: setting.images.server, command: spec.command },
        cause,
      },
    )
  }
}

/**
 * Removes the node's stopped server and starts a new one. The helper stays, so the address and network faults are
 * preserved.
 */
export async function replaceServer(
  setting: NodeSetting,
  node: DockerNode,
  spec: ContainerSpec,
  keepsData: boolean,
): Promise<void> {
  const { docker } = setting
  try {
    const cpuLimit = cpuLimitOf((await node.server.inspect()).HostConfig)
    await setting.followClock?.(node.name) // Podman removes no container while another shares its processes.
    await node.server.remove({ v: true })
    const volumes = volumesOf(setting, node, spec)
    if (!keepsData) await wipe(setting, node, spec)
    node.server = docker.getContainer(await startServer(setting, node, spec, node.helper.id, volumes))
    if (cpuLimit !== undefined) await node.server.update(cpuLimit)
    await setting.followClock?.(node.name)
  } catch (cause) {
    const message = `the engine could not replace the server of ${node.name}: ${messageOf(cause)}`
    const hint = remedyFor(cause) ?? "Check the new server's image and command."
    throw new EnvironmentError('NODE_NOT_STARTED', message, { hint, facts: { node: node.name }, cause })
  }
}

/** An internal network would isolate the node too, but the user's own containers on it could then publish no port. */
async function removeDefaultRoute(helper: Docker.Container): Promise<void> {
  const { exitCode, stderr } = await execIn(helper, ['ip', 'route', 'flush', 'exact', '0.0.0.0/0'])
  if (exitCode !== 0) throw new Error(`its default route could not be removed: ${stderr.trim()}`)
}

export function helperName(prefix: string, node: string): string {
  return `${prefix}-${node}-net`
}

async function startHelper(setting: NodeSetting, node: NodeAddress): Promise<Docker.Container> {
  const { docker, images, prefix, labels } = setting
  const gate = gateMounts(setting, node)
  for (const { Source } of gate) await docker.createVolume({ Name: Source, Labels: { ...labels } })
  const container = await new NodeContainer(docker, images.helper, helperName(prefix, node.name), labels)
    .withFixedAddress(setting.network, node.address)
    .withHostname(node.name)
    .withExtraHosts(setting.nodes.map(({ name, address }) => ({ host: name, ipAddress: address })))
    .withRights(CONTAINER_KINDS.helper)
    .withSysctls(setting.sysctls)
    .withMounts(gate)
    .withoutLog()
    .start()
  const helper = docker.getContainer(container.getId())
  if (setting.isIsolated) await removeDefaultRoute(helper)
  return helper
}

function gateMounts({ prefix, followClock }: NodeSetting, { name }: NodeAddress): Docker.MountConfig {
  return followClock ? [{ Type: 'volume', Source: `${prefix}-${name}-gate`, Target: GATE_FOLDER, ReadOnly: true }] : []
}

/** The launcher comes first, because the clock helper expects the server at the exec that follows the gate. */
async function commandOf(
  setting: NodeSetting,
  { name }: NodeAddress,
  { command }: ContainerSpec,
): Promise<readonly string[]> {
  const { docker, images, followClock, launchers, args = [] } = setting
  if (followClock === undefined && launchers === undefined && command.length + args.length === 0) return command
  const gate = followClock ? [`${GATE_FOLDER}/ordeal-gate`] : []
  const gated = [...gate, ...(await withProgram(docker.getImage(images.server), command)), ...args]
  return launchers?.commandOf(name, gated) ?? gated
}

/** A command that is empty, or begins with a flag, leaves the program to the image. */
async function withProgram(image: Docker.Image, command: readonly string[]): Promise<readonly string[]> {
  if (command[0]?.startsWith('-') === false) return command
  const { Entrypoint, Cmd } = (await image.inspect()).Config
  return [Entrypoint ?? [], command.length === 0 ? (Cmd ?? []) : command].flat()
}

async function wipe(setting: NodeSetting, node: NodeAddress, spec: ContainerSpec): Promise<void> {
  const disk = setting.disks?.of(node.name)
  if (disk !== undefined) return disk.reset()
  for (const { name } of volumesOf(setting, node, spec)) await setting.docker.getVolume(name).remove()
  await createVolumes(setting, node, spec)
}

function volumesOf({ prefix }: NodeSetting, node: NodeAddress, spec: ContainerSpec): readonly DataVolume[] {
  return spec.dataPaths.map((path, i) => ({ name: `${prefix}-${node.name}-data${i}`, path }))
}

async function createVolumes(
  setting: NodeSetting,
  node: NodeAddress,
  spec: ContainerSpec,
): Promise<readonly DataVolume[]> {
  const volumes = volumesOf(setting, node, spec)
  for (const { name } of volumes) await setting.docker.createVolume({ Name: name, Labels: { ...setting.labels } })
  return volumes
}

async function startServer(
  setting: NodeSetting,
  node: NodeAddress,
  spec: ContainerSpec,
  helper: string,
  volumes: readonly DataVolume[],
): Promise<string> {
  const { docker, images, prefix, labels } = setting
  const container = new NodeContainer(docker, images.server, `${prefix}-${node.name}`, labels)
    .withNetworkMode(`container:${helper}`)
    .withCommandLine(await commandOf(setting, node, spec))
    // Podman and some images set a proxy, through which traffic between nodes would bypass every partition.
    .withEnvironment({ NO_PROXY: '*', no_proxy: '*', ...spec.environment })
    .withRights(spec.rights)
    .withLevel(setting.launchers?.lines?.level)
    .withLimits({ ...(spec.memoryLimit !== undefined && { memoryBytes: spec.memoryLimit }), ...setting.limits })
  if (spec.user !== undefined) container.withUser(spec.user)
  const plain = volumes.map(({ name, path }) => ({ Type: 'volume' as const, Source: name, Target: path }))
  const data = setting.disks?.of(node.name)?.mounts ?? plain
  container.withMounts([data, gateMounts(setting, node), setting.launchers?.mount ?? []].flat())
  return (await container.start()).getId()
}
