/**
 * Reports the log lines, starts and exits of servers in containers to the triggers of a plan. It asks the engine for
 * nothing until something is watched. Times are compared on the engine's clock, which differs if the engine is remote.
 */
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import type Docker from 'dockerode'
import type { PeerProxy } from '../../contracts/peer-proxy.ts'
import { until } from '../../contracts/until.ts'
import type { WatchCluster, Watched, WatchedEvent } from '../../contracts/watch.ts'
import { messageOf } from '../../core/errors.ts'
import { matchesLine } from '../host/log-lines.ts'
import type { EngineTraits } from './engine/engine-traits.ts'
import type { LinesPort } from './lines/lines-port.ts'
import { LogTail } from './logs/log-tail.ts'
import type { DockerNode } from './node.ts'

type Server = Pick<DockerNode, 'name' | 'server'>

export type WatchedContainers = {
  readonly docker: Docker
  readonly traits: Pick<EngineTraits, 'clockAheadMs'>
  readonly nodes: readonly Server[]
  /** Returns the name or id that identifies a node's server for the whole run. A server that is replaced keeps its name. */
  readonly containerOf: (node: Server) => string
  /** The restart policy of each node, if the user has configured the containers. */
  readonly policies?: ReadonlyMap<string, string | undefined>
  readonly proxy?: Pick<PeerProxy, 'watch'> | undefined
  readonly lines?: Pick<LinesPort, 'watch'> | undefined
  readonly stopped: AbortSignal
  readonly onProgress?: ((text: string) => void) | undefined
}

/** `sinceMs` is on the engine's clock, like all times in this file. */
type Watcher = { readonly watched: Watched; readonly notify: (event: WatchedEvent) => void; readonly sinceMs: number }

type EngineEvent = {
  readonly Action: string
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly name?: string; readonly exitCode?: string } }
  readonly timeNano: number
}

const REOPEN_MS = 200
/** Events of different containers may arrive out of order, so a broken stream resumes this long before its last event. */
const OVERLAP_MS = 1_000

export function containerWatch(containers: WatchedContainers): WatchCluster {
  const watch = new ContainerWatch(containers)
  return (watched, notify) => {
    if (watched.on === 'file' || watched.on === 'mark') return false
    if (watched.on === 'held-line') return containers.lines?.watch(notify) ?? false
    if (watched.on !== 'message') watch.add({ watched, notify, sinceMs: engineNowMs(containers) })
    else if (containers.proxy?.watch === undefined) return false
    else containers.proxy.watch(watched.pattern, notify)
    return true
  }
}

class ContainerWatch {
  readonly #containers: WatchedContainers
  readonly #watchers: Watcher[] = []
  /** The log tails, by container id. The tail of a replaced container ends by itself. */
  readonly #tails = new Map<string, LogTail>()
  /** The time of the latest event, by container id and action. */
  readonly #latest = new Map<string, number>()
  readonly #exitedMs = new Map<string, number>()

  constructor(containers: WatchedContainers) {
    this.#containers = containers
    containers.stopped.addEventListener('abort', () => {
      for (const tail of this.#tails.values()) tail.stop()
    })
  }

  add(watcher: Watcher): void {
    this.#watchers.push(watcher)
    if (this.#watchers.length === 1) void this.#listen(watcher.sinceMs)
    for (const { name, server } of this.#containers.nodes) if (!this.#tails.has(server.id)) this.#follow(name, server)
  }

  /** The event and log streams are requested from a start time, so nothing is lost while they are being opened. */
  async #listen(beganMs: number): Promise<void> {
    const { docker, nodes, containerOf, stopped } = this.#containers
    // Podman 4.3 calls the exit event `died`, and does not match Docker's `die`.
    const event = ['start', 'die', 'died']
    const filters = { type: ['container' as const], event, container: nodes.map(containerOf) }
    await until({ withinMs: Infinity, everyMs: REOPEN_MS, signal: stopped }, async () => {
      try {
        const sinceMs = Math.max(beganMs, Math.max(...this.#latest.values()) - OVERLAP_MS)
        await this.#read(
          (await docker.getEvents({ since: sinceMs / 1_000, filters, abortSignal: stopped })) as Readable,
        )
      } catch {
        // The stream can break while the engine runs. If the engine is gone, the run ends with an error of its own.
      }
    }).catch(() => {}) // The cluster has stopped.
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
    // Podman may report one exit twice, with different times. A container cannot exit again before it has started.
    const isRepeated = Action !== 'start' && (this.#latest.get(key) ?? 0) > (this.#latest.get(`${Actor.ID} start`) ?? 0)
    this.#latest.set(key, atMs)
    if (isRepeated) return
    if (Action === 'start') this.#follow(node.name, docker.getContainer(Actor.ID))
    else this.#tails.get(Actor.ID)?.noteExit(atMs)
    const { exitCode } = Actor.Attributes
    const policy = this.#containers.policies?.get(node.name) || 'no'
    const restarts = policy !== 'no' && !(policy === 'on-failure' && exitCode === '0')
    const stamps = { fromMs: this.#exitedMs.get(node.name) ?? 0, toMs: atMs }
    const ending = Action !== 'start' && { ...(exitCode && { how: `exit code ${exitCode}` }), stamps }
    if (ending) this.#exitedMs.set(node.name, atMs)
    const event: WatchedEvent = {
      node: node.name,
      ...(restarts && { hasRestartPolicy: true }),
      ...(ending && { ending }),
    }
    this.#report(event, atMs, ({ on }) => on === (Action === 'start' ? 'start' : 'exit'))
  }

  #follow(node: string, container: Docker.Container): void {
    const { stopped, onProgress } = this.#containers
    const first = this.#watchers.find(({ watched }) => watched.on === 'log')
    if (first === undefined || stopped.aborted) return
    const tail =
      this.#tails.get(container.id) ??
      new LogTail(container, first.sinceMs, {
        line: (text, atMs) =>
          this.#report({ node, text }, atMs, (watched) => watched.on === 'log' && matchesLine(watched.pattern, text)),
        refused: (error) => onProgress?.(`no trigger can see the log of ${node}: ${messageOf(error)}`),
      })
    this.#tails.set(container.id, tail)
    tail.follow()
  }

  #report(event: WatchedEvent, engineMs: number | undefined, isWanted: (watched: Watched) => boolean): void {
    if (this.#containers.stopped.aborted) return
    const nowMs = engineNowMs(this.#containers)
    const atMs = engineMs ?? nowMs
    const ago = engineMs === undefined ? {} : { agoNs: Math.max(0, Math.round((nowMs - atMs) * 1e6)) }
    for (const { watched, notify, sinceMs } of this.#watchers)
      if (atMs >= sinceMs && isWanted(watched)) notify({ ...event, ...ago })
  }
}

function engineNowMs({ traits }: WatchedContainers): number {
  return Date.now() + traits.clockAheadMs
}
