/** Describes the reset of the TCP connections between nodes. It acts once, and the nodes may reconnect immediately. */
import type { Grudge } from './fault.ts'

/** `links` maps each node to the peers whose connections it loses. With `tcpPort`, it loses only those of that port. */
export type ResetStep = ResetCheck & { readonly do: 'reset'; readonly links: Grudge; readonly tcpPort?: number }

/** A check that this fault found at least one connection, and that all which it found are gone. */
export type ResetCheck = { readonly port: 'resets'; readonly fault: number }
