/**
 * Describes network faults between clients and nodes, as data that both runtimes share. Traffic between nodes is
 * unaffected. This follows Jepsen's advice to cut a node off from its clients only.
 *
 *     cut      client --x   node     Nothing that clients send arrives, on old or new connections.
 *     stall    client --... node     Data on existing connections waits until the fault ends. New connections work.
 *     reset    client  RST  node     Existing connections are reset when data arrives on them. New connections work.
 *     mute     client   x-- node     Requests arrive, and replies are dropped. The end of the fault resets the connections.
 *     delay    client ~~~~~ node     Packets arrive late, in one direction or in both.
 *
 * A reply that is in flight when a cut begins still arrives. A simulated client has one permanent connection, so there a
 * stall affects every request, and only cuts and stalls are possible.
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
 * A fault step that starts or stops resetting or muting the clients' established TCP connections. The simulator has no such
 * connections, so it cannot do this.
 */
type ConnectionsStep =
  | {
      readonly port: 'connections'
      readonly do: 'reset' | 'mute'
      readonly fault: number
      readonly nodes: readonly string[]
    }
  | { readonly port: 'connections'; readonly do: 'restore'; readonly fault: number }

/** A check that each of these nodes is cut off or stalled for its clients, but not for other nodes. */
export type ClientsCheck = {
  readonly port: 'clients'
  readonly nodes: readonly string[]
  readonly mishap: ClientMishap
}

/** A check that clients can connect to these nodes, and that their older connections are reset or, with `mute`, get no replies. */
type ConnectionsCheck = { readonly port: 'connections'; readonly nodes: readonly string[]; readonly mishap?: 'mute' }

/** A check that the packets from clients to these nodes, and those back, are late by at least these times. */
export type ClientDelayCheck = {
  readonly port: 'client-delay'
  readonly nodes: readonly string[]
  readonly inboundUs: number
  readonly outboundUs: number
}

/** A fault step that starts or ends a delay. Among several faults at one node, the longest delay of each direction applies. */
export type ClientDelayStep =
  | (ClientDelayCheck & { readonly do: 'set'; readonly fault: number })
  | { readonly port: 'client-delay'; readonly do: 'reset'; readonly fault: number }

export type ClientLinksStep = ClientsStep | ConnectionsStep
export type ClientLinksCheck = ClientsCheck | ConnectionsCheck
