/**
 * Routes connections to the brokers of a user's Kafka cluster. Brokers advertise container-only names or ports of the
 * host, so each advertised address is translated to the address of the node that advertised it.
 */
import { isIPv4 } from 'node:net'
import { type Broker, Connection, type ConnectionOptions } from '@platformatic/kafka'
import { EnvironmentError } from '../../harness/core/errors.ts'
import { AccessTable, type Login } from '../access.ts'

export const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
export type Sasl = Login & { readonly mechanism: (typeof MECHANISMS)[number] }

type Known = {
  readonly sasl: Sasl | undefined
  /** The node's position among the nodes with clients, from 1. In ordeal's own clusters it is also the broker id. */
  readonly number: number
  /** The id of the broker behind each advertised `host:port`. All nodes share one map. */
  readonly advertised: Map<string, number>
  id?: number
}

export const ACCESS: AccessTable<Known> = new AccessTable()

/** Returns the address at which a client of `target` reaches a broker. Throws EnvironmentError NO_LEADER if it is not trusted. */
export function reachable(target: string, broker: Broker): Broker {
  const nodes = ACCESS.around(target)
  const id = nodes[0]?.advertised.get(`${broker.host}:${broker.port}`)
  const found =
    nodes.find(({ node }) => node.address === broker.host) ?? nodes.find((each) => id !== undefined && each.id === id)
  if (found !== undefined) return { host: found.node.address, port: found.port }
  // The advertised addresses of a cluster that was already running can be trusted. If ordeal started the compose
  // project, such an address may lead to another instance of the project that the user is running.
  const isTrusted = nodes.some(({ node, cluster }) => cluster.keyPrefix !== '' || isInSubnetOf(node.address, broker))
  if (id !== undefined && isTrusted) return broker
  throw new EnvironmentError('NO_LEADER', `the broker ${broker.host}:${broker.port} is no node of this run`)
}

/** A broker that has no client assigned can be reached at its advertised address, if that is in the same /24 network as a node. */
function isInSubnetOf(address: string, { host }: Broker): boolean {
  return isIPv4(host) && host.startsWith(address.replace(/\d+$/, '')) && !host.endsWith('.1') // The gateway is this machine.
}

/** Returns the number of the node with this broker id. Other brokers come after the nodes, and -1 stands for no broker. */
export function numberOf(target: string, id: number): number {
  const nodes = ACCESS.around(target)
  if (nodes.length === 0 || id < 0) return id
  return nodes.find((each) => each.id === id)?.number ?? nodes.length + 1 + id
}

export function idOf(target: string, number: number): number {
  return ACCESS.around(target).find((each) => each.number === number)?.id ?? number
}

/** Returns the id of the broker at `target`. In ordeal's own clusters, it advertises that very address. */
export function idAt(target: string, brokers: ReadonlyMap<number, Broker>): number | undefined {
  return ACCESS.at(target)?.id ?? [...brokers].find(([, { host, port }]) => `${host}:${port}` === target)?.[0]
}

export function nameOf(target: string, id: number): string {
  const nodes = ACCESS.around(target)
  return nodes.length === 0 ? `n${id}` : (nodes.find((each) => each.id === id)?.node.name ?? `broker ${id}`)
}

/** Returns the options that a client or a connection of @platformatic/kafka needs for this node. */
export function accessOptions(target: string): Pick<ConnectionOptions, 'tls' | 'sasl' | 'context'> {
  const access = ACCESS.at(target)
  if (access === undefined) return {}
  const { tls, sasl } = access
  return { ...(tls && { tls }), ...(sasl && { sasl }), context: { ordealTarget: target } }
}

// The library cannot remap addresses, so `connect` is patched. Only connections whose context has `ordealTarget` are affected.
const connect = Connection.prototype.connect
Connection.prototype.connect = function (this: Connection, host, port, callback) {
  const target = (this.context as { readonly ordealTarget?: string } | undefined)?.ordealTarget
  let to = { host, port }
  try {
    if (target !== undefined) to = reachable(target, to)
  } catch (error) {
    return callback === undefined ? Promise.reject(error) : queueMicrotask(() => callback(error as Error))
  }
  return connect.call(this, to.host, to.port, callback)
}
