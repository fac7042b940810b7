/**
 * Finds out whether servers outside containers run, and reports their starts and exits to the triggers of a plan. Only
 * their ports can be observed, so a server starts when its port opens, and exits when its port refuses connections.
 */
import type { NodeAddress } from '../../contracts/container-system.ts'
import { until } from '../../contracts/until.ts'
import type { WatchCluster, WatchedEvent } from '../../contracts/watch.ts'
import { serverAt } from '../../core/server-address.ts'
import { nodeNamed } from '../docker/node-named.ts'
import { takesConnections } from '../takes-connections.ts'

const CONNECT_MS = 1_000
const POLL_MS = 100

type Change = 'start' | 'exit'

export class ServerStates {
  readonly #nodes: readonly NodeAddress[]
  readonly #stopped: AbortSignal
  readonly #watchers: { readonly on: Change; readonly notify: (event: WatchedEvent) => void }[] = []
  /** Whether each server last started or exited, and which port probe last confirmed that. A server without an entry is running. */
  readonly #latest = new Map<string, { readonly change: Change; readonly probe: number }>()
  readonly #starts = new Map<string, number>()
  #probes = 0

  constructor(nodes: readonly NodeAddress[], stopped: AbortSignal) {
    this.#nodes = nodes
    this.#stopped = stopped
  }

  readonly watch: WatchCluster = ({ on }, notify) => {
    if (on !== 'start' && on !== 'exit') return false
    if (this.#watchers.push({ on, notify }) === 1) for (const { name } of this.#nodes) void this.#poll(name)
    return true
  }

  /** A server counts as dead if its port accepts no connection. Faults call this too, so a kill between two polls is not missed. */
  async stateOf(name: string): Promise<'running' | 'dead'> {
    const probe = ++this.#probes
    const failure = await takesConnections(serverAt(nodeNamed(this.#nodes, name).address), CONNECT_MS).then(
      () => undefined,
      (error: NodeJS.ErrnoException) => error,
    )
    if (failure === undefined) this.#note(name, 'start', probe)
    else if (failure.code === 'ECONNREFUSED') this.#note(name, 'exit', probe) // A silent server may only be busy.
    return failure === undefined ? 'running' : 'dead'
  }

  /** Counts the times that the server's port has opened again. It is undefined while the port is closed. */
  lifeOf(name: string): number | undefined {
    return this.#latest.get(name)?.change === 'exit' ? undefined : (this.#starts.get(name) ?? 0)
  }

  async #poll(name: string): Promise<void> {
    const look = async () => void (await this.stateOf(name))
    await until({ withinMs: Infinity, everyMs: POLL_MS, signal: this.#stopped }, look).catch(() => {}) // The cluster has stopped.
  }

  #note(node: string, change: Change, probe: number): void {
    const before = this.#latest.get(node) ?? { change: 'start', probe: 0 }
    if (probe < before.probe || this.#stopped.aborted) return
    this.#latest.set(node, { change, probe })
    if (change === before.change) return
    if (change === 'start') this.#starts.set(node, (this.#starts.get(node) ?? 0) + 1)
    for (const { on, notify } of this.#watchers) if (on === change) notify({ node })
  }
}
