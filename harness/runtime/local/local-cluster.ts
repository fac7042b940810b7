/** Starts a cluster whose nodes are local processes on the loopback interface. It needs no container engine. */
import { rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ContainerSystem, LocalNode } from '../../contracts/container-system.ts'
import type { Settings } from '../../contracts/options.ts'
import { type AsyncPorts, noSuchPort } from '../../contracts/ports.ts'
import { INSTALLED } from '../../contracts/system.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import { nodeNames } from '../../core/node-names.ts'
import { LOOPBACK } from '../../core/server-address.ts'
import { nodeNamed } from '../docker/node-named.ts'
import { systemQuestions } from '../docker/system-questions.ts'
import { UndoList, undoLater } from '../host/cleanup.ts'
import { type Listener, withInnerRestarts } from '../host/inner-restarts.ts'
import { portHolders } from '../host/port-holders.ts'
import { GRACE_MS, killMarked, markOf } from '../host/process-tree.ts'
import { makeTemporaryFolder } from '../host/temporary-folders.ts'
import { missingTools } from '../host/tools.ts'
import { keep } from '../host/watchdog.ts'
import { askOnce, awaitReady, type ReadinessQuestions, withSetup } from '../readiness.ts'
import { getPrograms } from './get-programs.ts'
import { LocalServer, type OnProcess } from './local-server.ts'
import { localWatch } from './local-watch.ts'
import { LogTimes } from './log-times.ts'
import { reservePorts } from './reserve-ports.ts'

type LocalSystem = ContainerSystem & Required<Pick<ContainerSystem, 'localProcess'>>

export type LocalClusterOptions = {
  readonly run: string
  readonly nodes: number
  readonly version?: string | undefined
  readonly settings: Settings
  /** The folder for the servers' output, with a subfolder for each node. */
  readonly logs: string
  readonly signal?: AbortSignal
  readonly onProgress?: (text: string) => void
}

type Logged = { readonly server: LocalServer; readonly times: LogTimes }

const READY_DEADLINE_MS = 60_000

/** Starts the cluster and resolves when every node answers. If it fails, it leaves nothing behind. */
export async function startLocalCluster(system: LocalSystem, options: LocalClusterOptions): Promise<AsyncCluster> {
  const { run, settings, version = INSTALLED, logs, signal, onProgress } = options
  requirePlatform(system.name, version)
  const made = new UndoList()
  const stopping = new AbortController()
  const stop = undoLater(() => {
    stopping.abort()
    return made.undoAll()
  })
  try {
    const { folder, onProcess } = await watchedFolder(made)
    const nodes: LocalNode[] = []
    for (const [i, name] of nodeNames(options.nodes).entries()) {
      const { port, release } = await reservePorts()
      made.add(release)
      nodes.push({ name, address: LOOPBACK, port, folder: join(folder, name), ...system.roles?.[i] })
    }
    const plan = { run, nodes, settings }
    const path = version === INSTALLED ? {} : await getPrograms(system.image(version), folder, signal)
    const servers = nodes.map((node) => {
      const spec = system.localProcess(plan, node)
      const environment = { ...path, ...spec.environment }
      return new LocalServer(node, { ...spec, environment }, join(logs, node.name, 'server.log'), onProcess)
    })
    const logged = servers.map((server) => ({ server, times: new LogTimes(server.log, stopping.signal) }))
    made.add(() => Promise.all(logged.map(({ server, times }) => server.remove().finally(() => times.seal()))))
    signal?.throwIfAborted()
    await Promise.all(servers.map((server) => server.start()))
    const questions = readinessOf(withSetup(system, plan), servers)
    const ready = (deadlineMs: number, limitMs?: number) =>
      awaitReady(nodes, questions, { deadlineMs, limitMs, signal, onProgress })
    await ready(READY_DEADLINE_MS)
    for (const server of servers) server.requireRunning() // Nodes without clients were not probed.
    await system.examine?.(plan, READY_DEADLINE_MS)
    const watch = localWatch(servers, stopping.signal)
    const cluster: AsyncCluster = {
      nodes: nodes.map(({ name }) => name),
      ports: processPort(servers),
      versions: {
        ...(version !== INSTALLED && { [system.name]: version }),
        ...(await system.features?.(nodes[0] as LocalNode, READY_DEADLINE_MS)),
        servers: nodes.map(({ name, address, port }) => `${name} ${address}:${port}`).join(', '),
      },
      open: (name) => system.open(nodeNamed(nodes, name), settings, undefined, nodes),
      ready,
      answers: (name) => askOnce(nodeNamed(nodes, name), (node, ms) => system.ready(node, ms)),
      ...systemQuestions(system, () => nodes, settings, { stopped: stopping.signal, watch }),
      watch,
      // The servers write directly to the run's log files. Only a test with cluster() keeps copies elsewhere.
      saveLogs: async (directory) =>
        resolve(directory) === resolve(logs) ? undefined : stampCopies(logged, directory),
      stop,
    }
    return await withInnerRestarts(cluster, listenersOf(nodes, servers), stopping.signal)
  } catch (error) {
    await stop()
    await made.undoAll() // Clean up again, in case a signal ran `stop` while the start was still creating things.
    throw error
  }
}

