/**
 * Watches attached containers for restarts, whether by a fault, a restart policy or the user, and reapplies the active
 * faults in the new network namespace. Until then, for about a second, packets to that node are not dropped. Its peers
 * still drop the packets that it sends, unless its address changed.
 */
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import type Docker from 'dockerode'
import { sleep, until } from '../../../contracts/until.ts'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { InTurn } from '../in-turn.ts'
import type { AttachedNode } from './attached-node.ts'

type Renew = (node: string) => Promise<void>

/** The delay before the engine's event stream is reopened. The stream can break even while the engine is running. */
const RECONNECT_MS = 500

export class Following {
  readonly #nodes: readonly AttachedNode[]
  readonly #turns = new InTurn()
  readonly #lost = new AbortController()
  #renew: Renew = async () => {}
  #events: Readable | undefined
  #isOver = false

  constructor(nodes: readonly AttachedNode[]) {
    this.#nodes = nodes
  }

  /** A signal that is aborted with EnvironmentError NOT_FOLLOWED if faults could not be reapplied after a restart. */
  get lost(): AbortSignal {
    return this.#lost.signal
  }

  /** Starts watching for restarts. `renew` must reapply the active faults to a node. */
  async begin(docker: Docker, renew: Renew): Promise<void> {
    this.#renew = renew
    await this.#open(docker)
  }

  /** Checks for restarts immediately, and resolves when every running node has the active faults applied. */
  now(): Promise<void> {
    return this.#turns.take(async () => {
      if (this.#isOver) return
      const started = await Promise.all(this.#nodes.map(async (node) => ((await node.follow()) ? [node.name] : [])))
      for (const name of started.flat()) await this.#renew(name)
    })
  }

  /** Stops watching, and resolves when any work in progress has finished. */
  async stop(): Promise<void> {
    this.#isOver = true
    this.#events?.destroy()
    await this.#turns.take(async () => {})
  }

  async #open(docker: Docker): Promise<void> {
    const container = this.#nodes.map(({ server }) => server.id)
    // Podman 4.3 calls the exit event `died`, and does not match Docker's `die`.
    const events = (await docker.getEvents({
      filters: { type: ['container'], event: ['start', 'die', 'died'], container },
    })) as Readable
    this.#events = events
    if (this.#isOver) events.destroy()
    void this.#listen(events).then(() => this.#reopen(docker))
  }

  async #reopen(docker: Docker): Promise<void> {
    const wait = { withinMs: Infinity, everyMs: RECONNECT_MS, inBackground: true }
    await sleep(RECONNECT_MS, undefined, wait)
    await until(wait, async () => {
      if (this.#isOver) return true
      try {
        await this.#open(docker)
        await this.#follow() // Catch up on restarts that happened while the stream was closed.
        return true
      } catch {
        return false // The engine does not answer yet, so try again.
      }
    })
  }

  /** Handles container events until the stream ends or breaks. */
  async #listen(events: Readable): Promise<void> {
    try {
      for await (const _ of createInterface({ input: events })) await this.#follow()
    } catch {
      // The event stream broke. Just return, because the caller then reopens it.
    }
  }

  async #follow(): Promise<void> {
    try {
      await this.now()
    } catch (error) {
      if (this.#isOver) return
      const why = `the faults could not be put back into a container that was started again: ${messageOf(error)}`
      this.#lost.abort(new EnvironmentError('NOT_FOLLOWED', why, { hint: 'Check that the container stays up.' }))
    }
  }
}
