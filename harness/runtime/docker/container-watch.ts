/**
 * Reports the log lines, starts and exits of servers in containers to the triggers of a plan. It asks the engine for
 * nothing until something is watched. Times are compared on the engine's clock, which differs if the engine is remote.
 */
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { setTimeout as later } from 'node:timers/promises'
import type Docker from 'dockerode'
import type { PeerProxy } from '../../contracts/peer-proxy.ts'
import type { WatchCluster, Watched, WatchedEvent } from '../../contracts/watch.ts'
import { messageOf } from '../../core/errors.ts'
import { LogFollower } from './log-follower.ts'
import { matchesLine } from './log-lines.ts'
import type { DockerNode } from './node.ts'

type Server = Pick<DockerNode, 'name' | 'server'>

export type WatchedContainers = {
  readonly docker: Docker
  readonly nodes: readonly Server[]
  /** Returns the name or id that identifies a node's server for the whole run. A server that is replaced keeps its name. */
  readonly containerOf: (node: Server) => string
  readonly proxy?: Pick<PeerProxy, 'watch'> | undefined
  readonly stopped: AbortSignal
  readonly onProgress?: ((text: string) => void) | undefined
}

type Watcher = { readonly watched: Watched; readonly notify: (event: WatchedEvent) => void; readonly sinceMs: number }

type EngineEvent = {
  readonly Action: string
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly name?: string } }
  readonly timeNano: number
}

const REOPEN_MS = 200
/** Events of different containers may arrive out of order, so a broken stream is reopened this long before its last. */
const OVERLAP_MS = 1_000

export function containerWatch(containers: WatchedContainers): WatchCluster {
  const watch = new ContainerWatch(containers)
  return (watched, notify) => {
    if (watched.on !== 'message') watch.add({ watched, notify, sinceMs: Date.now() })
    else if (containers.proxy?.watch === undefined) return false
    else containers.proxy.watch(watched.pattern, notify)
    return true
  }
}

class ContainerWatch {
  readonly #containers: WatchedContainers
  readonly #watchers: Watcher[] = []
  /** The followers of the logs by container id. That of a replaced container ends by itself. */
  readonly #followers = new Map<string, LogFollower>()
  /** The time of the latest event, by container id and action. */
  readonly #latest = new Map<string, number>()
  /** The engine's clock is this far ahead of this machine's. It is undefined until the engine has answered. */
  #aheadMs: number | undefined

  constructor(containers: WatchedContainers) {
    this.#containers = containers
    containers.stopped.addEventListener('abort', () => {
      for (const follower of this.#followers.values()) follower.stop()
    })
  }

  add(watcher: Watcher): void {
    this.#watchers.push(watcher)
    if (this.#watchers.length === 1) void this.#listen(watcher.sinceMs)
    else this.#followNewLogs()
  }

  /** Both streams are opened with a start time, so nothing is lost while they are being opened. */
  async #listen(beganMs: number): Promise<void> {
    const { docker, nodes, containerOf, stopped } = this.#containers
    const filters: Docker.GetEventsOptions['filters'] = {
      type: ['container'],
      event: ['start', 'die'],
      container: nodes.map(containerOf),
    }
    while (!stopped.aborted) {
      try {
        this.#aheadMs ??= await engineAheadMs(docker)
        this.#followNewLogs()
        const sinceMs = Math.max(beganMs + this.#aheadMs, Math.max(...this.#latest.values()) - OVERLAP_MS)
        await this.#read(
          (await docker.getEvents({ since: sinceMs / 1_000, filters, abortSignal: stopped })) as Readable,
        )
      } catch {
        // The stream can break while the engine runs. If the engine is gone, the run ends with an error of its own.
      }
      await later(REOPEN_MS, undefined, { signal: stopped }).catch(() => {})
    }
  }

  async #read(events: Readable): Promise<void> {
    try {
      for await (const line of createInterface({ input: events })) this.#handle(JSON.parse(line))
    } finally {
      events.destroy()
    }
  }

  #handle({ Action, Actor, timeNano }: EngineEvent): void {
    const { docker, nodes, containerOf } = this.#containers
    // The engine's filter also passes containers whose names only begin alike, such as the helpers.
    const node = nodes.find((each) => [Actor.ID, Actor.Attributes.name].includes(containerOf(each)))
    const [key, atMs] = [`${Actor.ID} ${Action}`, timeNano / 1e6]
    if (node === undefined || atMs <= (this.#latest.get(key) ?? 0)) return
    this.#latest.set(key, atMs)
    if (Action === 'start') this.#follow(node.name, docker.getContainer(Actor.ID))
    this.#report({ node: node.name }, atMs, ({ on }) => on === (Action === 'start' ? 'start' : 'exit'))
  }

  #followNewLogs(): void {
    for (const { name, server } of this.#containers.nodes)
      if (!this.#followers.has(server.id)) this.#follow(name, server)
  }

  #follow(node: string, container: Docker.Container): void {
    const { stopped, onProgress } = this.#containers
    const first = this.#watchers.find(({ watched }) => watched.on === 'log')
    if (first === undefined || this.#aheadMs === undefined || stopped.aborted) return
    const follower =
      this.#followers.get(container.id) ??
      new LogFollower(container, first.sinceMs + this.#aheadMs, {
        line: (text, atMs) =>
          this.#report({ node, text }, atMs, (watched) => watched.on === 'log' && matchesLine(watched.pattern, text)),
        refused: (error) => onProgress?.(`no trigger can see the log of ${node}: ${messageOf(error)}`),
      })
    this.#followers.set(container.id, follower)
    follower.follow()
  }

  #report(event: WatchedEvent, engineMs: number | undefined, isWanted: (watched: Watched) => boolean): void {
    if (this.#containers.stopped.aborted) return
    const nowMs = Date.now()
    const atMs = engineMs === undefined ? nowMs : engineMs - (this.#aheadMs ?? 0)
    const ago = engineMs === undefined ? {} : { agoNs: Math.max(0, Math.round((nowMs - atMs) * 1e6)) }
    for (const { watched, notify, sinceMs } of this.#watchers)
      if (atMs >= sinceMs && isWanted(watched)) notify({ ...event, ...ago })
  }
}

/**
 * Returns how far the engine's clock is ahead. The engine reads its clock at some time during the request, so a reading
 * within the request means that the clocks agree, and any other is compared with the middle of the request.
 */
async function engineAheadMs(docker: Docker): Promise<number> {
  const askedMs = Date.now()
  const { SystemTime = '' } = (await docker.info()) as { readonly SystemTime?: string }
  const [engineMs, answeredMs] = [Date.parse(SystemTime), Date.now()]
  return engineMs < askedMs || engineMs > answeredMs ? Math.round(engineMs - (askedMs + answeredMs) / 2) : 0
}
