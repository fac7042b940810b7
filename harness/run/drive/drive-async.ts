/**
 * Executes a run on a cluster in containers. The conductor decides which operation or fault comes next, and this driver
 * carries it out, with promises and one monotonic clock.
 */

import type { Command, ConductorEvent } from '../../conductor/protocol.ts'
import type { MessageWindow } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { until } from '../../contracts/until.ts'
import type { Drive } from './actors.ts'
import { AsyncHost } from './async-host.ts'
import { ClientStarts } from './client-starts.ts'
import { Clients } from './clients.ts'
import { LeaderLog, SAMPLE_INTERVAL_NS } from './leader-log.ts'

/**
 * At most this many events are handled in one turn of the event loop, so that timers, sockets and signals are not
 * starved.
 */
const EVENTS_PER_TURN = 200

export type AsyncDrive = Drive & {
  readonly cluster: Pick<
    AsyncCluster,
    'nodes' | 'ports' | 'open' | 'ready' | 'recovery' | 'leader' | 'watch' | 'traffic' | 'lookForExits' | 'exitsAtStart'
  >
  readonly keepsClients?: true | undefined
  /** This monotonic clock returns whole nanoseconds since the start of the run. */
  readonly nowNs: () => number
  /** Aborting this signal ends the run immediately. */
  readonly signal?: AbortSignal
}

/**
 * An event, such as an operation's completion, that gets its timestamp only when it is handled. The late timestamp can
 * only make an operation look longer, so it causes no false violation.
 */
type Untimed<Event> = Event extends ConductorEvent ? Omit<Event, 'timeNs'> : never
type UntimedEvent = Untimed<ConductorEvent>

/**
 * Executes all operations and faults of a run, and resolves with the observed leaders. Rejects with the first error
 * from a generator, a client, the injection of a fault or the writing of the history.
 */
export async function driveAsync(drive: AsyncDrive): Promise<LeaderLog> {
  const driver = new AsyncDriver(drive)
  try {
    await driver.finished
  } finally {
    await driver.close()
  }
  return driver.leaders
}

class AsyncDriver {
  readonly leaders: LeaderLog
  readonly finished: Promise<void>
  readonly #drive: AsyncDrive
  readonly #host: AsyncHost
  readonly #clients: Clients
  readonly #settle: { readonly resolve: () => void; readonly reject: (error: unknown) => void }
  #over = false
  #wakeTimer: NodeJS.Timeout | undefined
  readonly #closed = new AbortController()
  #eventsThisTurn = 0
  readonly #deferred: UntimedEvent[] = []

  constructor(drive: AsyncDrive) {
    this.#drive = drive
    this.leaders = drive.leaders ?? new LeaderLog()
    this.#clients = new Clients(drive.cluster, {
      followsLeader: drive.conductor.followsLeader,
      keepsClients: drive.keepsClients,
      starts: drive.conditions && new ClientStarts(drive.conditions, drive.nowNs),
    })
    this.#host = new AsyncHost({
      cluster: drive.cluster,
      nowNs: drive.nowNs,
      record: (family, value) => this.#dispatch({ type: 'fault', family, value }),
      performed: (...action) => {
        drive.servers?.note(...action)
        drive.conditions?.note(...action)
      },
      fail: (error) => this.#end(error),
    })
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    this.finished = promise
    this.#settle = { resolve, reject }
    drive.signal?.addEventListener('abort', () => this.#end(drive.signal?.reason), { once: true })
    if (drive.signal?.aborted === true) this.#end(drive.signal.reason)
    drive.servers?.noteEarlier(drive.cluster.exitsAtStart)
    drive.servers?.begin(this.#host)
    if (drive.cluster.leader !== undefined) void this.#sampleLeaders()
    this.#dispatch({ type: 'tick' })
    if (!this.#over) drive.begin?.(this.#host)
  }

  async close(): Promise<void> {
    this.#host.close()
    clearTimeout(this.#wakeTimer)
    this.#closed.abort()
    await this.#clients.close()
    await this.#drive.cluster.lookForExits?.()
    this.#drive.servers?.end()
  }

  #end(error?: unknown): void {
    if (this.#over) return
    this.#over = true
    if (error === undefined) this.#settle.resolve()
    else this.#settle.reject(error)
  }

  /**
   * Handles an event now, or in the next turn of the event loop if this turn has reached its limit. Events keep their
   * order.
   */
  #dispatch(event: UntimedEvent): void {
    if (this.#deferred.length > 0 || this.#eventsThisTurn >= EVENTS_PER_TURN) {
      if (this.#deferred.push(event) === 1) setImmediate(() => this.#nextTurn())
      return
    }
    if (this.#eventsThisTurn++ === 0) setImmediate(() => (this.#eventsThisTurn = 0))
    this.#handle(event)
  }

  #nextTurn(): void {
    this.#eventsThisTurn = 0
    for (const event of this.#deferred.splice(0)) this.#handle(event)
  }

  #handle(event: UntimedEvent): void {
    if (this.#over) return
    try {
      const timed: ConductorEvent = { ...event, timeNs: this.#drive.nowNs() }
      const { ops, commands } = this.#drive.conductor.handle(timed)
      this.#drive.record(ops)
      for (const command of commands) this.#carryOut(command)
    } catch (error) {
      this.#end(error)
    }
  }

  #carryOut(command: Command): void {
    if (command.type === 'finished') this.#end()
    else if (command.type === 'invoke') this.#invoke(command)
    else if (command.type === 'nemesis')
      this.#host.spawn(this.#drive.nemesis.run(command.action), () => this.#dispatch({ type: 'nemesis-done' }))
    else {
      clearTimeout(this.#wakeTimer)
      // The delay is rounded up, because Node drops fractions of a millisecond and would fire the timer early.
      const delayMs = Math.max(0, Math.ceil((command.timeNs - this.#drive.nowNs()) / 1e6))
      this.#wakeTimer = setTimeout(() => this.#dispatch({ type: 'tick' }), delayMs)
    }
  }

  #invoke(command: Command & { type: 'invoke' }): void {
    const { worker, process, node, values, isRenewal, deadlineMs = this.#drive.deadlineMs } = command
    let isOpen = true
    // An acknowledgement after the deadline must not be taken for one of the worker's next window.
    const acknowledge: MessageWindow['acknowledge'] = (first, results) => {
      if (isOpen) this.#dispatch({ type: 'acknowledged', worker, first, results })
    }
    const request = values === undefined ? command.request : { ...command.request, window: { values, acknowledge } }
    this.#clients
      .call({ node, request, deadlineMs, session: { worker, process }, isRenewal }, (completion) => {
        isOpen = false
        this.#dispatch({ type: 'completed', worker, process, completion })
      })
      .catch((error: unknown) => this.#end(error))
  }

  async #sampleLeaders(): Promise<void> {
    await until({ withinMs: Infinity, everyMs: SAMPLE_INTERVAL_NS / 1e6, signal: this.#closed.signal }, async () => {
      const leader = await (async () => this.#drive.cluster.leader?.())().catch(() => undefined)
      if (!this.#over) this.leaders.note(this.#drive.nowNs(), leader)
      return this.#over
    }).catch((error: unknown) => this.#end(error))
  }
}
