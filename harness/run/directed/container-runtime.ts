/**
 * Scripts on a cluster in containers: by promises and one monotonic clock. Deadlines are the harness's own, so that no client
 * library can hold up a play forever.
 */

import { setTimeout } from 'node:timers/promises'
import { POLL_MS } from '../../conductor/script-conditions.ts'
import type { AsyncClient, ClientRequest, Completion } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { Call, MessageLook, ScriptRuntime, Steps } from '../../contracts/script-runtime.ts'
import { PluginError } from '../../core/errors.ts'
import type { MessagePattern } from '../../core/raft/message.ts'

/** Beyond the deadline that a client was given, before it is no longer waited for. */
const GRACE_MS = 100

export class ContainerRuntime implements ScriptRuntime {
  readonly cluster: AsyncCluster
  readonly nowNs: () => number
  readonly #signal: AbortSignal
  readonly #startNs: number
  readonly #calls: Promise<void>[] = []
  /** Why an operation could not be carried out at all. Kept, since nobody may be waiting for that operation. */
  #failed: { readonly error: unknown } | undefined

  /** `signal` ends the play at once where it is. `startNs`: the run's start by the clock of the trace. */
  constructor(cluster: AsyncCluster, nowNs: () => number, signal: AbortSignal, startNs = 0) {
    this.#startNs = startNs
    this.cluster = cluster
    this.nowNs = nowNs
    this.#signal = signal
  }

  /** Rejects with what the steps throw, the signal's reason, and a client's error even if no step waits for that client. */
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
   * Waits for all operations under way and until their clients are closed: from then on nothing is on its way to the
   * cluster. Rejects if one of them could not be carried out.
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

  /** Never rejects for what the system does; a client that throws is broken. */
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

/** Resolves early when the signal comes; whoever waits looks at it. */
function wait(ms: number, signal: AbortSignal): Promise<void> {
  return setTimeout(ms, undefined, { signal }).catch(() => {})
}
