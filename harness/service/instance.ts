/** One instance of the user's service is a local process that reaches the brokers and its database only through its own entrances. */
import { join } from 'node:path'
import type { ContainerSystem } from '../contracts/container-system.ts'
import type { FollowedInstance, ServiceBroker, ServiceSupport } from '../contracts/service-support.ts'
import type { WatchCluster } from '../contracts/watch.ts'
import { LOOPBACK, type ServerAddress } from '../core/server-address.ts'
import { Entrances } from '../runtime/entrances/entrances.ts'
import type { UndoList } from '../runtime/host/cleanup.ts'
import { sealLog } from '../runtime/host/log-secrets.ts'
import { LocalServer, type OnProcess } from '../runtime/local/local-server.ts'
import { killMarked, MARK } from '../runtime/local/process-tree.ts'
import { reservePorts } from '../runtime/local/reserve-ports.ts'
import { bypassProxy } from '../runtime/proxy-bypass.ts'
import { brokerPlaceholders, filledIn, relayedBy } from './commands.ts'
import { databaseReader } from './database.ts'
import { Gate } from './gate.ts'
import type { Ledger } from './ledger.ts'
import { until } from './until.ts'

/** To exit after an error is a correct design, so an instance is started again after this time, as a supervisor would do. */
const RESTART_MS = 1_000
/** Kubernetes too kills a process this long after its SIGTERM. */
export const GRACE_MS = 30_000
const CLOSE_MS = 5_000

export type InstanceParts = {
  readonly command: string
  readonly support: ServiceSupport
  readonly advertising: ContainerSystem['advertising']
  readonly watch: WatchCluster | undefined
  readonly broker: ServiceBroker
  readonly ledger: Ledger
  /** A temporary folder, and the run's folder of logs. */
  readonly folder: string
  readonly logs: string
  readonly onProcess: OnProcess
  readonly made: UndoList
  readonly signal: AbortSignal
}

type Own = {
  readonly server: LocalServer
  readonly gate: Gate
  readonly followed: FollowedInstance
  readonly entrances: readonly Entrances[]
  readonly folder: string
}

/** Opens the entrances of the instance with this index, and starts nothing yet. */
export async function prepareInstance(name: string, index: number, parts: InstanceParts): Promise<Instance> {
  const { command, support, advertising, watch, broker, made } = parts
  const [gate, followed, databases] = [new Gate(), broker.follow(), relayedBy(command)]
  const toBrokers = await Entrances.open(broker.addresses, {
    advertising,
    watch,
    requests: () => gate.pass(followed.reader()),
  })
  made.add(async () => toBrokers.close())
  const ofDatabases = databaseReader((id) => parts.ledger.inputs.has(id))
  const toDatabases = await Entrances.open(databases, {
    requests() {
      gate.counts.toDatabases += 1
      return gate.pass(ofDatabases)
    },
  })
  made.add(async () => toDatabases.close())
  const { port, release } = await reservePorts()
  made.add(release)
  const { addresses } = toBrokers
  const values = brokerPlaceholders(support, [...addresses.slice(index), ...addresses.slice(0, index)])
  for (const [i, far] of databases.entries()) {
    const near = toDatabases.addresses[i] as ServerAddress
    values[`relay:${far.host}:${far.port}`] = `${near.host}:${near.port}`
    values[`relay-port:${far.host}:${far.port}`] = String(near.port)
  }
  const script = filledIn(command, { ...values, instance: String(index + 1), port: String(port) })
  const folder = join(parts.folder, name)
  const environment = { ...process.env, [MARK]: `${folder}/` }
  bypassProxy([LOOPBACK], environment)
  const server = new LocalServer(
    { name, address: LOOPBACK, port, folder },
    { command: ['sh', '-c', script], environment, workingFolder: process.cwd() },
    join(parts.logs, name, 'server.log'),
    parts.onProcess,
  )
  made.add(() => sealLog(server.log))
  made.add(() => server.remove().finally(() => killMarked(folder)))
  return new Instance({ server, gate, followed, entrances: [toBrokers, toDatabases], folder }, parts.signal)
}

export class Instance {
  readonly name: string
  readonly server: LocalServer
  readonly gate: Gate
  /** How often it has exited by itself. */
  exits = 0
  startedMs = 0
  ignoredSigterm = false
  hasOutlivedCommand = false
  readonly shortened: Set<string> = new Set()
  readonly #own: Own
  readonly #signal: AbortSignal
  #shouldRun = false
  #consumedBefore = 0
  #cleanedUp: Promise<void> = Promise.resolve()

  constructor(own: Own, signal: AbortSignal) {
    this.#own = own
    this.#signal = signal
    this.name = own.server.name
    this.server = own.server
    this.gate = own.gate
    own.server.listeners.push((change) => {
      this.#consumedBefore = own.gate.counts.consume
      if (change === 'start') this.startedMs = performance.now()
      // This fails only when the test is over, or when no process can be started, which then shows as a lack of results.
      else this.#afterExit().catch(() => {})
    })
  }

  /** True if the present process has asked for inputs. Until then, it is starting or standing by. */
  get consumes(): boolean {
    return this.gate.counts.consume > this.#consumedBefore
  }

  get connections(): number {
    return this.#own.entrances.reduce((sum, { connections }) => sum + connections, 0)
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
    await this.server.kill()
    await this.#cleanedUp
  }

  async shutDown(): Promise<void> {
    this.#shouldRun = false
    if (!(await this.server.shutDown(GRACE_MS))) this.ignoredSigterm = true
    await this.#cleanedUp
  }

  /** Resets its connections, and returns their number. */
  disconnect(onlyWriters: boolean): number {
    if (onlyWriters)
      return this.gate.heldWriters.map((stream) => stream.destroy(new Error('ordeal resets the connection'))).length
    return this.#own.entrances.reduce((sum, entrances) => sum + entrances.reset(), 0)
  }

  async #afterExit(): Promise<void> {
    const isOwnExit = this.#shouldRun
    if (isOwnExit) this.exits += 1
    this.#cleanedUp = this.#cleanUp()
    await Promise.all([this.#cleanedUp, isOwnExit && until(this.#signal, RESTART_MS)])
    if (isOwnExit && this.#shouldRun) await this.start()
  }

  async #cleanUp(): Promise<void> {
    killMarked(this.#own.folder)
    if (!(await until(this.#signal, CLOSE_MS, () => this.connections === 0))) this.hasOutlivedCommand = true
    else for (const timeout of await this.#own.followed.expire()) this.shortened.add(timeout)
  }
}
