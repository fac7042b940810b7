/**
 * Describes network faults between clients and nodes, as data that both runtimes share. Traffic between nodes is
 * unaffected. This follows Jepsen's advice to cut a node off from its clients only.
 *
 *     cut      client --x   node     Nothing that clients send arrives, on old or new connections.
 *     stall    client --... node     Data on existing connections waits until the fault ends. New connections work.
 *     reset    client  RST  node     Existing connections are reset when data arrives on them. New connections work.
 *
 * Traffic from the node is not blocked, so a reply that is in flight when a cut begins still arrives. A simulated
 * client has one permanent connection, so there a stall affects every request and a reset is not possible.
 */

export const CLIENT_MISHAPS = ['cut', 'stall'] as const
export type ClientMishap = (typeof CLIENT_MISHAPS)[number]

/**
 * An idempotent step that starts or ends a fault between clients and nodes. Several faults can be active at one node,
 * and `restore` ends only the given one.
 */
export type ClientsStep =
  | { readonly port: 'clients'; readonly do: ClientMishap; readonly fault: number; readonly nodes: readonly string[] }
  | { readonly port: 'clients'; readonly do: 'restore'; readonly fault: number }

/**
 * A fault step that starts or stops resetting the clients' established TCP connections. The simulator has no such
 * connections, so it cannot do this.
 */
type ConnectionsStep =
  | { readonly port: 'connections'; readonly do: 'reset'; readonly fault: number; readonly nodes: readonly string[] }
  | { readonly port: 'connections'; readonly do: 'restore'; readonly fault: number }

/** A check that each of these nodes is cut off or stalled for its clients, but not for other nodes. */
export type ClientsCheck = {
  readonly port: 'clients'
  readonly nodes: readonly string[]
  readonly mishap: ClientMishap
}

/** A check that the clients' existing connections to these nodes are reset, and that new connections work. */
type ConnectionsCheck = { readonly port: 'connections'; readonly nodes: readonly string[] }

export type ClientLinksStep = ClientsStep | ConnectionsStep
export type ClientLinksCheck = ClientsCheck | ConnectionsCheck
