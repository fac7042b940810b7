/**
 * Decides from the engine's inspection data whether faults can be injected into the user's containers. Unsuitable
 * containers are refused here, before anything is changed.
 */
import type Docker from 'dockerode'
import { UsageError } from '../../../core/errors.ts'
import { type CpuLimit, cpuLimitOf } from '../cpu-limit.ts'
import { RUN_LABEL } from '../labels.ts'

/** The relevant part of the output of `docker inspect`. */
export type Inspected = Pick<Docker.ContainerInspectInfo, 'Id' | 'Name' | 'HostConfig'> & {
  readonly State: Pick<Docker.ContainerInspectInfo['State'], 'Status' | 'Running' | 'Paused' | 'StartedAt'>
  readonly Config: Pick<Docker.ContainerInspectInfo['Config'], 'Labels'>
  readonly NetworkSettings: { readonly Networks: { readonly [name: string]: Endpoint } }
}
type Endpoint = Pick<
  Docker.ContainerInspectInfo['NetworkSettings']['Networks'][string],
  'NetworkID' | 'IPAddress' | 'Gateway' | 'GlobalIPv6Address'
>

export type NodeAddresses = {
  /** The container's address on the network over which peers and clients reach it. */
  readonly address: string
  /** The container's addresses on all other networks, which peers may use too. */
  readonly otherAddresses: readonly string[]
}

export type AttachedContainer = NodeAddresses & {
  readonly id: string
  readonly name: string
  /** The node's name, if it is not that of the container. */
  readonly node?: string
  /** If false, no client calls this container. */
  readonly clients?: false
  /** The container's start time by the engine's clock. A later start time means that it has a new network namespace. */
  readonly startedAt: string
  readonly ownCpu?: CpuLimit
}

export type Examined = {
  readonly containers: readonly AttachedContainer[]
  /** The id of a network that all the containers are on. */
  readonly networkId: string
  /**
   * The gateway address, from which clients on the host connect. It is empty if the container's inspection data lacks
   * it.
   */
  readonly gateway: string
  /** True if none of the containers is on any other network. */
  readonly isOnlyNetwork: boolean
}

export type Demands = {
  /** True if faults may kill and restart the containers. */
  readonly kills: boolean
  /** For each container id, the names of other containers that share its network namespace. */
  readonly joined: ReadonlyMap<string, readonly string[]>
  /** The name of the run that started the containers. It is undefined if the user started them. */
  readonly ownRun?: string | undefined
}

type Objection = { readonly why: string; readonly advice: string }

/**
 * Checks that the containers can be attached to. Throws UsageError CANNOT_ATTACH with every obstacle and advice on
 * each.
 */
export function examine(inspected: readonly Inspected[], demands: Demands): Examined {
  refuse([...repeated(inspected), ...inspected.flatMap((each) => objectionsTo(each, inspected, demands))])
  const [first, ...others] = inspected
  if (first === undefined) throw refusal([NONE])
  const common = Object.entries(first.NetworkSettings.Networks).filter(([, { NetworkID }]) =>
    others.every((other) => endpointOn(other, NetworkID) !== undefined),
  )
  refuse(objectionsToNetworks(inspected, common))
  const [, { NetworkID: networkId, Gateway: gateway }] = common[0] as [string, Endpoint]
  return {
    containers: inspected.map((each) => attachedContainer(each, networkId)),
    networkId,
    gateway,
    isOnlyNetwork: inspected.every(({ NetworkSettings }) => Object.keys(NetworkSettings.Networks).length === 1),
  }
}

