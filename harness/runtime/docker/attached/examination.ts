/**
 * Whether faults can be injected into containers that ordeal did not start, by what the engine reports of them. What cannot work
 * is refused here, before anything is changed.
 * Pure.
 */
import type Docker from 'dockerode'
import { UsageError } from '../../../core/errors.ts'
import { type CpuLimit, cpuLimitOf } from '../cpu-limit.ts'
import { RUN_LABEL } from '../labels.ts'

/** What `docker inspect` prints, as far as it matters here. */
export type Inspected = Pick<Docker.ContainerInspectInfo, 'Id' | 'Name' | 'HostConfig'> & {
  readonly State: Pick<Docker.ContainerInspectInfo['State'], 'Status' | 'Running' | 'Paused' | 'StartedAt'>
  readonly Config: Pick<Docker.ContainerInspectInfo['Config'], 'Labels'>
  readonly NetworkSettings: { readonly Networks: { readonly [name: string]: Endpoint } }
}
type Endpoint = Pick<
  Docker.ContainerInspectInfo['NetworkSettings']['Networks'][string],
  'NetworkID' | 'IPAddress' | 'Gateway' | 'GlobalIPv6Address'
>

export type Addresses = {
  /** On the network by which nodes and clients reach it. */
  readonly address: string
  /** On all others: peers may use these, too. */
  readonly otherAddresses: readonly string[]
}

export type AttachedContainer = Addresses & {
  readonly id: string
  readonly name: string
  /** No client calls it. */
  readonly clients?: false
  /** By the engine's clock: a later start means a new network namespace. */
  readonly startedAt: string
  readonly ownCpu?: CpuLimit
}

export type Examined = {
  readonly containers: readonly AttachedContainer[]
  /** A network that all of them are on. */
  readonly networkId: string
  /** Where clients on the host come from; empty where the engine does not say so of a container. */
  readonly gateway: string
  /** Whether this network is the only one of each container. */
  readonly isOnlyNetwork: boolean
}

export type Demands = {
  /** Whether the faults may kill and start the containers. */
  readonly kills: boolean
  /** Names of other containers that are in the network of one of these, by its id. */
  readonly joined: ReadonlyMap<string, readonly string[]>
}

type Objection = { readonly why: string; readonly advice: string }

/** Throws UsageError CANNOT_ATTACH with every reason, and what to do about each. */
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

/** Without the slash that the engine puts before it. */
export function nameOf({ Name }: Pick<Inspected, 'Name'>): string {
  return Name.replace(/^\//, '')
}

export function addressesOf({ NetworkSettings }: Pick<Inspected, 'NetworkSettings'>, networkId: string): Addresses {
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

/** By the id of the network: its name may be an alias. */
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
  if (Config.Labels?.[RUN_LABEL] !== undefined)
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

/** The engine starts nothing again that it was asked to kill, whatever the restart policy. */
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