function listenersOf(nodes: readonly LocalNode[], servers: readonly LocalServer[]): readonly Listener[] {
  return nodes.flatMap(({ name, port }) => {
    const leader = () => nodeNamed(servers, name).pid
    return portHolders({ name, port, life: leader, leader })
  })
}

async function stampCopies(logged: readonly Logged[], directory: string): Promise<void> {
  for (const { server, times } of logged) await times.seal(join(directory, server.name, 'server.log'))
}

function requirePlatform(name: string, version: string): void {
  if (process.platform === 'linux') return
  if (process.platform === 'win32' || missingTools(['ps']).length > 0)
    throw new EnvironmentError(
      'NOT_LINUX',
      'nodes that are local processes need Linux, or macOS with `ps` on the PATH',
      {
        hint: 'On Windows, run ordeal inside WSL 2.',
      },
    )
  if (version !== INSTALLED)
    throw new EnvironmentError('NOT_LINUX', `ordeal gets the programs of ${name} ${version} only for Linux`, {
      hint: `Install them yourself, and give --version ${INSTALLED}.`,
    })
}

/** Makes a folder for the nodes. If ordeal is killed, the watchdog removes it, and ends the servers that `onProcess` has reported. */
export async function watchedFolder(
  made: UndoList,
): Promise<{ readonly folder: string; readonly onProcess: OnProcess }> {
  const folder = await makeTemporaryFolder('nodes')
  const releaseFolder = keep({ folder, mark: markOf(folder) })
  made.add(async () => {
    killMarked(folder)
    await rm(folder, { recursive: true, force: true })
    releaseFolder()
  })
  const releases = new Map<number, () => void>()
  const onProcess: OnProcess = (event, leader) => {
    if (event === 'started') releases.set(leader, keep({ leader, graceMs: GRACE_MS }))
    else releases.get(leader)?.()
  }
  return { folder, onProcess }
}

function readinessOf(system: LocalSystem, servers: readonly LocalServer[]): ReadinessQuestions {
  return {
    answers: (node, deadlineMs) => system.ready(node, deadlineMs),
    checkAlive: async ({ name }) => nodeNamed(servers, name).requireRunning(),
    lastLines: async ({ name }) => nodeNamed(servers, name).lastLines(),
  }
}

function processPort(servers: readonly LocalServer[]): AsyncPorts {
  return {
    names: ['process'],
    async perform(step) {
      if (step.port !== 'process') throw noSuchPort(step.port)
      const { do: what } = step
      if (what === 'power')
        throw new UsageError('NO_POWER', 'a local process cannot lose power', { hint: 'Use `kill` instead.' })
      await Promise.all(step.nodes.map((name) => nodeNamed(servers, name)[what]()))
    },
    async measure(check) {
      if (check.port !== 'process') throw noSuchPort(check.port)
      const states = check.nodes.map((name) => [name, nodeNamed(servers, name).state()] as const)
      const holds = states.length > 0 && states.every(([, state]) => state === check.state)
      return { holds, detail: Object.fromEntries(states) }
    },
  }
}
