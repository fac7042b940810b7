export type ServerAddress = { readonly host: string; readonly port: number }

/** Parses 'host:port' or '[::1]:port'. An address without a port gets `defaultPort`. */
export function serverAt(address: string, defaultPort = 0): ServerAddress {
  const [, bracketed, host, port] = /^(?:\[([^\]]+)\]|([^:]+)):(\d+)$/.exec(address) ?? []
  return { host: bracketed ?? host ?? address, port: port === undefined ? defaultPort : Number(port) }
}
