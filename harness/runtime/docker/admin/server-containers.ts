/**
 * Replaces the containers of servers while other faults use them. The engine cannot change a container's image or command, so a
 * node gets a new container. The log of the old one waits in a temporary folder until the run saves its logs.
 */
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ContainerSpec } from '../../../contracts/container-system.ts'
import type { AsyncPorts, PortStep } from '../../../contracts/ports.ts'
import { saveContainerLog } from '../container-logs.ts'
import { tolerating } from '../engine/engine-errors.ts'
import { InTurn } from '../in-turn.ts'
import { type DockerNode, type NodeSetting, replaceServer } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import { makeTemporaryFolder } from '../temporary-folders.ts'
import type { Replacement, Servers } from './servers.ts'

/** From SIGTERM to SIGKILL. */
const STOP_SECONDS = 5
/** Ports that use the containers of servers. */
const SERVER_PORTS = ['process', 'cpu', 'exec']

export type ServerOf = (node: DockerNode, replacement: Replacement) => { setting: NodeSetting; spec: ContainerSpec }

export class ServerContainers implements Servers {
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

  /** After `signal` no server is replaced. */
  constructor(nodes: readonly DockerNode[], serverOf: ServerOf, signal: AbortSignal) {
    this.#nodes = nodes
    this.#serverOf = serverOf
    this.#signal = signal
  }

  /** Aborted when the engine could not replace a server. The node may have no container then. */
  get failed(): AbortSignal {
    return this.#failure.signal
  }

  /** Whether a kill, a pause or a partition is in force. */
  get isDisturbed(): boolean {
    return this.#killed.size + this.#paused.size + this.#partitions.size > 0
  }

  /** The same ports, but they wait while a server is being replaced. */
  guard(ports: AsyncPorts): AsyncPorts {
    const inTurn = <Result>(port: string, act: () => Promise<Result>) =>
      SERVER_PORTS.includes(port) ? this.#turns.take(act) : act()
    return {
      names: ports.names,
      measure: (check) => inTurn(check.port, () => ports.measure(check)),
      perform: (step) => inTurn(step.port, () => ports.perform(step).then(() => this.#note(step))),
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

  /** As AsyncCluster.saveLogs, with the logs of each node's earlier containers first. */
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
