/**
 * Replaces the servers' containers while other faults use them. The engine cannot change a container's image or
 * command, so a node gets a new container. The old container's log is kept in a temporary folder until the run saves
 * its logs.
 */
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { ContainerSpec } from '../../../contracts/container-system.ts'
import { type AsyncPorts, type PortName, type PortStep, portFacts } from '../../../contracts/ports.ts'
import { type ConfigureStep, NO_CHANGE, type ServerChange } from '../../../core/faults/server-change.ts'
import { makeTemporaryFolder } from '../../host/temporary-folders.ts'
import { tolerating } from '../engine/engine-errors.ts'
import { allDone, InTurn } from '../in-turn.ts'
import { saveContainerLog } from '../logs/container-logs.ts'
import { type DockerNode, type NodeSetting, replaceServer } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import type { NodeServers, Replacement } from './servers.ts'

/** The grace period between SIGTERM and SIGKILL. */
const STOP_SECONDS = 5

/** How a node's server differs from its first one. */
export type ServerChoice = ServerChange & Pick<Replacement, 'joins'>

export type ServerMaker = {
  serverOf(node: DockerNode, choice: ServerChoice): { setting: NodeSetting; spec: ContainerSpec }
  /** Resolves with an error if the new server turns out to ignore a part of the choice. */
  confirm(node: DockerNode, choice: ServerChoice): Promise<Error | undefined>
}

export class ServerContainers implements NodeServers {
  readonly #nodes: readonly DockerNode[]
  readonly #maker: ServerMaker
  readonly #signal: AbortSignal
  readonly #turns = new InTurn()
  readonly #killed = new Set<string>()
  readonly #paused = new Set<string>()
  readonly #partitions = new Set<number>()
  /** For each node whose container was replaced, this holds the version, settings and arguments of its current server. */
  readonly #choices = new Map<string, ServerChoice>()
  /** For each stopped node that a `restart` step has changed, this holds what its server gets at the next start. */
  readonly #pending = new Map<string, ServerChoice>()
  readonly #failure = new AbortController()
  #folder: Promise<string> | undefined
  #latestVersion: string | undefined

  /** No server is replaced once `signal` is aborted. */
  constructor(nodes: readonly DockerNode[], maker: ServerMaker, signal: AbortSignal) {
    this.#nodes = nodes
    this.#maker = maker
    this.#signal = signal
  }

  /** This signal aborts if a server cannot be replaced, which may leave its node without a container, or if the new one ignores a setting. */
  get failed(): AbortSignal {
    return this.#failure.signal
  }

  /** True while a kill, a pause or a partition is in force. */
  get isDisturbed(): boolean {
    return this.#killed.size + this.#paused.size + this.#partitions.size > 0
  }

