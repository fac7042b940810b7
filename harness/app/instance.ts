/** One instance of the user's service is a local process that reaches the brokers and its database only through its own proxies. */
import { join } from 'node:path'
import type { ContainerSystem } from '../contracts/container-system.ts'
import type { FollowedInstance } from '../contracts/service-support.ts'
import { sleep, until } from '../contracts/until.ts'
import type { ExitDetails, WatchCluster } from '../contracts/watch.ts'
import { BROKERS } from '../core/results/service.ts'
import { LOOPBACK, type ServerAddress } from '../core/server-address.ts'
import { namesEngine, signalContainers } from '../runtime/docker/marked-containers.ts'
import type { UndoList } from '../runtime/host/cleanup.ts'
import { sealLog } from '../runtime/host/log-secrets.ts'
import { killMarked, MARK } from '../runtime/host/process-tree.ts'
import { LocalServer, type OnProcess } from '../runtime/local/local-server.ts'
import { reservePorts } from '../runtime/local/reserve-ports.ts'
import { LoopbackProxies } from '../runtime/proxies/loopback-proxies.ts'
import { bypassProxy } from '../runtime/proxy-bypass.ts'
import { takesConnections } from '../runtime/takes-connections.ts'
import { filledIn, placeholdersIn, relayedBy } from './commands.ts'
import { DatabaseReader } from './database.ts'
import { Gate } from './gate.ts'
import type { Trails } from './trails.ts'

/** To exit after an error is a correct design, so an instance is started again after this time, as a supervisor would do. */
const RESTART_MS = 1_000
/** An instance keeps exiting once it has exited this often. Fewer exits can be a race, as when two instances both create a table. */
export const EXITS_MAX = 3
/** Kubernetes too kills a process this long after its SIGTERM. */
export const GRACE_MS = 30_000
const CLOSE = { withinMs: 5_000, everyMs: 25 }
/** A connection that stays this long after the last process is gone may be that of a container, which a script has started. */
const LINGER = { withinMs: 500, everyMs: 25 }
const CONNECT_MS = 1_000

export type AppProgram = {
  readonly command: string
  readonly env?: { readonly [name: string]: string }
  /** The servers to which the instance's connections are relayed. */
  readonly addresses: readonly ServerAddress[]
  /** Returns the placeholders that lead the instance with this index to its proxies. */
  placeholders(proxies: readonly ServerAddress[], index: number): { [name: string]: string }
  /** If this is set, an instance is ready only once it has asked for inputs. */
  readonly mustConsume?: true
}

export type InstanceParts = AppProgram & {
  readonly advertising: ContainerSystem['advertising']
  readonly watch: WatchCluster | undefined
  readonly follow: () => FollowedInstance
  readonly isInput: (id: number) => boolean
  readonly trails: Trails
  /** A temporary folder, and the run's folder of logs. */
  readonly folder: string
  readonly logs: string
  readonly onProcess: OnProcess
  readonly onOwnExit: Own['onOwnExit']
  readonly made: UndoList
  readonly signal: AbortSignal
}

type Own = {
  readonly server: LocalServer
  readonly gate: Gate
  readonly database: DatabaseReader
  readonly trails: Trails
  readonly followed: FollowedInstance
  readonly proxies: readonly [toBrokers: LoopbackProxies, toDatabases: LoopbackProxies]
  readonly namesEngine: boolean
  readonly folder: string
  readonly port: number
  /** The time at which the current process first connected to a server or a database. */
  readonly life: { connectedMs: number | undefined }
  readonly readyOnce: 'consumes' | 'listens' | 'connects'
  /** It is called if the instance exits by itself while it works, or if it fails during any start but its first. */
  readonly onOwnExit: (instance: Instance, ending: ExitDetails | undefined) => void
}

