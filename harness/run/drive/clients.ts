/**
 * Opens, calls and closes the clients of a real cluster, for runs and attempts alike. It enforces the deadlines itself,
 * so a client library that never answers or never closes blocks nothing.
 */

import { asRenewal } from '../../command-client/renewal.ts'
import { type AsyncClient, CLIENT_STARTING, type Completion } from '../../contracts/client.ts'
import { closeClient } from '../../contracts/close-client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { ANY_CLIENT } from '../../contracts/script.ts'
import type { Call } from '../../contracts/script-runtime.ts'
import { messageOf, PluginError } from '../../core/errors.ts'
import { hideInError, hideSecrets } from '../../core/hide-secrets.ts'
import { isProbe } from '../../core/probes.ts'
import type { ClientStarts } from './client-starts.ts'

/** A client gets this long past its deadline to report the timeout in its own words. */
const GRACE_MS = 100

/** The first request of a renewed client gets this much longer, because no spare process was started for it. */
const RENEWAL_GRACE_MS = 20_000

type ClientCall = Call & { readonly isRenewal?: true | undefined }

type ClientOptions = {
  /** If the clients follow the leader, an error does not name the node at which a client began. */
  readonly followsLeader?: boolean
  /** The time past its deadline after which a call is given up. */
  readonly graceMs?: number
  /** If set, a worker keeps its client after an unknown outcome, because a new one would hide that the old one is broken. */
  readonly keepsClients?: true | undefined
  readonly starts?: ClientStarts | undefined
}

export class Clients {
  readonly #cluster: Pick<AsyncCluster, 'open'>
  readonly #options: ClientOptions
  /** The clients of a workload's processes, by worker. */
  readonly #sessions = new Map<number, { readonly process: number; readonly client: AsyncClient }>()
  /** The idle clients of each node, for calls that may use any client. The most recently used client is last. */
  readonly #idle = new Map<string, AsyncClient[]>()
  readonly #closing = new Set<Promise<void>>()

  constructor(cluster: Pick<AsyncCluster, 'open'>, options: ClientOptions = {}) {
    this.#cluster = cluster
    this.#options = options
  }

  /**
   * Sends one operation, and passes its completion to `done`. The outcome is unknown if the deadline passes or `signal` aborts
   * first. If the call got a client of its own, the promise resolves only after closing it, so that it sends nothing later.
   * It rejects if the client throws, because a client must report the system's failures as completions.
   */
  async call(call: ClientCall, done: (completion: Completion) => void, signal?: AbortSignal): Promise<void> {
    const client = this.#clientFor(call)
    let completion: Completion | undefined
    try {
      completion = await this.#awaitOutcome(client, call, signal)
      done(completion)
    } finally {
      if (call.client === ANY_CLIENT) this.#putBack(call.node, client, completion, signal)
      else if (call.session === undefined) await this.#discard(client)
    }
  }

  /** Replaces the idle clients of each node with one newly opened client. */
  renewIdle(): void {
    for (const [node, idle] of this.#idle) {
      for (const client of idle.splice(0)) void this.#discard(client)
      idle.push(asRenewal(() => this.#cluster.open(node)))
    }
  }

  async close(): Promise<void> {
    for (const { client } of this.#sessions.values()) void this.#discard(client)
    for (const client of [...this.#idle.values()].flat()) void this.#discard(client)
    this.#sessions.clear()
    this.#idle.clear()
    await Promise.all(this.#closing)
  }

  #clientFor(call: ClientCall): AsyncClient {
    const { node, session } = call
    if (call.client === ANY_CLIENT) return this.#idle.get(node)?.pop() ?? this.#open(call)
    if (session === undefined) return this.#open(call)
    const held = this.#sessions.get(session.worker)
    const isKept = this.#options.keepsClients && !isProbe(session.process) && !call.isRenewal
    if (held !== undefined && (held.process === session.process || isKept)) return held.client
    // As in Jepsen, an unknown outcome ends a process, and the worker's next process gets a new client.
    if (held !== undefined) void this.#discard(held.client)
    this.#options.starts?.noteOpened(session.worker, call.isRenewal)
    const client = call.isRenewal ? asRenewal(() => this.#open(call)) : this.#open(call)
    this.#sessions.set(session.worker, { process: session.process, client })
    return client
  }

  #open(call: Call): AsyncClient {
    try {
      return this.#cluster.open(call.node, isProbe(call.session?.process ?? 0) ? 'probe' : undefined)
    } catch (error) {
      throw this.#blameClient(call, error)
    }
  }

  async #awaitOutcome(client: AsyncClient, call: ClientCall, signal: AbortSignal | undefined): Promise<Completion> {
    const { request, deadlineMs, session } = call
    const late = Promise.withResolvers<'late'>()
    const giveUp = (): void => late.resolve('late')
    const graceMs = call.isRenewal ? RENEWAL_GRACE_MS : (this.#options.graceMs ?? GRACE_MS)
    const timer = setTimeout(giveUp, signal?.aborted ? 0 : deadlineMs + graceMs)
    signal?.addEventListener('abort', giveUp)
    try {
      const answer = await Promise.race([this.#invoke(client, call), late.promise])
      if (session !== undefined) this.#options.starts?.noteOutcome(session, answer !== 'late')
      if (answer !== 'late') return answer
      const message = `no answer within ${signal?.aborted ? 'the attempt' : `${deadlineMs} ms`}`
      return { type: 'info', value: request.value, error: { code: 'deadline', message } }
    } finally {
      clearTimeout(timer)
      signal?.removeEventListener('abort', giveUp)
    }
  }

  async #invoke(client: AsyncClient, call: Call): Promise<Completion> {
    const { request, deadlineMs, session, probes } = call
    try {
      const answer = await client.invoke(request, deadlineMs)
      // This answer comes after the deadline, when the client is closed.
      if (session !== undefined && answer?.error?.code === CLIENT_STARTING)
        this.#options.starts?.noteNeverSent(session.process)
      return hideInError(answer)
    } catch (error) {
      if (probes === undefined) throw this.#blameClient(call, error)
      return { type: 'info', value: request.value, error: { code: 'threw', message: hideSecrets(messageOf(error)) } }
    }
  }

  #blameClient({ node, request, session, client }: Call, cause: unknown): PluginError {
    const reason = hideSecrets(messageOf(cause))
    const [on, at] = this.#options.followsLeader ? ['', ''] : [` on ${node}`, ` at ${node}`]
    const caller = session === undefined || client !== undefined ? 'the call' : `process ${session.process}`
    return new PluginError('CLIENT_THREW', `the client threw at '${request.f}'${on}: ${reason}`, {
      hint: 'A client resolves with info for every error it cannot prove definite. Contract: harness/contracts/client.ts.',
      facts: { breaches: [`${caller}${at}: ${JSON.stringify(request)}: ${reason}`] },
      cause,
    })
  }

  /** Returns a client to the pool, or closes it after an unknown outcome. An empty pool is refilled at once to hide start-up time. */
  #putBack(node: string, client: AsyncClient, last: Completion | undefined, signal: AbortSignal | undefined): void {
    const idle = this.#idle.get(node) ?? []
    this.#idle.set(node, idle)
    if (last?.type === 'ok' || last?.type === 'fail') return void idle.push(client)
    if (idle.length === 0 && !signal?.aborted) idle.push(this.#cluster.open(node))
    void this.#discard(client)
  }

  #discard(client: AsyncClient): Promise<void> {
    const closing = closeClient(client).then(() => void this.#closing.delete(closing))
    this.#closing.add(closing)
    return closing
  }
}
