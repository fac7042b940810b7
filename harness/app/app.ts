/**
 * Drives the user's application, for `--app` and for a test with `cluster()` alike. It owns the instances and the feeds, on which
 * the faults (ports.ts) and the steps (steps.ts) act. Only the functions that send inputs and read results come from the caller.
 */
import { appendFileSync, statSync } from 'node:fs'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { FollowedInstance, ServiceBroker } from '../contracts/service-support.ts'
import { until, type Wait } from '../contracts/until.ts'
import type { WatchCluster } from '../contracts/watch.ts'
import { RECOVERY_MS } from '../core/defaults.ts'
import { limitsInForce, logIsFull } from '../core/node-limits.ts'
import { BROKERS, type ServicePoint } from '../core/results/service.ts'
import type { Scenario } from '../core/scenario.ts'
import { mayHaveOutbox } from '../core/service.ts'
import { UndoList } from '../runtime/host/cleanup.ts'
import { watchedFolder } from '../runtime/local/local-cluster.ts'
import { localWatch } from '../runtime/local/local-watch.ts'
import type { Feed } from './feed.ts'
import type { Gate } from './gate.ts'
import { idsIn } from './ids.ts'
import { type AppProgram, type Instance, type InstanceParts, prepareInstance } from './instance.ts'
import { OwnExits } from './own-exits.ts'
import { pointsOf } from './points.ts'
import { portsWithInstances } from './ports.ts'
import { noteProgramSecrets } from './program-secrets.ts'
import { RESTARTED, StrandedWork } from './stranded.ts'
import { Trails } from './trails.ts'

/** A first commit that follows the first result within this time shows no timer. */
const PROMPT_COMMIT_MS = 1_000
const MEASURE_LOGS_MS = 250

/** Ordeal reads only the requests to brokers. */
const UNREAD: FollowedInstance = {
  reader: () => ({ lengthOf: ({ length }) => length, read: () => ({ kind: 'other' }) }),
  expire: async () => [],
}

type Traffic = Pick<ServiceBroker, 'follow' | 'habits' | 'awaitStored' | 'deliveryLimit' | 'close'>

type AppParts = Pick<InstanceParts, 'advertising' | 'logs'> & {
  readonly scenario: Scenario
  readonly servers: Pick<AsyncCluster, 'nodes' | 'watch'>
  /** If this aborts, so does the application's own signal. */
  readonly signal?: AbortSignal
}

