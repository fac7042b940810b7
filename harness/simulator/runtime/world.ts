/**
 * The World is the simulator's core: it takes events from the queue and dispatches them. It is deterministic, so the
 * seed, the system, its settings and the calls from outside fix every byte of the result. cluster.ts wraps it in the
 * interface that runs use.
 */

import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { SimEffect, SimEvent, SimSystem } from '../../contracts/sim-system.ts'
import { PluginError } from '../../core/errors.ts'
import { nodeNames } from '../../core/node-names.ts'
import { Random } from '../../core/random.ts'
import { ClientLinks } from './client-links.ts'
import { SimClients } from './clients.ts'
import { Deliveries } from './deliveries.ts'
import { carryOut } from './effects.ts'
import { EVENT_KINDS, type MessageEvent, type NodeEvent, type WorldEvent } from './events.ts'
import { Machines } from './machines.ts'
import { Network } from './network.ts'
import { errorText, type NodeCrash, NodeThrew } from './node-crash.ts'
import type { SimObserver } from './observer.ts'
import { clientOptions, networkOptions, type SimOptions } from './options.ts'
import { Process } from './process.ts'
import { EventQueue } from './timeline.ts'
import { Watches } from './watches.ts'

/**
 * The most events that can wait at a paused node before further messages are lost, as when its socket buffers are full.
 */
const WAITING_MAX = 10_000

export class World {
  readonly system: SimSystem
  readonly nodes: readonly string[]
  readonly timeline: EventQueue
  readonly deliveries: Deliveries
  readonly clients: SimClients
  readonly clientLinks: ClientLinks
  readonly machines: Machines
  readonly watches: Watches
  readonly marks = new Map<string, number>()
  readonly crashes: NodeCrash[] = []
  readonly #observer: SimObserver
  readonly #processes: readonly Process[]

  /** Creates the simulation and starts all nodes at time 0. */
  constructor(system: SimSystem, options: SimOptions) {
    this.system = system
    const root = Random.stream(options.seed, 'sim')
    const { observe = {}, keepTrace = true } = options
    this.nodes = nodeNames(options.nodes)
    this.#observer = observe
    this.timeline = new EventQueue(options.eventQueueMax)
    const network = new Network(this.nodes, networkOptions(options.network), root.stream('network'))
    const raft = system.raft === undefined ? undefined : { raft: system.raft, keepTrace }
    this.deliveries = new Deliveries(this.timeline, observe, network, raft, (to, event) => this.#arrive(to, event))
    this.clients = new SimClients(this.timeline, observe, clientOptions(options.clients), root.stream('clients'))
    this.clientLinks = new ClientLinks(
      (event) => this.#reach(event.call.process, event),
      ({ call }) => this.timeline.happened(EVENT_KINDS.lost, call.process, call.id),
    )
    this.#processes = this.nodes.map((_, i) => new Process(i, this.nodes, system, options, root))
    this.watches = new Watches(this.deliveries.traffic)
    this.machines = new Machines(this.timeline, observe, options, root, {
      started: (process, event) => this.#step(process, event),
      ended: (process, waiting) => this.#ended(process, waiting),
      handle: (process, event) => this.#handle(process, event),
      changed: (change, process, reason) => {
        const crash = this.crashes.at(-1)
        const hasThrown = crash?.node === process.name && crash.timeUs === this.timeline.nowUs
        this.watches.report(change, process, reason === undefined ? undefined : { lines: [reason], hasThrown })
      },
    })
    for (const process of this.#processes) this.machines.start(process)
  }

  /** Returns the named node's process, or throws PluginError UNKNOWN_NODE. */
  process(node: string): Process {
    for (const process of this.#processes) if (process.name === node) return process
    const hint = `Use one of ${this.nodes.join(', ')}.`
    throw new PluginError('UNKNOWN_NODE', `the cluster has no node '${node}'`, { hint, facts: { nodes: this.nodes } })
  }

  /** Returns the states of the running nodes, including paused ones, in node order. */
  states(): ReadonlyMap<string, unknown> {
    return statesOf(this.#processes.filter((process) => process.isRunning))
  }

  /** Returns the states of the nodes that are running and not paused. */
  awakeStates(): ReadonlyMap<string, unknown> {
    return statesOf(this.#processes.filter((process) => process.isAwake))
  }

  /** Sends a client's request to its node. See SimCluster.invoke. */
  invoke(node: string, request: ClientRequest, deadlineMs: number, done: (completion: Completion) => void): void {
    this.clients.invoke(this.process(node), request, deadlineMs, done)
  }

  /**
   * Sends an operator's request directly to a node, which must be running and not paused. Returns undefined if the node
   * does not answer in the same step.
   */
  ask(node: string, request: ClientRequest): Completion | undefined {
    let answer: Completion | undefined
    const call = this.clients.direct(this.process(node), request, (completion) => {
      answer = completion
    })
    this.#handle(call.process, { type: 'request', call })
    return answer
  }

  wakeAt(timeUs: number, wake: () => void): void {
    this.timeline.push(timeUs, { type: 'wake', wake })
  }

  exit(process: Process, reason: string): void {
    this.machines.exit(process, reason)
  }

  /** Processes the next event, or returns false if there is none. */
  advance(): boolean {
    const event = this.timeline.next(this.#isLeftover)
    if (event === undefined) return false
    this.#happen(event)
    return true
  }

  readonly #isLeftover = (event: WorldEvent, timeUs: number): boolean => {
    switch (event.type) {
      case 'timer': {
        const { process, timer, life } = event
        if (process.life !== life) return true
        const outcome = process.timers.eventAt(timer, timeUs)
        if (typeof outcome === 'object') this.timeline.push(outcome.againUs, event)
        return outcome !== 'due'
      }
      case 'completion':
      case 'deadline':
        return event.call.isCompleted
      case 'sync':
        return event.sync.isAbandoned
      case 'restart':
        return event.process.restartsAtUs !== timeUs
      default:
        return false
    }
  }

  #happen(event: WorldEvent): void {
    switch (event.type) {
      case 'message':
        this.deliveries.arrive(event)
        break
      case 'timer':
        this.#reach(event.process, event)
        break
      case 'sync':
        event.process.syncs.finish(event.sync)
        if (event.sync.end !== 'fails')
          this.#observer.synced?.(
            event.process.name,
            event.process.disk.newlySynced(event.sync.cover),
            this.timeline.nowUs,
          )
        this.#reach(event.process, event)
        break
      case 'request':
        if (this.clientLinks.passes(event)) this.#reach(event.call.process, event)
        break
      case 'completion':
        this.clients.deliverResult(event.call, event.completion)
        break
      case 'deadline':
        this.clients.deliverResult(event.call)
        break
      case 'restart':
        this.machines.start(event.process)
        break
      case 'wake':
        this.timeline.hash.event(this.timeline.nowUs, EVENT_KINDS.wake, 0, 0)
        event.wake()
    }
  }

  /** A fast path for messages, the most common event. It skips two checks of the event's type. */
  #arrive(process: Process, event: MessageEvent): void {
    if (process.isPaused) this.#reach(process, event)
    else this.#deliver(process, event)
  }

  #deliver(process: Process, { from, message, number, sentUs }: MessageEvent): void {
    this.timeline.happened(EVENT_KINDS.message, process, number)
    this.#observer.delivered?.(from.name, process.name, message, this.timeline.nowUs, sentUs)
    this.#step(process, { type: 'message', from: from.name, message })
  }

  /** Hands an event to its node, or queues it if the node is paused. */
  #reach(process: Process, event: NodeEvent): void {
    if (!process.isPaused) this.#handle(process, event)
    else if (event.type !== 'message' || process.waiting.length < WAITING_MAX) process.waiting.push(event)
    else this.deliveries.lose(event, 'full')
  }

