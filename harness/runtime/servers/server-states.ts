/**
 * Finds out whether servers outside containers run, and reports their starts and exits to the triggers of a plan. Only their ports can be observed,
 * so a server starts when its port opens, and exits when its port refuses connections. Some servers, such as MySQL, block a host that opens many
 * connections without sending anything. So an open port is polled only if a watcher needs an exit's exact time.
 */
import type { NodeAddress } from '../../contracts/container-system.ts'
import { until } from '../../contracts/until.ts'
import type { WatchCluster, WatchedEvent } from '../../contracts/watch.ts'
import { serverAt } from '../../core/server-address.ts'
import { nodeNamed } from '../docker/node-named.ts'
import { takesConnections } from '../takes-connections.ts'

const CONNECT_MS = 1_000
const POLL_MS = 100
/** If all calls to a server fail for this long, the cause may be an exit, and not just a few conflicts. */
const FAILING_MS = 500

type Change = 'start' | 'exit'

export class ServerStates {
  readonly #nodes: readonly NodeAddress[]
  readonly #stopped: AbortSignal
  readonly #watchers: { readonly on: Change; readonly notify: (event: WatchedEvent) => void }[] = []
  /** Whether each server last started or exited, and which port probe last confirmed that. A server without an entry is running. */
  readonly #latest = new Map<string, { readonly change: Change; readonly probe: number }>()
  readonly #starts = new Map<string, number>()
  /** For each server, the time since which all its calls have failed. It is set to Infinity once the port was checked because of that. */
  readonly #failingMs = new Map<string, number>()
  #probes = 0
  #pollsOpenPorts = false

  constructor(nodes: readonly NodeAddress[], stopped: AbortSignal) {
    this.#nodes = nodes
    this.#stopped = stopped
  }

  readonly watch: WatchCluster = (watched, notify) => {
    if (watched.on !== 'start' && watched.on !== 'exit') return false
    this.#pollsOpenPorts ||= watched.canWait !== true
    if (this.#watchers.push({ on: watched.on, notify }) === 1) for (const { name } of this.#nodes) void this.#poll(name)
    return true
  }

  /** A server counts as dead if its port accepts no connection. Faults call this too, so a kill between two polls is not missed. */
  async stateOf(name: string, exit: Pick<WatchedEvent, 'isFoundLate'> = {}): Promise<'running' | 'dead'> {
    const probe = ++this.#probes
    const failure = await takesConnections(serverAt(nodeNamed(this.#nodes, name).address), CONNECT_MS).then(
      () => undefined,
      (error: NodeJS.ErrnoException) => error,
    )
    // A silent server may only be busy, so only a refusal shows an exit.
    if (failure === undefined) this.#note({ node: name }, 'start', probe)
    else if (failure.code === 'ECONNREFUSED') this.#note({ node: name, ...exit }, 'exit', probe)
    return failure === undefined ? 'running' : 'dead'
  }

  /** Checks whether a server that ordeal has not killed is still running. Otherwise the next kill would seem to have caused an earlier exit. */
  lookForExit(name: string): Promise<unknown> {
    return this.stateOf(name, { isFoundLate: true })
  }

  /** Checks the port once if the calls to a server that ordeal has not killed keep failing. An exit is then found soon after it happened. */
  noteCall(name: string, hasSucceeded: boolean): void {
    const sinceMs = this.#failingMs.get(name) ?? performance.now()
    const isDue = !hasSucceeded && performance.now() - sinceMs >= FAILING_MS
    if (hasSucceeded) this.#failingMs.delete(name)
    else this.#failingMs.set(name, isDue ? Infinity : sinceMs)
    if (isDue) void this.lookForExit(name)
  }

  /** Counts the times that the server's port has opened again. It is undefined while the port is closed. */
  lifeOf(name: string): number | undefined {
    return this.#latest.get(name)?.change === 'exit' ? undefined : (this.#starts.get(name) ?? 0)
  }

  async #poll(name: string): Promise<void> {
    const look = async (): Promise<void> => {
      if (this.#pollsOpenPorts || this.lifeOf(name) === undefined) await this.stateOf(name)
    }
    await until({ withinMs: Infinity, everyMs: POLL_MS, signal: this.#stopped }, look).catch(() => {}) // The cluster has stopped.
  }

  #note(event: WatchedEvent, change: Change, probe: number): void {
    const { node } = event
    const before = this.#latest.get(node) ?? { change: 'start', probe: 0 }
    if (probe < before.probe || this.#stopped.aborted) return
    this.#latest.set(node, { change, probe })
    if (change === before.change) return
    if (change === 'start') this.#starts.set(node, (this.#starts.get(node) ?? 0) + 1)
    for (const { on, notify } of this.#watchers) if (on === change) notify(event)
  }
}