/** Opens the proxies of the instance with this index, and starts nothing yet. */
export async function prepareInstance(name: string, index: number, parts: InstanceParts): Promise<Instance> {
  const { command, env = {}, advertising, watch, made, trails, onOwnExit } = parts
  const gate = new Gate()
  const followed = parts.follow()
  const life: Own['life'] = { connectedMs: undefined }
  const allText = [command, ...Object.values(env)].join(' ')
  const databases = relayedBy(allText)
  const toBrokers = await LoopbackProxies.open(parts.addresses, {
    advertising,
    watch,
    requests() {
      gate.counts.toServers += 1
      life.connectedMs ??= performance.now()
      return gate.pass(followed.reader(), trails.tap(name, BROKERS))
    },
  })
  made.add(async () => toBrokers.close())
  const database = new DatabaseReader(parts.isInput)
  const toDatabases = await LoopbackProxies.open(databases, {
    requests({ host, port }) {
      gate.counts.toDatabases += 1
      life.connectedMs ??= performance.now()
      return gate.pass(database, trails.tap(name, `${host}:${port}`))
    },
  })
  made.add(async () => toDatabases.close())
  const { port, release } = await reservePorts()
  made.add(release)
  const values = parts.placeholders(toBrokers.addresses, index)
  for (const [i, far] of databases.entries()) {
    const near = toDatabases.addresses[i] as ServerAddress
    values[`relay:${far.host}:${far.port}`] = `${near.host}:${near.port}`
    values[`relay-port:${far.host}:${far.port}`] = String(near.port)
  }
  const filled = (text: string) => filledIn(text, { ...values, instance: String(index + 1), port: String(port) })
  const folder = join(parts.folder, name)
  const variables = Object.fromEntries(Object.entries(env).map(([variable, text]) => [variable, filled(text)]))
  const environment = { ...process.env, ...variables, [MARK]: `${folder}/` }
  bypassProxy([LOOPBACK], environment)
  const server = new LocalServer(
    { name, address: LOOPBACK, port, folder },
    { command: ['sh', '-c', filled(command)], environment, workingFolder: process.cwd() },
    join(parts.logs, name, 'server.log'),
    parts.onProcess,
  )
  made.add(() => sealLog(server.log))
  made.add(() => server.remove().finally(() => killMarked(folder)))
  // A program that listens may connect only for its first request.
  const usually = placeholdersIn(allText).includes('port') ? 'listens' : 'connects'
  const readyOnce = parts.mustConsume ? 'consumes' : usually
  const own = { server, gate, database, trails, followed, folder, port, namesEngine: namesEngine(allText) }
  return new Instance({ ...own, life, readyOnce, onOwnExit, proxies: [toBrokers, toDatabases] }, parts.signal)
}

export class Instance {
  readonly name: string
  readonly server: LocalServer
  readonly gate: Gate
  readonly database: DatabaseReader
  /** How often it has exited by itself. */
  exits = 0
  startedMs = 0
  /** `whyNotReady` has found that the present process listens on its port. */
  listens = false
  ignoredSigterm = false
  hasOutlivedCommand = false
  readonly shortened: Set<string> = new Set()
  readonly #own: Own
  readonly #signal: AbortSignal
  #shouldRun = false
  /** True once the first start is over. During that start, instances may race to create tables or topics, and the losers may exit. */
  #isSetUp = false
  #mayHaveContainer: boolean
  /** The gate's counts when the process last started or ended. */
  #before = { consume: 0, toServers: 0 }
  readonly #cuts = new Set<number>()
  #cleanedUp: Promise<void> = Promise.resolve()

  constructor(own: Own, signal: AbortSignal) {
    this.#own = own
    this.#signal = signal
    this.#mayHaveContainer = own.namesEngine
    this.name = own.server.name
    this.server = own.server
    this.gate = own.gate
    this.database = own.database
    own.server.listeners.push((change, ending) => {
      if (change === 'exit') this.#reportExit(ending)
      this.#before = { ...own.gate.counts }
      this.listens = false
      if (change === 'start') own.life.connectedMs = undefined
      if (change === 'start') this.startedMs = performance.now()
      // This fails only when the test is over, or when no process can be started, which then shows as a lack of results.
      else this.#afterExit().catch(() => {})
    })
  }

  /** True if the present process has asked for inputs. Until then, it is starting or standing by. */
  get consumes(): boolean {
    return this.gate.counts.consume > this.#before.consume
  }