  #handle(process: Process, event: NodeEvent): void {
    const { timeline } = this
    switch (event.type) {
      case 'message':
        this.#deliver(process, event)
        break
      case 'timer':
        if (!process.timers.fires(event.timer, timeline.nowUs)) break
        timeline.happened(EVENT_KINDS.timer, process, event.timer.number)
        this.#step(process, { type: 'timer', timer: event.timer.name })
        break
      case 'sync': {
        const { ticket, life, end } = event.sync
        timeline.happened(EVENT_KINDS.sync, process, ticket)
        if (!process.isRunning || process.life !== life) break
        this.#step(process, end === 'fails' ? { type: 'sync-failed', ticket, code: 'EIO' } : { type: 'synced', ticket })
        break
      }
      case 'request':
        if (this.clients.accept(event.call))
          this.#step(process, { type: 'request', request: event.call.id, body: event.call.request })
    }
  }

  #step(process: Process, event: SimEvent): void {
    let effects: readonly SimEffect[]
    try {
      effects = process.step(event, this.timeline.nowUs)
    } catch (error) {
      if (!(error instanceof NodeThrew)) throw error
      this.#crashed(process, event, error.cause)
      return
    }
    this.#observer.step?.(process.name, process.state, this.timeline.nowUs, event)
    carryOut(this, process, effects)
  }

  /**
   * Treats an exception like an unhandled error in a real process. The process exits, its written data stays, and the
   * supervisor restarts it.
   */
  #crashed(process: Process, event: SimEvent, error: unknown): void {
    this.crashes.push({ node: process.name, event, timeUs: this.timeline.nowUs, error })
    this.exit(process, errorText(error))
  }

  #ended(process: Process, waiting: readonly NodeEvent[]): void {
    this.clients.disconnectAll(process)
    for (const event of waiting)
      if (event.type === 'request') this.clients.disconnect(event.call)
      else if (event.type === 'message') this.deliveries.lose(event, 'dead')
  }
}

function statesOf(processes: readonly Process[]): ReadonlyMap<string, unknown> {
  const states = new Map<string, unknown>()
  for (const process of processes) states.set(process.name, process.state)
  return states
}