  /**
   * Wraps the fault injectors, so that a fault that needs a server's container, such as a kill, is not applied or verified while a
   * container is being replaced. Such faults do not wait for each other. It also tracks the active kills, pauses and partitions.
   */
  guard(ports: AsyncPorts): AsyncPorts {
    const inTurn = <Result>(port: PortName, act: () => Promise<Result>) =>
      portFacts(port).usesServer ? this.#turns.share(act) : act()
    return {
      ...ports,
      measure: (check) => inTurn(check.port, () => ports.measure(check)),
      perform: async (step) => {
        if (step.port === 'server') return this.#configure(step)
        const perform = (part: PortStep): Promise<void> => {
          this.#note(step) // Steps begin in the order of the calls, but may end in another.
          return ports.perform(part)
        }
        // A plan's command may run for minutes, so it must not block the replacement of containers. It only waits for one that has begun.
        if (step.port === 'inside' && step.do === 'run')
          return inTurn(step.port, async () => {}).then(() => perform(step))
        if (step.do !== 'start' || !step.nodes.some((node) => this.#pending.has(node)))
          return inTurn(step.port, () => perform(step))
        return this.#turns.take(async () => {
          const changed = step.nodes.filter((node) => this.#pending.has(node))
          await allDone(changed.map((node) => this.#replace(node, this.#pending.get(node) as ServerChoice, true)))
          await perform({ ...step, nodes: step.nodes.filter((node) => !changed.includes(node)) })
        })
      },
    }
  }

  changedVersion(node: string): string | undefined {
    return this.#choices.get(node)?.version
  }

  isDown(node: string): boolean {
    return this.#killed.has(node) || this.#paused.has(node)
  }

  async isRunning(node: string): Promise<boolean> {
    return (await nodeNamed(this.#nodes, node).server.inspect()).State.Running
  }

  kill(node: string): Promise<void> {
    return this.#turns.take(async () => {
      if (!this.isDown(node)) await tolerating([409], nodeNamed(this.#nodes, node).server.kill())
    })
  }

  replace(name: string, { version, joins, keepsData }: Replacement): Promise<boolean> {
    return this.#turns.take(async () => {
      if (this.isDown(name) || this.#signal.aborted) return false
      // A cluster may complete an upgrade when its last old member leaves, and then accept no server of the old version.
      const next = version ?? this.#latestVersion
      const base = joins === undefined ? (this.#choices.get(name) ?? NO_CHANGE) : { ...NO_CHANGE, joins }
      await this.#replace(name, { ...base, ...(next !== undefined && { version: next }) }, keepsData)
      return true
    })
  }

  /** Writes each node's output to `directory`/NODE/server.log, beginning with the output of its replaced containers. */
  saveLogs(directory: string): Promise<void> {
    const save = async ({ name, server }: DockerNode) => {
      const file = join(directory, name, 'server.log')
      if (this.#folder === undefined || !this.#choices.has(name)) return saveContainerLog(server, file)
      await cp(join(await this.#folder, name), file)
      await saveContainerLog(server, file, undefined, 'a')
    }
    return this.#turns.take(async () => {
      await Promise.all(this.#nodes.map(save))
    })
  }

  /** Waits for a replacement that is under way, and removes the temporary folder. */
  close(): Promise<void> {
    return this.#turns.take(async () => {
      if (this.#folder !== undefined) await rm(await this.#folder, { recursive: true, force: true })
    })
  }

  /** A server that would be the same keeps its container. */
  #configure({ nodes, change }: ConfigureStep): void {
    for (const node of nodes) {
      const current = this.#choices.get(node) ?? NO_CHANGE
      const next = { ...(this.#pending.get(node) ?? current), ...change }
      if (isDeepStrictEqual(next, current)) this.#pending.delete(node)
      else this.#pending.set(node, next)
    }
  }

  async #replace(name: string, choice: ServerChoice, keepsData: boolean): Promise<void> {
    if (this.#signal.aborted) return
    const node = nodeNamed(this.#nodes, name)
    try {
      const { setting, spec } = this.#maker.serverOf(node, choice)
      await tolerating([304], node.server.stop({ t: STOP_SECONDS }))
      this.#folder ??= makeTemporaryFolder('logs')
      await saveContainerLog(node.server, join(await this.#folder, name), undefined, 'a')
      if (choice.version !== this.changedVersion(name)) this.#latestVersion = choice.version
      this.#choices.set(name, choice)
      this.#pending.delete(name)
      await replaceServer(setting, node, spec, keepsData)
    } catch (error) {
      this.#failure.abort(error)
      throw error
    }
    this.#maker.confirm(node, choice).then(
      (error) => error && this.#failure.abort(error),
      () => {}, // The cluster has stopped.
    )
  }

  #note(step: PortStep): void {
    if (step.port === 'links') this.#partitions[step.do === 'drop' ? 'add' : 'delete'](step.fault)
    if (step.port !== 'process') return
    const nodes = step.do === 'pause' || step.do === 'resume' ? this.#paused : this.#killed
    for (const node of step.nodes) nodes[step.do === 'start' || step.do === 'resume' ? 'delete' : 'add'](node)
  }
}