/** Returns the container's name without the engine's leading slash. */
export function nameOf({ Name }: Pick<Inspected, 'Name'>): string {
  return Name.replace(/^\//, '')
}

export function addressesOf({ NetworkSettings }: Pick<Inspected, 'NetworkSettings'>, networkId: string): NodeAddresses {
  const endpoints = Object.values(NetworkSettings.Networks)
  const others = endpoints.filter(({ NetworkID, IPAddress }) => NetworkID !== networkId && IPAddress !== '')
  return {
    address: endpoints.find(({ NetworkID }) => NetworkID === networkId)?.IPAddress ?? '',
    otherAddresses: others.map(({ IPAddress }) => IPAddress),
  }
}

function attachedContainer(inspected: Inspected, networkId: string): AttachedContainer {
  const ownCpu = cpuLimitOf(inspected.HostConfig)
  return {
    id: inspected.Id,
    name: nameOf(inspected),
    ...addressesOf(inspected, networkId),
    startedAt: inspected.State.StartedAt,
    ...(ownCpu && { ownCpu }),
  }
}

/** Finds the container's endpoint by the network's id, since the network's name may be an alias. */
function endpointOn({ NetworkSettings }: Inspected, network: string): Endpoint | undefined {
  return Object.values(NetworkSettings.Networks).find(({ NetworkID }) => NetworkID === network)
}

const NONE: Objection = { why: 'no container was named', advice: 'Name the containers of the cluster.' }

function repeated(inspected: readonly Inspected[]): readonly Objection[] {
  return inspected
    .filter(({ Id }, at) => inspected.findIndex((each) => each.Id === Id) < at)
    .map((each) => ({ why: `${nameOf(each)} was named twice`, advice: 'Name each container once.' }))
}

function objectionsTo(inspected: Inspected, all: readonly Inspected[], demands: Demands): readonly Objection[] {
  const { Id, State, HostConfig, Config } = inspected
  const name = nameOf(inspected)
  if (Config.Labels?.[RUN_LABEL] !== demands.ownRun)
    return [{ why: `${name} was made by ordeal`, advice: 'Name containers that you started yourself.' }]
  if (State.Paused) return [{ why: `${name} is paused`, advice: `docker unpause ${name}` }]
  if (!State.Running || State.Status === 'restarting')
    return [{ why: `${name} does not run (it is ${State.Status})`, advice: `docker start ${name}` }]
  return [
    ...objectionsToMode(name, HostConfig.NetworkMode ?? '', all),
    ...(demands.kills ? objectionsToKills(name, HostConfig, demands.joined.get(Id) ?? []) : []),
  ]
}

function objectionsToMode(name: string, mode: string, all: readonly Inspected[]): readonly Objection[] {
  const advice = `Give ${name} a network of its own: no network_mode in a compose file, no --network ${mode.split(':')[0]}.`
  if (mode === 'host')
    return [{ why: `${name} uses the network of the host, so cuts would hit this whole machine`, advice }]
  if (mode === 'none') return [{ why: `${name} has no network`, advice }]
  if (!mode.startsWith('container:')) return []
  const owner = all.find((each) => [each.Id, nameOf(each)].includes(mode.slice('container:'.length)))
  const whose = owner === undefined ? 'another container' : nameOf(owner)
  return [{ why: `${name} shares the network of ${whose}, so no link could be cut between them`, advice }]
}

/**
 * Lists the reasons why a container cannot be killed safely. A restart policy is not one, because the engine never
 * restarts a container that it was asked to kill.
 */
function objectionsToKills(
  name: string,
  { AutoRemove }: Inspected['HostConfig'],
  joined: readonly string[],
): readonly Objection[] {
  const orElse = 'or choose faults that kill nothing'
  return [
    ...(AutoRemove === true
      ? [{ why: `the engine would remove ${name} when it is killed`, advice: `Start it without --rm, ${orElse}.` }]
      : []),
    ...joined.map((other) => ({
      why: `${other} shares the network of ${name}, and would lose it when ${name} is killed`,
      advice: `Stop ${other}, ${orElse}.`,
    })),
  ]
}

function objectionsToNetworks(
  inspected: readonly Inspected[],
  common: readonly (readonly [name: string, endpoint: Endpoint])[],
): readonly Objection[] {
  if (common.length === 0) {
    const each = inspected.map(
      (one) => `${nameOf(one)} is on ${Object.keys(one.NetworkSettings.Networks).join(' and ') || 'none'}`,
    )
    return [
      {
        why: `the containers are not on one common network: ${each.join(', ')}`,
        advice: 'docker network connect NETWORK CONTAINER',
      },
    ]
  }
  return common
    .filter(([, { NetworkID }]) => inspected.some((each) => Boolean(endpointOn(each, NetworkID)?.GlobalIPv6Address)))
    .map(([name]) => ({
      why: `the network ${name} has IPv6, which cuts do not cover`,
      advice: 'Make it without IPv6.',
    }))
}

function refuse(objections: readonly Objection[]): void {
  if (objections.length > 0) throw refusal(objections)
}

function refusal(objections: readonly Objection[]): UsageError {
  const whys = objections.map(({ why }) => why)
  return new UsageError('CANNOT_ATTACH', `cannot test these containers: ${whys.join('; ')}`, {
    hint: [...new Set(objections.map(({ advice }) => advice))].join('\n'),
    facts: { reasons: whys },
  })
}
