/** Some servers tell their clients where to connect next. Behind ordeal's loopback ports, those addresses must be translated. */
import type { ServerAddress } from '../core/server-address.ts'

/** Follows one connection. The bytes arrive in pieces of any size. */
export type AddressTranslator = {
  /** Observes bytes on their way to the server. */
  request(bytes: Uint8Array): void
  /** Takes bytes from the server, and returns those that the client gets now. */
  reply(bytes: Uint8Array): readonly Uint8Array[]
}

/** Resolves with a function that makes a translator for each connection. Clients reach `servers[i]` at `proxies[i]`. */
export type Advertising = (
  servers: readonly ServerAddress[],
  proxies: readonly ServerAddress[],
) => Promise<() => AddressTranslator>
