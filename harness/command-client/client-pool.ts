/**
 * Keeps the processes of one node's clients. A client is replaced whenever an operation has an unknown outcome, and a
 * fault often hits all clients of a node together, so one spare process is started in advance for each open client.
 *
 * On a busy machine a process may need longer to start than an operation may take. Replacing it would add to the load,
 * until no process ever answers. So once a process has been closed while it was starting, the later ones start in turns,
 * which leaves processors for the servers. Each gets its first request only when it has started, and one that got none is used again.
 */
import { type AsyncClient, CLIENT_STARTING } from '../contracts/client.ts'
import { until } from '../contracts/until.ts'
import type { CommandClient } from './command-client.ts'
import { isRenewal } from './renewal.ts'

const LOOK_AGAIN_MS = 20
const STILL_STARTING = { code: CLIENT_STARTING, message: 'the process of the client was still starting' }
/** A process counts as starting while it is busy. Some programs are always busy, so none may hold up the next one for longer than this. */
const LONGEST_TURN_MS = 1_000

/** The process that was started last. All pools wait for it, because they share the machine's processors. */
let turn: { readonly client: CommandClient; readonly endMs: number } | undefined
/** The number of clients, in all pools, that wait for their process to start. No spare may take their turn. */
let waiting = 0

export class ClientPool {
  /** These processes have had no request. The oldest comes first. */
  #spares: CommandClient[] = []
  #open = 0
  #startsSlowly = false

  open(start: () => CommandClient): AsyncClient {
    // The final reads need new connections, but a spare may have connected long ago. So close the spares, and start no more, since the run is ending.
    const wantsSpares = !isRenewal()
    const retired = Promise.all((wantsSpares ? [] : this.#spares.splice(0)).map((spare) => spare.close()))
    let client = this.#takeSpare() ?? this.#startInTurn(start)
    let [isHeld, isClosed] = [true, false]
    this.#open += 1
    const released = (async () => {
      const isFree = (): boolean => {
        if (isClosed) return true
        client ??= this.#takeSpare() ?? this.#startInTurn(start)
        return client !== undefined && (!this.#startsSlowly || !client.isStarting)
      }
      // A client that need not wait is released before `open` returns.
      if (!isFree()) await waitUntil(isFree)
      if (isClosed) return
      isHeld = false
      if (wantsSpares) this.#addSpares(start)
    })().catch(() => {}) // A spare is optional. If no process can be started, a later `open` throws.
    return {
      invoke: async (request, deadlineMs) => {
        if (isHeld) await released
        return isHeld || client === undefined
          ? { type: 'info', value: request.value, error: STILL_STARTING }
          : client.invoke(request, deadlineMs)
      },
      close: async () => {
        if (isClosed) return
        isClosed = true
        this.#open -= 1
        this.#startsSlowly ||= client?.isStarting === true
        if (isHeld && client !== undefined) this.#spares.unshift(client)
        await Promise.all([isHeld ? released : client?.close(), retired])
        // End the spare processes if no client is open. A run that replaces its only client has opened the new one by now.
        if (this.#open === 0) await Promise.all(this.#spares.splice(0).map((spare) => spare.close()))
      },
    }
  }

  #takeSpare(): CommandClient | undefined {
    // Discard spare processes that have exited, as some do if they find no server at their start.
    this.#spares = this.#spares.filter(({ hasEnded }) => !hasEnded)
    return this.#spares.shift()
  }

  #addSpares(start: () => CommandClient): void {
    while (this.#spares.length < this.#open && waiting === 0) {
      const spare = this.#startInTurn(start)
      if (spare === undefined) return
      this.#spares.push(spare)
    }
  }

  /** Returns undefined if another process has its turn. */
  #startInTurn(start: () => CommandClient): CommandClient | undefined {
    if (!this.#startsSlowly) return start()
    if (turn?.client.isStarting && performance.now() < turn.endMs) return undefined
    turn = { client: start(), endMs: performance.now() + LONGEST_TURN_MS }
    return turn.client
  }
}

async function waitUntil(isFree: () => boolean): Promise<void> {
  waiting += 1
  try {
    await until({ withinMs: Infinity, everyMs: LOOK_AGAIN_MS }, isFree)
  } finally {
    waiting -= 1
  }
}