export class App {
  readonly scenario: Scenario
  readonly instances: Instance[] = []
  /** The interpreter of plans shares this list, which grows with each call of `add`. */
  readonly names: string[] = []
  readonly feeds: Feed[] = []
  readonly #isInput = (id: number): boolean => this.feeds.some(({ ledger }) => ledger.inputs.has(id))
  readonly trails: Trails = new Trails({
    has: this.#isInput,
    haveBegun: () => this.feeds.some(({ ledger }) => ledger.inputs.size > 0),
    isOpen: (id) => this.feeds.some(({ ledger }) => ledger.isOpen(id)),
    namedBy: (message) => this.feeds[0]?.inputs.inputsIn?.(message) ?? idsIn(message, this.#isInput),
  })
  readonly stranded: StrandedWork = new StrandedWork(this)
  readonly ownExits: OwnExits = new OwnExits(this)
  /** It aborts when the application is stopped, and with it every wait. */
  readonly signal: AbortSignal
  /** `stop` undoes what this list has. */
  readonly made: UndoList = new UndoList()
  /** This follows the instances' requests, if the servers are brokers. */
  traffic: Traffic | undefined
  /** The application is idle if nothing has moved for this long. */
  quietMs = 0
  /** The application gets this long to finish by itself the work that a fault has interrupted. */
  recoveryMs: number
  /** An event may stay in the application's outbox for this long before it counts as stranded. */
  outboxPatienceMs: number
  /** This is 0 unless the application seems to commit on a timer. */
  commitEveryMs = 0
  /** The requests that one input causes, once `learnPoints` has found them. */
  points: readonly ServicePoint[] = []
  /** Those of the points whose requests show no id (single-inputs.ts). */
  rankedPoints: readonly ServicePoint[] = []
  /** The quiet time after the last restart, if results were missing that an outbox could have had. */
  outboxWaitMs: number | undefined
  /** The longest time from an input to its result without faults, or 0 if that is not known. */
  usualDelayMs = 0
  readonly #parts: AppParts
  readonly #ending = new AbortController()
  readonly #logFull = new AbortController()
  readonly #watchers: Parameters<WatchCluster>[] = []
  /** The calls of `add` prepare their instances in turn, so that each knows which names are taken. */
  #preparing: Promise<unknown> = Promise.resolve()

  constructor(parts: AppParts) {
    this.#parts = parts
    this.scenario = parts.scenario
    this.recoveryMs = parts.scenario.recoveryMs ?? RECOVERY_MS
    this.outboxPatienceMs = this.recoveryMs
    this.signal = AbortSignal.any([this.#ending.signal, this.#logFull.signal, parts.signal ?? []].flat())
  }

  get isAutoAcking(): boolean {
    return this.traffic?.habits().includes('auto-ack') === true
  }

  named(name: string): Instance | undefined {
    return this.instances.find((instance) => instance.name === name)
  }

  /** Adds up one count of all instances' gates. */
  count(name: keyof Gate['counts']): number {
    return this.instances.reduce((sum, { gate }) => sum + gate.counts[name], 0)
  }

  get hasOnlyRows(): boolean {
    return this.scenario.results !== undefined && this.scenario.to === undefined
  }

  get takesRequests(): boolean {
    return this.feeds.some(({ inputs }) => inputs.areRequests)
  }

  /** True if the instances have published inputs to the brokers, and have consumed nothing. */
  get onlyProduces(): boolean {
    const publishes = this.trails.positions.values().some((all) => all.some(({ place }) => place === BROKERS))
    return publishes && this.count('consume') === 0
  }

  get mayHaveOutbox(): boolean {
    return mayHaveOutbox(this.scenario) || this.onlyProduces
  }

  get areResultsRelayed(): boolean {
    return this.count(this.hasOnlyRows ? 'toDatabases' : 'outputs') > 0
  }

  /** The number of inputs that have had a result. */
  get handled(): number {
    return new Set(this.feeds.flatMap(({ ledger }) => ledger.shown)).size
  }

  learnPoints(): void {
    this.points = pointsOf(this.trails, this.handled, this.rankedPoints)
  }

  /** Begins to follow the instances' requests, unless that has begun already. */
  follow(begin: (() => Traffic) | undefined): void {
    if (this.traffic !== undefined || begin === undefined) return
    const traffic = begin()
    this.traffic = traffic
    this.made.add(() => traffic.close())
  }

  /** Prepares instances of a program, which get this name and a number. The caller starts them. */
  async add(program: AppProgram, name: string, count: number): Promise<readonly Instance[]> {
    const preparing = this.#preparing.then(() => this.#prepare(program, name, count))
    this.#preparing = preparing.catch(() => {})
    // `stop` may have run while the preparation was still creating things.
    const added = await preparing.finally(() => this.signal.aborted && this.made.undoAll())
    this.signal.throwIfAborted()
    this.instances.push(...added)
    this.trails.isFaultFree = true // A further program has destinations of its own.
    for (const { server } of added) appendFileSync(server.log, '')
    for (const instance of added) this.#limitLog(instance).catch(() => {}) // It rejects when the application stops.
    for (const watcher of this.#watchers) this.#watch(added)(...watcher)
    return added
  }

  /** Returns a cluster in which faults and triggers also reach the instances, including those that are added later. */
  addedTo(cluster: AsyncCluster): AsyncCluster {
    const answers: AsyncCluster['answers'] = async (node) => {
      const instance = this.named(node)
      if (instance === undefined) return cluster.answers?.(node)
      const why = await instance.whyNotReady()
      if (why !== undefined) throw new Error(why)
    }
    return {
      ...cluster,
      lost: AbortSignal.any([this.#logFull.signal, cluster.lost ?? []].flat()),
      ports: portsWithInstances(cluster.ports, this),
      watch: (...watcher) => {
        this.#watchers.push(watcher)
        this.#watch(this.instances)(...watcher)
        return cluster.watch?.(...watcher) === true
      },
      ...(cluster.answers && { answers }),
    }
  }

  /** Waits for a consumer's first commit. One that comes well after the first result shows a timer, which a hold must outlast. */
  async awaitFirstCommit(wait: Wait): Promise<void> {
    if (this.takesRequests || this.isAutoAcking || this.count('consume') === 0) return
    if (!(await until(wait, () => this.count('commits') > 0))) return
    const firstMs = (kind: 'consume' | 'commits') =>
      Math.min(...this.instances.map(({ gate }) => gate.firstMs[kind] ?? Infinity))
    const ledgers = this.feeds.map(({ ledger }) => ledger)
    const beganMs = Math.max(firstMs('consume'), Math.min(...ledgers.map(({ firstSentMs }) => firstSentMs)))
    const withoutResultsMs = Math.max(beganMs, ...ledgers.map((ledger) => ledger.withoutResultsMs))
    if (firstMs('commits') - withoutResultsMs > PROMPT_COMMIT_MS) this.commitEveryMs = firstMs('commits') - beganMs
  }

  /** Shuts down all instances, and starts them again once the last one has ended. */
  async restart(): Promise<void> {
    await this.stranded.awaitResults({ signal: this.signal })
    await this.stranded.noteCure(RESTARTED)
    await Promise.all(this.instances.map((each) => each.shutDown()))
    await Promise.all(this.instances.map((each) => each.start()))
  }

  /** Ends every wait with this error. */
  readonly fail = (error: unknown): void => this.#ending.abort(error)

  /** Kills the instances first, which also removes them from their Kafka groups. Otherwise the next test would wait for them to time out. */
  async stop(): Promise<void> {
    await Promise.allSettled(this.instances.map((instance) => instance.kill()))
    this.#ending.abort()
    await this.made.undoAll()
  }

  async #prepare(program: AppProgram, name: string, count: number): Promise<readonly Instance[]> {
    const { advertising, logs, servers } = this.#parts
    noteProgramSecrets(program)
    const taken = [...this.names, ...servers.nodes]
    const numbered = Array.from({ length: taken.length + count }, (_, i) => `${name}${i + 1}`)
    const names = numbered.filter((each) => !taken.includes(each)).slice(0, count)
    const parts: InstanceParts = {
      ...program,
      ...(await watchedFolder(this.made)),
      advertising,
      logs,
      watch: servers.watch,
      follow: () => this.traffic?.follow() ?? UNREAD,
      isInput: this.#isInput,
      trails: this.trails,
      onOwnExit: (instance, ending) => {
        if (!this.signal.aborted) this.ownExits.noteExit(instance, names, ending)
      },
      made: this.made,
      signal: this.signal,
    }
    const instances: Instance[] = []
    for (const [i, each] of names.entries()) instances.push(await prepareInstance(each, this.names.length + i, parts))
    this.names.push(...names)
    return instances
  }

  /** An instance writes its log itself, so only its end keeps the log from filling the disk. */
  async #limitLog(instance: Instance): Promise<void> {
    const { logBytes } = limitsInForce(this.scenario.limits)
    const wait = { withinMs: Infinity, everyMs: MEASURE_LOGS_MS, signal: this.signal, inBackground: true }
    await until(wait, () => statSync(instance.server.log).size >= logBytes)
    this.#logFull.abort(logIsFull(instance.name, logBytes))
    await instance.server.remove()
  }

  #watch(instances: readonly Instance[]): WatchCluster {
    return localWatch(
      instances.map(({ server }) => server),
      this.signal,
    )
  }
}
