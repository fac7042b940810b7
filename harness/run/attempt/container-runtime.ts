/** Runs scripts on a cluster in containers, with promises and one monotonic clock. */

import type { Host } from '../../../nemesis/tasks/ask.ts'
import type { Performed, RecordFault } from '../../../nemesis/tasks/sim-host.ts'
import { POLL_MS } from '../../conductor/script-conditions.ts'
import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { ANY_CLIENT } from '../../contracts/script.ts'
import type { Call, CopyLogs, MessageLook, ScriptRuntime, Steps } from '../../contracts/script-runtime.ts'
import { sleep } from '../../contracts/until.ts'
import type { MessagePattern } from '../../core/raft/message.ts'
import { AsyncHost } from '../drive/async-host.ts'
import { Clients } from '../drive/clients.ts'

/** Each test of readiness opens a new client, and a client program may need this long to start before it reads the request. */
const CLIENT_START_MS = 20_000

export class ContainerRuntime implements ScriptRuntime {
  readonly cluster: AsyncCluster
  readonly nowNs: () => number
  readonly copyLogs: CopyLogs | undefined
  readonly #signal: AbortSignal
  readonly #startNs: number
  readonly #calls = new Set<Promise<void>>()
  readonly #clients: Clients
  readonly #closed = new AbortController()
  /** Wakes a pending call of `runUntil`, so that it tests its condition again. */
  #changed: () => void = () => {}
  /**
   * The first exception from a client. It is stored for later, because the script may not be waiting for that
   * operation.
   */
  #failed: { readonly error: unknown } | undefined

  /** `signal` ends the attempt immediately. `startNs` is the start of the attempt on the clock of the message trace. */
  constructor(cluster: AsyncCluster, nowNs: () => number, signal: AbortSignal, startNs = 0, copyLogs?: CopyLogs) {
    this.copyLogs = copyLogs
    this.#startNs = startNs
    this.cluster = cluster
    this.#clients = new Clients(cluster)
    this.nowNs = nowNs
    this.#signal = signal
    signal.addEventListener('abort', () => this.#changed(), { once: true, signal: this.#closed.signal })
  }

  /**
   * Runs a script to its end, by awaiting each promise that it yields. Rejects with the script's error or the signal's
   * reason. It also rejects if a client throws, even in an operation that the script does not wait for.
   */
  async run<Result>(steps: Steps<Result>): Promise<Result> {
    let step = steps.next()
    while (step.done !== true) {
      let result: unknown
      try {
        result = await step.value
        this.#signal.throwIfAborted()
        if (this.#failed !== undefined) throw this.#failed.error
      } catch (error) {
        step = steps.throw(error)
        continue
      }
      step = steps.next(result)
    }
    return step.value
  }

  /**
   * Waits until all pending operations have ended and their clients are closed, so that no more requests can reach the
   * cluster. Rejects if an operation could not be executed.
   */
  async close(): Promise<void> {
    this.#closed.abort()
    await Promise.all(this.#calls)
    await this.#clients.close()
    if (this.#failed !== undefined) throw this.#failed.error
  }

  /** Resolves early if the attempt is interrupted, which `run` then notices. */
  sleep(ms: number): Promise<void> {
    return sleep(ms, this.#signal).catch(() => {})
  }

  change(): Promise<void> {
    return this.sleep(POLL_MS)
  }

  host(record: RecordFault, performed?: Performed): Host {
    const fail = (error: unknown) => void this.#track(Promise.reject(error))
    const host = new AsyncHost({ cluster: this.cluster, nowNs: this.nowNs, record, performed, fail })
    this.#closed.signal.addEventListener('abort', () => host.close())
    return {
      nodes: host.nodes,
      leaderPollNs: host.leaderPollNs,
      watch: host.watch,
      nowNs: host.nowNs,
      wakeAt: (timeNs, wake) => host.wakeAt(timeNs, wake),
      spawn: (task, done) =>
        host.spawn(task, () => {
          done?.()
          this.#changed()
        }),
    }
  }

  async runUntil(isOver: () => boolean): Promise<void> {
    while (!isOver() && !this.#signal.aborted && this.#failed === undefined)
      await new Promise<void>((resolve) => (this.#changed = resolve))
  }

  invoke(call: Call, done: (completion: Completion) => void): () => Promise<void> {
    // An operation on a client from the shared pool may wait for minutes, so stop waiting when the scenario ends.
    const ended = call.client === ANY_CLIENT ? AbortSignal.any([this.#closed.signal, this.#signal]) : undefined
    // An attempt that is interrupted must not go on with its workload.
    const invoking = this.#track(
      this.#closed.signal.aborted ? Promise.resolve() : this.#clients.call(call, done, ended),
    )
    return () => invoking
  }

  renewClients(): void {
    this.#clients.renewIdle()
  }

  /** Tracks background work, so that `close` waits for it and `run` throws its error. */
  #track(work: Promise<void>): Promise<void> {
    const tracked: Promise<void> = work
      .catch((error: unknown) => {
        this.#failed ??= { error }
      })
      .then(() => {
        this.#calls.delete(tracked)
        this.#changed()
      })
    this.#calls.add(tracked)
    return tracked
  }

  answers(nodes: readonly string[], request: ClientRequest, deadlineMs: number): Promise<readonly boolean[]> {
    const clients = new Clients(this.cluster, { graceMs: CLIENT_START_MS })
    return Promise.all(
      nodes.map(async (node) => {
        let outcome: Completion | undefined
        const call = { node, request, deadlineMs }
        await clients.call(call, (completion) => (outcome = completion), this.#signal).catch(() => {})
        return outcome?.type === 'ok'
      }),
    )
  }

  search(patterns: readonly MessagePattern[]): MessageLook | undefined {
    const { messages } = this.cluster
    const shifted = patterns.map((pattern) =>
      pattern.sinceNs === undefined ? pattern : { ...pattern, sinceNs: this.#startNs + pattern.sinceNs },
    )
    if (messages === undefined) return undefined
    // Captured messages are stamped with the machine's clock, but scripts count time from the start of the attempt.
    return async (leftMs) =>
      (await messages.awaitMessages(shifted, 0, leftMs))?.map((record) => ({
        ...record,
        timeNs: record.timeNs - this.#startNs,
      }))
  }
}
