/**
 * Runs scripts on a cluster in containers, with promises and one monotonic clock. The harness enforces deadlines
 * itself, so that no client library can block an attempt forever.
 */

import { setTimeout } from 'node:timers/promises'
import { POLL_MS } from '../../conductor/script-conditions.ts'
import type { AsyncClient, ClientRequest, Completion } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { Call, MessageLook, ScriptRuntime, Steps } from '../../contracts/script-runtime.ts'
import { PluginError } from '../../core/errors.ts'
import type { MessagePattern } from '../../core/raft/message.ts'

/** The harness waits this long past a client's deadline before it gives up on the answer. */
const GRACE_MS = 100

export class ContainerRuntime implements ScriptRuntime {
  readonly cluster: AsyncCluster
  readonly nowNs: () => number
  readonly #signal: AbortSignal
  readonly #startNs: number
  readonly #calls: Promise<void>[] = []
  /**
   * The first exception from a client. It is stored for later, because the script may not be waiting for that
   * operation.
   */
  #failed: { readonly error: unknown } | undefined

  /** `signal` ends the attempt immediately. `startNs` is the start of the attempt on the clock of the message trace. */
  constructor(cluster: AsyncCluster, nowNs: () => number, signal: AbortSignal, startNs = 0) {
    this.#startNs = startNs
    this.cluster = cluster
    this.nowNs = nowNs
    this.#signal = signal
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
    await Promise.all(this.#calls)
    if (this.#failed !== undefined) throw this.#failed.error
  }

  sleep(ms: number): Promise<void> {
    return wait(ms, this.#signal)
  }

  change(): Promise<void> {
    return this.sleep(POLL_MS)
  }

  invoke(call: Call, done: (completion: Completion) => void): () => Promise<void> {
    const invoking = this.#invoke(call, done).catch((error: unknown) => {
      this.#failed ??= { error }
    })
    this.#calls.push(invoking)
    return () => invoking
  }

  answers(nodes: readonly string[], request: ClientRequest, deadlineMs: number): Promise<readonly boolean[]> {
    return Promise.all(
      nodes.map(async (node) => {
        const client = this.cluster.open(node)
        try {
          return (await client.invoke(request, deadlineMs)).type === 'ok'
        } catch {
          return false
        } finally {
          await client.close()
        }
      }),
    )
  }

  search(patterns: readonly MessagePattern[]): MessageLook | undefined {
    const { messages } = this.cluster
    const shifted = patterns.map((pattern) =>
      pattern.sinceNs === undefined ? pattern : { ...pattern, sinceNs: this.#startNs + pattern.sinceNs },
    )
    return messages && ((leftMs) => messages.awaitMessages(shifted, 0, leftMs))
  }

  /**
   * Executes one operation on a new client, and passes its completion to `done`. A missed deadline completes as info.
   * Rejects only if the client itself throws, which is a bug in the client.
   */
  async #invoke(call: Call, done: (completion: Completion) => void): Promise<void> {
    const { node, request, deadlineMs } = call
    const client = this.cluster.open(node)
    const timer = new AbortController()
    const late = wait(deadlineMs + GRACE_MS, timer.signal).then((): Completion => {
      const error = { code: 'deadline', message: `no answer within ${deadlineMs} ms` }
      return { type: 'info', value: request.value, error }
    })
    try {
      done(await Promise.race([answerOf(client, call), late]))
    } finally {
      timer.abort()
      await client.close()
    }
  }
}

async function answerOf(client: AsyncClient, { node, request, deadlineMs }: Call): Promise<Completion> {
  try {
    return await client.invoke(request, deadlineMs)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new PluginError('CLIENT_THREW', `the client threw at '${request.f}' on ${node}: ${reason}`, {
      hint: 'A client resolves with info for every error it cannot prove definite. Contract: harness/contracts/client.ts.',
      cause: error,
    })
  }
}

/** Resolves early if the signal aborts. The caller must check the signal afterwards. */
function wait(ms: number, signal: AbortSignal): Promise<void> {
  return setTimeout(ms, undefined, { signal }).catch(() => {})
}