  /**
   * The time from which a fault can affect the current process: its first connection, or a moment after its start at the latest. The start itself
   * would be too early, because a hold that is healed together with a kill ends just after the new process has started.
   */
  get exposedMs(): number {
    return Math.min(this.#own.life.connectedMs ?? Infinity, this.startedMs + CONNECT_MS)
  }

  async whyNotReady(): Promise<string | undefined> {
    const { readyOnce, port } = this.#own
    if (readyOnce === 'consumes') return this.consumes ? undefined : 'it has not asked for inputs yet'
    if (readyOnce === 'connects')
      return this.gate.counts.toServers > this.#before.toServers ? undefined : 'it has not connected yet'
    const before = this.#before
    const answers = await takesConnections({ host: LOOPBACK, port }, CONNECT_MS).then(
      () => true,
      () => false,
    )
    if (before === this.#before) this.listens = answers
    return answers ? undefined : 'it does not listen yet'
  }

  get port(): number {
    return this.#own.port
  }

  get connections(): number {
    return this.#own.proxies.reduce((sum, { connections }) => sum + connections, 0)
  }

  /** A wrapper such as `docker run` can die while the program lives, which its connections then show. */
  state(): ReturnType<LocalServer['state']> | 'still connected' {
    const state = this.server.state()
    return state === 'dead' && this.connections > 0 ? 'still connected' : state
  }

  async start(): Promise<void> {
    this.#shouldRun = true
    await this.#cleanedUp
    if (this.#shouldRun) await this.server.start()
  }

  async kill(): Promise<void> {
    this.#shouldRun = false
    this.#note('killed')
    await this.server.kill()
    await this.#cleanedUp
  }

  async shutDown(): Promise<void> {
    this.#shouldRun = false
    this.#note('terminated')
    if (!(await this.server.shutDown(GRACE_MS))) this.ignoredSigterm = true
    await this.#cleanedUp
  }

  async pause(): Promise<void> {
    await Promise.all([this.server.pause(), signalContainers(this.#own.folder, 'pause')])
  }

  async resume(): Promise<void> {
    await Promise.all([this.server.resume(), signalContainers(this.#own.folder, 'unpause')])
  }

  /** Resets its connections to databases, and returns their number. */
  disconnectDatabases(): number {
    const [, toDatabases] = this.#own.proxies
    if (toDatabases.connections > 0) this.#note('reset')
    return toDatabases.reset()
  }

  /** Resets its connections, and returns their number. */
  disconnect(onlyWriters: boolean): number {
    if (!onlyWriters || this.gate.heldWriters.length > 0) this.#note('reset')
    if (onlyWriters)
      return this.gate.heldWriters.map((stream) => stream.destroy(new Error('ordeal resets the connection'))).length
    return this.#own.proxies.reduce((sum, proxies) => sum + proxies.reset(), 0)
  }

  /** Begins or ends one fault that lets nothing pass between this instance and the servers or its database. */
  cutOff(fault: number, isCut: boolean): void {
    this.#cuts[isCut ? 'add' : 'delete'](fault)
    for (const proxies of this.#own.proxies) proxies.stall(this.#cuts.size > 0)
  }

  #note(what: Parameters<Trails['noteOnInstance']>[1]): void {
    this.#own.trails.noteOnInstance(this.name, what, this.gate.isHolding)
  }

  #reportExit(ending: ExitDetails | undefined): void {
    const wasAtWork = this.consumes || this.listens
    // A job that neither consumes nor listens may end when it is done.
    const hasFailed = this.#isSetUp && ending?.how !== 'exit code 0'
    if (this.#shouldRun && (wasAtWork || hasFailed)) this.#own.onOwnExit(this, ending)
    this.#isSetUp ||= wasAtWork || !this.#shouldRun
  }

  async #afterExit(): Promise<void> {
    const isOwnExit = this.#shouldRun
    if (isOwnExit) this.exits += 1
    if (isOwnExit) this.#note('exited')
    this.#cleanedUp = this.#cleanUp().finally(() => this.#own.trails.forgetProcess(this.name))
    await Promise.all([this.#cleanedUp, isOwnExit && sleep(RESTART_MS, this.#signal)])
    // A start while the outputs still fail would end in the next exit, and each exit uses up a delivery of the instance's inputs.
    if (isOwnExit) await until({ withinMs: Infinity, signal: this.#signal }, () => !this.gate.isRefusing)
    if (isOwnExit && this.#shouldRun) await this.start()
  }

  async #cleanUp(): Promise<void> {
    killMarked(this.#own.folder)
    this.#mayHaveContainer ||= !(await until(LINGER, () => this.connections === 0))
    if (this.#mayHaveContainer) await signalContainers(this.#own.folder, 'kill')
    if (!(await until({ ...CLOSE, signal: this.#signal }, () => this.connections === 0))) this.hasOutlivedCommand = true
    else for (const timeout of await this.#own.followed.expire()) this.shortened.add(timeout)
  }
}
