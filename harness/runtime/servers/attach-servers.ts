/**
 * Attaches to servers that the user started outside containers. The only possible fault is killing and restarting them,
 * through commands that the user supplies.
 */
import { join } from 'node:path'
import type { AsyncClient } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ContainerSystem, NodeAddress } from '../../contracts/container-system.ts'
import type { Settings } from '../../contracts/options.ts'
import { type AsyncPorts, type Measurement, noSuchPort, type PortCheck, type PortStep } from '../../contracts/ports.ts'
import { until } from '../../contracts/until.ts'
import { serverAt } from '../../core/server-address.ts'
import { nodeNamed } from '../docker/node-named.ts'
import { undoLater } from '../host/cleanup.ts'
import { withInnerRestarts } from '../host/inner-restarts.ts'
import { sealLog } from '../host/log-secrets.ts'
import { portHolders } from '../host/port-holders.ts'
import { withOwnKeys } from '../own-keys.ts'
import { askOnce, awaitReady } from '../readiness.ts'
import { ServerStates } from './server-states.ts'
import { runUserCommand } from './user-command.ts'

export type AttachServersOptions = {
  /** The run's name, which makes the run's keys unique. */
  readonly run: string
  /** The servers' addresses as host:port. The nodes are named n1, n2 and so on in this order. */
  readonly servers: readonly string[]
  /**
   * The shell commands that kill and start a server. They get the node in ORDEAL_NODE and its address in ORDEAL_TARGET.
   * Without them, no server is killed.
   */
  readonly process?: { readonly kill: string; readonly start: string }
  readonly settings: Settings
  /** The folder for the commands' output, with a subfolder for each node. */
  readonly logs: string
  readonly signal?: AbortSignal
  readonly onProgress?: (text: string) => void
}

const READY_DEADLINE_MS = 60_000
const ENDS_WITHIN_MS = 5_000
const STARTS_WITHIN_MS = 30_000
const LOOK_AGAIN_MS = 20
const ON_THIS_MACHINE = /^(localhost|127(\.\d+){3}|::1)$/

/** Resolves when every server answers. Throws EnvironmentError NOT_READY. */
export async function attachServers(
  system: Pick<ContainerSystem, 'ready' | 'open'>,
  { run, servers, process, settings, logs, signal, onProgress }: AttachServersOptions,
): Promise<AsyncCluster> {
  const nodes = servers.map((address, i) => ({ name: `n${i + 1}`, address }))
  const ready = (deadlineMs: number, limitMs?: number) =>
    awaitReady(
      nodes,
      { answers: (node, ms) => system.ready(node, ms), lastLines: async () => [] },
      { deadlineMs, limitMs, signal, onProgress },
    )
  await ready(READY_DEADLINE_MS)
  const stopping = new AbortController()
  const states = new ServerStates(nodes, stopping.signal)
  const processes = process === undefined ? undefined : new Processes(nodes, process, logs, states)
  const cluster: AsyncCluster = {
    nodes: nodes.map(({ name }) => name),
    ports: processes ?? NO_PORTS,
    versions: { servers: nodes.map(({ name, address }) => `${name} ${address}`).join(', ') },
    open: (name) => {
      const client = system.open(nodeNamed(nodes, name), settings, undefined, nodes)
      const report = (hasSucceeded: boolean) => processes?.isKilled(name) || states.noteCall(name, hasSucceeded)
      return withOwnKeys(reportingCalls(client, report), run)
    },
    ready,
    answers: (name) => askOnce(nodeNamed(nodes, name), (node, ms) => system.ready(node, ms)),
    watch: states.watch,
    lookForExits: () => Promise.all(nodes.map(({ name }) => processes?.isKilled(name) || states.lookForExit(name))),
    saveLogs: async () => {}, // There is nothing to save, because the commands write directly to the run's log files.
    async stop() {
      stopping.abort()
      await processes
        ?.startKilled()
        .finally(() => Promise.all(nodes.map(({ name }) => sealLog(join(logs, name, 'server.log')))))
    },
  }
  // A supervisor may restart a server between two looks at its port.
  const listeners = nodes.flatMap(({ name, address }) => {
    const { host, port } = serverAt(address)
    return ON_THIS_MACHINE.test(host) ? portHolders({ name, port, life: () => states.lifeOf(name) }) : []
  })
  return withInnerRestarts(cluster, listeners, stopping.signal)
}

