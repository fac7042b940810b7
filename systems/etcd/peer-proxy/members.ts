/**
 * Identifies etcd members by address and by id. A connection is attributed to a member by its source address. Members
 * that share an address, such as processes on one machine, are identified by the id in their request headers. The proxy
 * learns those ids from the requests that it forwards.
 */
import type { IncomingMessage } from 'node:http'
import type { NodeAddress } from '../../../harness/contracts/container-system.ts'

export class Members {
  readonly #byAddress = new Map<string, string>()
  readonly #byId = new Map<string, string>()
  readonly #ids = new Map<string, bigint>()

  constructor(nodes: readonly NodeAddress[]) {
    const addresses = nodes.map(({ address }) => hostOf(address))
    for (const [i, { name }] of nodes.entries()) {
      const address = addresses[i] ?? ''
      if (addresses.indexOf(address) === addresses.lastIndexOf(address)) this.#byAddress.set(address, name)
    }
  }

  /**
   * Returns the name of the member that sent this request. An unknown sender is described by the id in its header, or
   * else by its address.
   */
  dialler({ socket, headers }: IncomingMessage): string {
    const address = socket.remoteAddress?.replace(/^::ffff:/, '') ?? ''
    const id = headers['x-server-from']
    const known = this.#byAddress.get(address) ?? (typeof id === 'string' ? this.#byId.get(id) : undefined)
    if (known !== undefined && typeof id === 'string') this.#learn(id, known)
    return known ?? (typeof id === 'string' ? `member ${id}` : address)
  }

  /** Learns the id of the member that receives a request from the request's X-Raft-To header (rafthttp). */
  receiver({ headers }: IncomingMessage, name: string): void {
    const id = headers['x-raft-to']
    if (typeof id === 'string') this.#learn(id, name)
  }

  /**
   * Returns a member's id, or 0 if it is not known yet. Messages rebuilt from frames that omit the ids then carry 0.
   */
  idOf(name: string): bigint {
    return this.#ids.get(name) ?? 0n
  }

  #learn(id: string, name: string): void {
    if (this.#byId.get(id) === name || !/^[0-9a-f]{1,16}$/.test(id)) return
    this.#byId.set(id, name)
    this.#ids.set(name, BigInt(`0x${id}`))
  }
}

/** Returns the address without its port. */
function hostOf(address: string): string {
  return address.replace(/:\d+$/, '')
}
