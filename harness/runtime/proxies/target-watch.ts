/**
 * Knows whether a server refuses connections. All proxies to the server share one watch. A direct probe is a connection
 * that the server may log or hold against this host, so a healthy server gets one only if there is a reason to doubt it.
 */
import { connect } from 'node:net'
import { within } from '../../contracts/within.ts'
import type { ServerAddress } from '../../core/server-address.ts'
import { type RouteProbe, routeTo } from '../route-table.ts'

const WHILE_DOWN_MS = 50
/** A server does not see the tunnel's probes, so they continue while it is up. */
const WHILE_UP_MS = 500
/** A server that leaves a probe unanswered for this long hangs, which is no refusal. */
export const SILENCE_MS = 1_000
/** The longest time for which a probe holds up a client. */
const WAIT_MS = 250

const watches = new Map<string, TargetWatch>()

export class TargetWatch {
  readonly #target: ServerAddress
  readonly #followers = new Set<(refuses: boolean) => void>()
  #probing: Promise<void> | undefined
  #next: NodeJS.Timeout | undefined

  private constructor(target: ServerAddress) {
    this.#target = target
  }

  /** Calls `follower` after each probe, until `until` aborts. */
  static follow(target: ServerAddress, follower: (refuses: boolean) => void, until: AbortSignal): TargetWatch {
    const key = `${target.host}:${target.port}`
    const watch = watches.get(key) ?? new TargetWatch(target)
    watches.set(key, watch)
    watch.#followers.add(follower)
    until.addEventListener('abort', () => {
      watch.#followers.delete(follower)
      if (watch.#followers.size === 0) watches.delete(key)
    })
    return watch
  }

  /** Probes the server, and waits a short time for the result. */
  async check(withinMs: number = WAIT_MS): Promise<void> {
    await within(withinMs, this.#sharedProbe(), undefined)
  }

  async #sharedProbe(): Promise<void> {
    if (this.#followers.size > 0) this.#probing ??= this.#probe()
    await this.#probing
  }

  async #probe(): Promise<void> {
    clearTimeout(this.#next)
    const route = routeTo(this.#target.host)
    const probe = route?.probe(this.#target) ?? directProbe(this.#target)
    const timer = setTimeout(() => probe.destroy(), SILENCE_MS).unref()
    const failure = await probe.failure
    clearTimeout(timer)
    probe.destroy()
    this.#probing = undefined
    for (const follower of this.#followers) follower(failure !== undefined && failure !== 'ECONNABORTED')
    if (failure !== undefined || route !== undefined)
      this.#next = setTimeout(() => this.#sharedProbe(), failure === undefined ? WHILE_UP_MS : WHILE_DOWN_MS).unref()
  }
}

function directProbe({ host, port }: ServerAddress): RouteProbe {
  const { promise, resolve } = Promise.withResolvers<string | undefined>()
  const socket = connect({ host, port }, () => resolve(undefined)).unref()
  socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code)).on('close', () => resolve('ECONNABORTED'))
  return { failure: promise, destroy: () => socket.destroy() }
}
