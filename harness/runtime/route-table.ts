/**
 * Diverts this process's TCP connections to certain addresses, which belong to nodes that only a tunnel reaches. The
 * diversion is in `net.Socket`, below every client library. So a client needs no change, even if it uses several ports
 * or learns addresses from a server, as Kafka's does. Worker threads, native add-ons and child processes bypass it.
 */
import { type LookupFunction, Socket, type TcpSocketConnectOpts } from 'node:net'
import { LOOPBACK, type ServerAddress } from '../core/server-address.ts'

/** `failure` resolves with undefined if the server accepts, and otherwise with an error code, which is ECONNABORTED after `destroy`. */
export type RouteProbe = { readonly failure: Promise<string | undefined>; destroy(): void }

export type Route = {
  covers(host: string): boolean
  /** The loopback port to which diverted sockets connect. */
  readonly port: number
  /**
   * Connects to the target on behalf of the socket. On success it calls `proceed()`, and the socket then connects to
   * `port` at once. On failure it calls `proceed(error)`, and the socket reports that error.
   */
  connect(socket: Socket, target: ServerAddress, proceed: (error?: Error) => void): void
  /** Tests whether the target accepts connections, without the server seeing one. */
  probe(target: ServerAddress): RouteProbe
  /** Returns a loopback address that leads to the target, for another process. */
  entrance(target: ServerAddress): Promise<ServerAddress>
}

type Connect = (this: Socket, ...args: unknown[]) => Socket
type Table = { readonly routes: Set<Route>; undo?: (() => void) | undefined }

/** The table is global because a plugin may import another copy of ordeal than the one that runs it. */
const shared = globalThis as { [key: symbol]: Table | undefined }
const KEY = Symbol.for('ordeal.route-table')
shared[KEY] ??= { routes: new Set() }
const table = shared[KEY]

/** Adds a route, and returns the function that removes it. Without any route, `net.Socket` is left as it was. */
export function addRoute(route: Route): () => void {
  table.routes.add(route)
  table.undo ??= divertConnections()
  return () => {
    table.routes.delete(route)
    if (table.routes.size > 0) return
    table.undo?.()
    table.undo = undefined
  }
}

export function routeTo(host: string): Route | undefined {
  return [...table.routes].findLast((route) => route.covers(host))
}

function divertConnections(): () => void {
  const prototype = Socket.prototype as { connect: Connect }
  const original = prototype.connect
  const wrapper: Connect = function (...args) {
    // net.connect() passes its arguments as one array.
    const given: readonly unknown[] = Array.isArray(args[0]) ? args[0] : args
    const [first, second] = given
    const options = (typeof first === 'object' ? first : { port: first, host: second }) as Options | null
    const route = typeof options?.host === 'string' && !options.path ? routeTo(options.host) : undefined
    if (options === null || route === undefined) return original.apply(this, args)
    const listeners = given.filter((each) => typeof each === 'function')
    return original.call(this, diverted(this, options, route), ...listeners)
  }
  prototype.connect = wrapper
  return () => {
    // If other code has since wrapped `connect` too, ordeal's wrapper stays installed and passes every call through.
    if (prototype.connect === wrapper) prototype.connect = original
  }
}

type Options = TcpSocketConnectOpts & { readonly path?: string | null }

/**
 * Makes the socket wait in its name lookup until the route has connected. The socket therefore stays `connecting` while
 * the node is silent, and fails with the node's refusal before it could send anything.
 */
function diverted(socket: Socket, options: Options, route: Route): TcpSocketConnectOpts {
  const { host = '', port, localAddress: _, ...others } = options
  const lookup: LookupFunction = (_name, _options, found) =>
    route.connect(socket, { host, port: Number(port) }, (error) => found(error ?? null, LOOPBACK, 4))
  // Node looks up only names, so the host must not be an IP address.
  return { ...others, host: `${host}.invalid`, port: route.port, family: 4, autoSelectFamily: false, lookup }
}
