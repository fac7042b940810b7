/**
 * Replaces the servers' containers while other faults use them. The engine cannot change a container's image or
 * command, so a node gets a new container. The old container's log is kept in a temporary folder until the run saves
 * its logs.
 */
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ContainerSpec } from '../../../contracts/container-system.ts'
import { type AsyncPorts, type PortName, type PortStep, portFacts } from '../../../contracts/ports.ts'
import { makeTemporaryFolder } from '../../host/temporary-folders.ts'
import { tolerating } from '../engine/engine-errors.ts'
import { InTurn } from '../in-turn.ts'
import { saveContainerLog } from '../logs/container-logs.ts'
import { type DockerNode, type NodeSetting, replaceServer } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import type { NodeServers, Replacement } from './servers.ts'

/** The grace period between SIGTERM and SIGKILL. */
const STOP_SECONDS = 5

export type ServerOf = (node: DockerNode, replacement: Replacement) => { setting: NodeSetting; spec: ContainerSpec }

export class ServerContainers implements NodeServers {
  readonly #nodes: readonly DockerNode[]
  readonly #serverOf: ServerOf
  readonly #signal: AbortSignal
  readonly #turns = new InTurn()
  readonly #killed = new Set<string>()
  readonly #paused = new Set<string>()
  readonly #partitions = new Set<number>()
  readonly #replaced = new Set<string>()
  readonly #failure = new AbortController()
  #folder: string | undefined

  /** No server is replaced once `signal` is aborted. */
  constructor(nodes: readonly DockerNode[], serverOf: ServerOf, signal: AbortSignal) {
    this.#nodes = nodes
    this.#serverOf = serverOf
    this.#signal = signal
  }

  /**
   * A signal that is aborted when the engine fails to replace a server, which may leave the node without a container.
   */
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
      perform: (step) =>
        inTurn(step.port, () => {
          this.#note(step) // Steps begin in the order of the calls, but may end in another.
          return ports.perform(step)
        }),
    }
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

  replace(name: string, replacement: Replacement): Promise<boolean> {
    return this.#turns.take(async () => {
      if (this.isDown(name) || this.#signal.aborted) return false
      const node = nodeNamed(this.#nodes, name)
      const { setting, spec } = this.#serverOf(node, replacement)
      try {
        await tolerating([304], node.server.stop({ t: STOP_SECONDS }))
        this.#folder ??= await makeTemporaryFolder('logs')
        await saveContainerLog(node.server, join(this.#folder, name), undefined, 'a')
        this.#replaced.add(name)
        await replaceServer(setting, node, spec, replacement.keepsData)
        return true
      } catch (error) {
        this.#failure.abort(error)
        throw error
      }
    })
  }

  /** Writes each node's output to `directory`/NODE/server.log, beginning with the output of its replaced containers. */
  saveLogs(directory: string): Promise<void> {
    const save = async ({ name, server }: DockerNode) => {
      const file = join(directory, name, 'server.log')
      if (this.#folder === undefined || !this.#replaced.has(name)) return saveContainerLog(server, file)
      await cp(join(this.#folder, name), file)
      await saveContainerLog(server, file, undefined, 'a')
    }
    return this.#turns.take(async () => {
      await Promise.all(this.#nodes.map(save))
    })
  }

  /** Waits for a replacement that is under way, and removes the temporary folder. */
  close(): Promise<void> {
    return this.#turns.take(async () => {
      if (this.#folder !== undefined) await rm(this.#folder, { recursive: true, force: true })
    })
  }

  #note(step: PortStep): void {
    if (step.port === 'links') this.#partitions[step.do === 'drop' ? 'add' : 'delete'](step.fault)
    if (step.port !== 'process') return
    const nodes = step.do === 'pause' || step.do === 'resume' ? this.#paused : this.#killed
    for (const node of step.nodes) nodes[step.do === 'start' || step.do === 'resume' ? 'delete' : 'add'](node)
  }
}
