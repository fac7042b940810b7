/**
 * The watchdog is a separate process that restores attached containers if ordeal is killed, since after a SIGKILL only
 * another process can act. It notices when its IPC channel to ordeal closes. The helper containers are labelled with
 * the watchdog as their creator, so that no other run removes them as abandoned while it works.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { entryPoint } from '../../../core/entry-points.ts'
import { EnvironmentError } from '../../../core/errors.ts'
import { identityOf, type ProcessIdentity } from '../../host/process-identity.ts'
import type { Attachment } from './restore.ts'
import type { WatchdogOrder } from './watchdog-main.ts'

/** After compose is killed, the engine still finishes its pending requests. The removal of containers waits this long for them. */
export const REQUESTS_END_MS = 1_000

export class Watchdog {
  readonly #process: ChildProcess
  readonly identity: ProcessIdentity

  private constructor(child: ChildProcess, pid: number) {
    this.#process = child
    this.identity = identityOf(pid)
  }

  /** Starts the watchdog process, or throws EnvironmentError NO_KEEPER. */
  static start(): Watchdog {
    const entry = entryPoint('harness/runtime/docker/attached/watchdog-main')
    // The watchdog is detached (setsid), so that a signal to the terminal's process group does not end it too.
    // It gets none of the Node options of the user's program, since some, such as --input-type, would keep it from starting.
    const child = fork(entry, [], { detached: true, execArgv: [], stdio: ['ignore', 'ignore', 'ignore', 'ipc'] })
    child.on('error', () => {}) // Ignore the error here, because `watch` reports a watchdog process that failed.
    if (child.pid === undefined) throw noWatchdog('its process did not start')
    child.unref()
    return new Watchdog(child, child.pid)
  }

  /**
   * Sends the watchdog what it must restore, replacing any earlier request. No container may be changed before this
   * resolves.
   */
  async watch(attachment: Attachment): Promise<void> {
    const ended = new AbortController()
    const answered = once(this.#process, 'message', { signal: ended.signal })
    const exited = () => ended.abort()
    this.#process.once('exit', exited)
    this.#process.channel?.ref() // After an earlier call, Node would otherwise exit before the watchdog answers.
    try {
      await this.#send({ watch: attachment })
      await answered
    } catch {
      throw noWatchdog('its process ended')
    } finally {
      this.#process.off('exit', exited)
      this.#process.channel?.unref() // Let ordeal exit even while the IPC channel is open.
    }
  }

  /** Lets the watchdog exit, because everything is restored. Calling it again is harmless. */
  end(): Promise<void> {
    return this.#send({ end: true })
  }

  /**
   * Sends a message to the watchdog process, and ignores errors. If that process has exited, the method `watch` reports
   * it.
   */
  async #send(order: WatchdogOrder): Promise<void> {
    if (this.#process.connected) await new Promise((resolve) => this.#process.send(order, resolve))
  }
}

function noWatchdog(why: string): EnvironmentError {
  return new EnvironmentError('NO_KEEPER', `nothing would restore the containers if ordeal were killed: ${why}`, {
    hint: "Ordeal needs a second Node process for that. Check NODE_OPTIONS, and this machine's limits on memory and processes.",
  })
}
