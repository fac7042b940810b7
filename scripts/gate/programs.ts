/** Starts the gate's programs, each in a session of its own, so that a signal reaches a program together with its children. */
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { getPriority, setPriority } from 'node:os'
import { createInterface } from 'node:readline'
import type { Message } from './reporter.ts'

export type ProgramOptions = {
  /** The program yields the processor to all others. */
  readonly isBackground?: boolean
  /** This callback receives the lines of the standard output, which is then not printed. */
  readonly onLine?: (line: string) => void
  readonly onMessage?: (message: Message) => void
}

/** At this nice value, a program gets a tenth of the share of its rivals. At 19 it could stand still for minutes. */
const BACKGROUND_NICE = 10

export class Programs {
  readonly #running = new Set<number>()
  #isInterrupted = false

  get isInterrupted(): boolean {
    return this.#isInterrupted
  }

  /** Passes the signal on to the running programs. No program is started afterwards. */
  interrupt(signal: NodeJS.Signals): void {
    this.#isInterrupted = true
    for (const pid of this.#running) ifPossible(() => process.kill(-pid, signal))
  }

  /** Resolves with true if the program exits with 0. */
  async run(command: string, args: readonly string[], options: ProgramOptions = {}): Promise<boolean> {
    if (this.#isInterrupted) return false
    const { isBackground, onLine, onMessage } = options
    const child = spawn(command, args, {
      detached: true,
      stdio: ['ignore', onLine ? 'pipe' : 'inherit', 'inherit', onMessage ? 'ipc' : 'ignore'],
    })
    const { pid, stdout } = child
    if (pid !== undefined) this.#running.add(pid)
    if (pid !== undefined && isBackground) lowerPriority(pid)
    if (onLine && stdout) createInterface(stdout).on('line', onLine)
    if (onMessage) child.on('message', (message) => onMessage(message as Message))
    child.on('error', (error) => console.error(`${command} could not be started: ${error.message}`))
    const exitCode = await new Promise((closed) => child.on('close', closed))
    if (pid !== undefined) this.#running.delete(pid)
    return exitCode === 0
  }
}

/** Linux may share the processor among sessions first, and a process's nice value then counts only within its session. See sched(7). */
function lowerPriority(pid: number): void {
  ifPossible(() => setPriority(pid, Math.max(BACKGROUND_NICE, getPriority())))
  ifPossible(() => writeFileSync(`/proc/${pid}/autogroup`, String(BACKGROUND_NICE)))
}

function ifPossible(action: () => void): void {
  try {
    action()
  } catch {
    // The process has already exited, or this system lacks the feature.
  }
}
