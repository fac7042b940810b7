/**
 * Executes a run on a cluster in containers. The conductor decides which operation or fault comes next, and this driver
 * carries it out, with promises and one monotonic clock. The driver enforces deadlines itself, so a client library that
 * never answers cannot block a run.
 */

import type { Host } from '../../conductor/ask.ts'
import type { Conductor } from '../../conductor/conductor.ts'
import type { Nemesis } from '../../conductor/nemesis-script.ts'
import type { Command, ConductorEvent } from '../../conductor/protocol.ts'
import { type AsyncClient, CLIENT_STARTING, type Completion } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { PluginError } from '../../core/errors.ts'
import { hideInError } from '../../core/hide-secrets.ts'
import type { Op } from '../../core/history/op.ts'
import type { Restarts } from '../judge/effort.ts'
import { AsyncHost } from './async-host.ts'
import type { ConditionLog } from './conditions.ts'
import { LeaderLog, SAMPLE_INTERVAL_NS } from './leader-log.ts'

/** The driver waits this long past a client's deadline before it gives up on the answer. */
const GRACE_MS = 100
/** A client gets this long to close its connection. After that, the run continues without waiting for it. */
const CLOSE_DEADLINE_MS = 2_000
/**
 * At most this many events are handled in one turn of the event loop, so that timers, sockets and signals are not
 * starved.
 */
const EVENTS_PER_TURN = 200

export type AsyncDrive = {
  readonly conductor: Conductor
  readonly cluster: Pick<
    AsyncCluster,
    'nodes' | 'ports' | 'open' | 'ready' | 'recovery' | 'leader' | 'watch' | 'traffic'
  >
  readonly nemesis: Nemesis
  /** The log in which the driver records each leader. The nemesis reads it while waiting for a failover. */
  readonly leaders?: LeaderLog
  readonly restarts?: Restarts
  readonly conditions?: ConditionLog
  readonly deadlineMs: number
  readonly record: (ops: readonly Op[]) => void
  /** This monotonic clock returns whole nanoseconds since the start of the run. */
  readonly nowNs: () => number
  /** This function starts the run's plans, once the main phase has begun. */
  readonly begin?: ((host: Host) => void) | undefined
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
  readonly #clients = new Map<number, { readonly process: number; readonly client: AsyncClient }>()
  readonly #closing = new Set<Promise<void>>()
  /** The workers that have had an answer from a client. The clients of the others may still be starting. */
  readonly #started = new Set<number>()
  readonly #settle: { readonly resolve: () => void; readonly reject: (error: unknown) => void }
  #over = false
  #wakeTimer: NodeJS.Timeout | undefined
  #leaderTimer: NodeJS.Timeout | undefined
  #eventsThisTurn = 0
  readonly #deferred: UntimedEvent[] = []

  constructor(drive: AsyncDrive) {
    this.#drive = drive
    this.leaders = drive.leaders ?? new LeaderLog()
    this.#host = new AsyncHost({
      cluster: drive.cluster,
      nowNs: drive.nowNs,
      record: (family, value) => this.#dispatch({ type: 'fault', family, value }),
      performed: (step, beganNs) => {
        drive.restarts?.note(step, beganNs)
        drive.conditions?.note(step, beganNs, drive.nowNs())
      },
      fail: (error) => this.#end(error),
    })
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    this.finished = promise
    this.#settle = { resolve, reject }
    drive.signal?.addEventListener('abort', () => this.#end(drive.signal?.reason), { once: true })
    if (drive.signal?.aborted === true) this.#end(drive.signal.reason)
    if (drive.cluster.leader !== undefined) void this.#sampleLeader()
    this.#dispatch({ type: 'tick' })
    if (!this.#over) drive.begin?.(this.#host)
  }

  async close(): Promise<void> {
    this.#host.close()
    clearTimeout(this.#wakeTimer)
    clearTimeout(this.#leaderTimer)
    for (const { client } of this.#clients.values()) this.#close(client)
    await Promise.all(this.#closing)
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
    else if (command.type === 'invoke') void this.#invoke(command)
    else if (command.type === 'nemesis')
      this.#host.spawn(this.#drive.nemesis.run(command.action), () => this.#dispatch({ type: 'nemesis-done' }))
    else {
      clearTimeout(this.#wakeTimer)
      // The delay is rounded up, because Node drops fractions of a millisecond and would fire the timer early.
      const delayMs = Math.max(0, Math.ceil((command.timeNs - this.#drive.nowNs()) / 1e6))
      this.#wakeTimer = setTimeout(() => this.#dispatch({ type: 'tick' }), delayMs)
    }
  }

  async #invoke({ worker, process, node, request }: Command & { type: 'invoke' }): Promise<void> {
    const { deadlineMs, conditions, nowNs } = this.#drive
    const { promise: timedOut, resolve } = Promise.withResolvers<Completion>()
    const unanswered: Completion = {
      type: 'info',
      value: request.value,
      error: { code: 'deadline', message: `no answer within ${deadlineMs} ms` },
    }
    const timer = setTimeout(() => resolve(unanswered), deadlineMs + GRACE_MS)
    try {
      const answered = (async () => {
        const answer = await this.#client(worker, process, node).invoke(request, deadlineMs)
        // This answer comes after the deadline, when the client is closed.
        if (answer?.error?.code === CLIENT_STARTING) conditions?.noteStarting(process, nowNs())
        return answer
      })()
      const completion = await Promise.race([answered, timedOut])
      if (!this.#started.has(worker)) conditions?.noteStarting(process, nowNs())
      if (completion !== unanswered) this.#started.add(worker)
      this.#dispatch({ type: 'completed', worker, process, completion: hideInError(completion) })
    } catch (error) {
      // End the run and blame the client. It must report the system's failures as completions, so any exception is its
      // own bug.
      const cause = error instanceof Error ? error.message : String(error)
      const [on, at] = this.#drive.conductor.followsLeader ? ['', ''] : [` on ${node}`, ` at ${node}`]
      this.#end(
        new PluginError('CLIENT_THREW', `the client threw at '${request.f}'${on}: ${cause}`, {
          hint: 'A client resolves with info for every error it cannot prove definite. Contract: harness/contracts/client.ts.',
          facts: { breaches: [`process ${process}${at}: ${JSON.stringify(request)}: ${cause}`] },
          cause: error,
        }),
      )
    } finally {
      clearTimeout(timer)
    }
  }

  /** Returns the client of this process. It opens a new client if the worker's previous process has ended. */
  #client(worker: number, process: number, node: string): AsyncClient {
    const held = this.#clients.get(worker)
    if (held?.process === process) return held.client
    if (held !== undefined) this.#close(held.client)
    const client = this.#drive.cluster.open(node)
    this.#clients.set(worker, { process, client })
    return client
  }

  #close(client: AsyncClient): void {
    const closed = (async () => client.close())().catch(() => undefined)
    const late = new Promise<void>((resolve) => setTimeout(resolve, CLOSE_DEADLINE_MS).unref())
    const closing = Promise.race([closed, late])
    this.#closing.add(closing)
    void closing.then(() => this.#closing.delete(closing))
  }

  async #sampleLeader(): Promise<void> {
    const leader = await (async () => this.#drive.cluster.leader?.())().catch(() => undefined)
    if (this.#over) return
    this.leaders.note(this.#drive.nowNs(), leader)
    this.#leaderTimer = setTimeout(() => void this.#sampleLeader(), SAMPLE_INTERVAL_NS / 1e6)
  }
}