function reportingCalls(client: AsyncClient, report: (hasSucceeded: boolean) => void): AsyncClient {
  return {
    async invoke(request, deadlineMs) {
      let hasSucceeded = false
      try {
        const completion = await client.invoke(request, deadlineMs)
        hasSucceeded = completion.type === 'ok'
        return completion
      } finally {
        report(hasSucceeded)
      }
    },
    close: () => client.close(),
  }
}

const NO_PORTS: AsyncPorts = {
  names: [],
  perform: ({ port }) => Promise.reject(noSuchPort(port)),
  measure: ({ port }) => Promise.reject(noSuchPort(port)),
}

/**
 * Implements the process port with the user's commands. Killed servers are always restarted at the end, however the run
 * ends.
 */
class Processes implements AsyncPorts {
  readonly names = ['process'] as const
  readonly #nodes: readonly NodeAddress[]
  readonly #commands: { readonly kill: string; readonly start: string }
  readonly #logs: string
  readonly #states: ServerStates
  readonly #killed = new Map<string, () => Promise<void>>()

  constructor(
    nodes: readonly NodeAddress[],
    commands: { readonly kill: string; readonly start: string },
    logs: string,
    states: ServerStates,
  ) {
    this.#nodes = nodes
    this.#commands = commands
    this.#logs = logs
    this.#states = states
  }

  async perform(step: PortStep): Promise<void> {
    if (step.port !== 'process' || (step.do !== 'kill' && step.do !== 'start')) throw noSuchPort(step.port)
    await Promise.all(step.nodes.map((name) => (step.do === 'kill' ? this.#kill(name) : this.#killed.get(name)?.())))
  }

  async measure(check: PortCheck): Promise<Measurement> {
    if (check.port !== 'process') throw noSuchPort(check.port)
    // The user's command may start a server in the background, which then opens its port some time later.
    if (check.state === 'running') await Promise.all(check.nodes.map((name) => this.#awaitPort(name)))
    const states = await Promise.all(check.nodes.map(async (name) => [name, await this.#states.stateOf(name)] as const))
    return { holds: states.every(([, state]) => state === check.state), detail: Object.fromEntries(states) }
  }

  isKilled(name: string): boolean {
    return this.#killed.has(name)
  }

  async startKilled(): Promise<void> {
    await Promise.all([...this.#killed.values()].map((start) => start()))
  }

  async #kill(name: string): Promise<void> {
    if (this.#killed.has(name)) return
    const start = async () => {
      await this.#states.stateOf(name) // Record the exit first, in case the server ended only after the kill stopped waiting.
      await this.#run('start', name)
      this.#killed.delete(name)
    }
    this.#killed.set(name, undoLater(start, `${name} was killed and is not started again: ${this.#commands.start}`))
    await this.#states.lookForExit(name)
    await this.#run('kill', name)
    // Wait for the port to close, since a killed process keeps it for a moment and a graceful stop takes longer. If the
    // server stays up, `measure` reports it.
    const hasEnded = async () => (await this.#states.stateOf(name)) !== 'running'
    await until({ withinMs: ENDS_WITHIN_MS, everyMs: LOOK_AGAIN_MS }, hasEnded)
  }

  async #awaitPort(name: string): Promise<void> {
    const isOpen = async () => (await this.#states.stateOf(name)) === 'running'
    await until({ withinMs: STARTS_WITHIN_MS, everyMs: LOOK_AGAIN_MS }, async () => this.#killed.has(name) || isOpen())
  }

  #run(what: 'kill' | 'start', name: string): Promise<void> {
    return runUserCommand({
      option: `--${what}`,
      command: this.#commands[what],
      environment: { ORDEAL_NODE: name, ORDEAL_TARGET: nodeNamed(this.#nodes, name).address },
      log: join(this.#logs, name, 'server.log'),
    })
  }
}
