/**
 * Keeps the processes of one node's clients. A client is replaced whenever an operation has an unknown outcome, and a
 * fault often hits all clients of a node together, so one spare process is started in advance for each open client.
 *
 * On a busy machine a process may need longer to start than an operation may take. Replacing it would add to the load,
 * until no process ever answers. So once a process has been closed while it was starting, each later one gets its
 * first request only when it has started, and a process that got no request is used again.
 */
import { type AsyncClient, CLIENT_STARTING } from '../contracts/client.ts'
import { until } from '../contracts/until.ts'
import type { CommandClient } from './command-client.ts'
import { isRenewal } from './renewal.ts'

const LOOK_AGAIN_MS = 20
const STILL_STARTING = { code: CLIENT_STARTING, message: 'the process of the client was still starting' }

export class ClientPool {
  /** These processes have had no request. The oldest comes first. */
  #spares: CommandClient[] = []
  #open = 0
  #startsSlowly = false

  open(start: () => CommandClient): AsyncClient {
    // Discard spare processes that have exited, as some do if they find no server at their start.
    this.#spares = this.#spares.filter(({ hasEnded }) => !hasEnded)
    // The final reads need new connections, but a spare may have connected long ago. So close the spares, and start no more, since the run is ending.
    const wantsSpares = !isRenewal()
    const retired = Promise.all((wantsSpares ? [] : this.#spares.splice(0)).map((spare) => spare.close()))
    const client = this.#spares.shift() ?? start()
    let [isHeld, isClosed] = [true, false]
    this.#open += 1
    const released = (async () => {
      const isFree = () => isClosed || !this.#startsSlowly || !client.isStarting
      // A client that need not wait is released before `open` returns.
      if (!isFree()) await until({ withinMs: Infinity, everyMs: LOOK_AGAIN_MS }, isFree)
      if (isClosed) return
      isHeld = false
      while (wantsSpares && this.#spares.length < this.#open) this.#spares.push(start())
    })().catch(() => {}) // A spare is optional. If no process can be started, a later `open` throws.
    return {
      invoke: async (request, deadlineMs) => {
        if (isHeld) await released
        return isHeld
          ? { type: 'info', value: request.value, error: STILL_STARTING }
          : client.invoke(request, deadlineMs)
      },
      close: async () => {
        if (isClosed) return
        isClosed = true
        this.#open -= 1
        this.#startsSlowly ||= client.isStarting
        if (isHeld) this.#spares.unshift(client)
        await Promise.all([isHeld ? released : client.close(), retired])
        // End the spare processes if no client is open. A run that replaces its only client has opened the new one by now.
        if (this.#open === 0) await Promise.all(this.#spares.splice(0).map((spare) => spare.close()))
      },
    }
  }
}
