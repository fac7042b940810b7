/** Manages the server process of one local node across all its restarts. */

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, closeSync, existsSync, fstatSync, mkdirSync, openSync, readSync } from 'node:fs'
import { dirname } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { LocalNode, ProcessSpec } from '../../contracts/container-system.ts'
import type { ExitDetails } from '../../contracts/watch.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { hideSecrets } from '../../core/hide-secrets.ts'
import { EXCERPT_BYTES, logExcerpt } from '../../core/log-excerpt.ts'
import {
  connectionsOf,
  endTree,
  killTree,
  pauseGroup,
  pauseTree,
  resumeTree,
  shutDownTree,
  treeOf,
} from '../host/process-tree.ts'

type Owner = { readonly uid: number; readonly gid: number }
export type OnProcess = (event: 'started' | 'ended', pid: number) => void

const LAST_LINES = 10

export class LocalServer {
  readonly name: string
  /** The file to which the server's output is appended. */
  readonly log: string
  /** These listeners are called at each start and each exit of the server. */
  readonly listeners: ((change: 'start' | 'exit', ending?: ExitDetails) => void)[] = []
  readonly #spec: ProcessSpec
  readonly #owner: Owner | undefined
  readonly #onProcess: OnProcess
  #running: { readonly pid: number; readonly ended: Promise<void> } | undefined
  #lastEnd = ''
  #isRemoved = false
  #shuttingDown: Promise<boolean> | undefined

  /** Creates the node's data and log folders. Throws EnvironmentError NO_USER if the server's user does not exist. */
  constructor({ name, folder }: LocalNode, spec: ProcessSpec, log: string, onProcess: OnProcess) {
    this.name = name
    this.#spec = spec
    this.log = log
    this.#onProcess = onProcess
    this.#owner = spec.user !== undefined && process.getuid?.() === 0 ? ownerNamed(spec.user) : undefined
    mkdirSync(dirname(log), { recursive: true })
    mkdirSync(folder, { mode: 0o700 })
    if (this.#owner !== undefined) chownSync(folder, this.#owner.uid, this.#owner.gid)
  }

  /** The process id of the node's command, while that runs. */
  get pid(): number | undefined {
    return this.#running?.pid
  }

  /** Starts the server unless it is already running. Rejects with EnvironmentError PROCESS_FAILED. */
  async start(): Promise<void> {
    if (this.#running !== undefined || this.#isRemoved) return
    const { command, environment, workingFolder } = this.#spec
    const [program = '', ...args] = command
    const output = openSync(this.log, 'a')
    const logged = fstatSync(output).size
    const child = spawn(program, args, {
      detached: true, // Start the server in a new session (setsid), whose id identifies its descendants.
      cwd: workingFolder,
      env: { ...process.env, ...environment },
      stdio: ['ignore', output, output],
      ...this.#owner,
    })
    closeSync(output)
    const { pid } = child
    if (pid === undefined) {
      const [error] = await once(child, 'error')
      throw new EnvironmentError('PROCESS_FAILED', `${this.name} could not be started: ${messageOf(error)}`, {
        hint: `Is ${program} executable, and in PATH or relative to the definition's folder?`,
      })
    }
    this.#onProcess('started', pid)
    const ended = once(child, 'exit').then(async ([code, signal]) => {
      await this.#shuttingDown // A shell ends at once at SIGTERM, while its child still has work to do.
      await killTree(pid)
      this.#lastEnd = signal ?? `exit code ${code}`
      this.#running = undefined
      this.#onProcess('ended', pid)
      const ending = { how: this.#lastEnd, lines: this.#linesAfter(logged) }
      for (const listener of this.listeners) listener('exit', ending)
    })
    this.#running = { pid, ended }
    for (const listener of this.listeners) listener('start')
  }

  async kill(): Promise<void> {
    if (this.#running === undefined) return
    pauseGroup(this.#running.pid)
    await Promise.all([this.#running.ended, killTree(this.#running.pid)])
  }

  /** Sends SIGTERM, and returns false if a process had to be killed after `graceMs`. */
  async shutDown(graceMs: number): Promise<boolean> {
    if (this.#running === undefined) return true
    this.#shuttingDown = shutDownTree(this.#running.pid, graceMs)
    const [hasEnded] = await Promise.all([this.#shuttingDown, this.#running.ended])
    return hasEnded
  }

  async pause(): Promise<void> {
    if (this.#running !== undefined) await pauseTree(this.#running.pid)
  }

  async resume(): Promise<void> {
    if (this.#running !== undefined) resumeTree(this.#running.pid)
  }

  /** Ends the server for good, so that a fault that heals later cannot restart it. */
  async remove(): Promise<void> {
    this.#isRemoved = true
    if (this.#running !== undefined) await Promise.all([this.#running.ended, endTree(this.#running.pid)])
  }

  /** Returns the state of the server's processes as the kernel reports it. */
  state(): 'running' | 'paused' | 'dead' {
    const tree = this.#running === undefined ? [] : treeOf(this.#running.pid)
    if (tree.length === 0) return 'dead'
    return tree.every(({ isStopped }) => isStopped) ? 'paused' : 'running'
  }

  connections(): number | undefined {
    return this.#running === undefined ? 0 : connectionsOf(this.#running.pid)
  }

  /** Throws EnvironmentError NODE_DIED, with the end of the server's log, if the server has exited. */
  requireRunning(): void {
    if (this.#running !== undefined) return
    const lines = [`node ${this.name} ended with ${this.#lastEnd}`, ...this.lastLines()]
    throw new EnvironmentError('NODE_DIED', lines.join('\n  '), {
      hint: 'The command of a node must run its server in the foreground.',
      facts: { node: this.name },
    })
  }

  lastLines(): readonly string[] {
    return this.#linesAfter(0).slice(-LAST_LINES)
  }

  /** Returns the last lines that follow this position in the log. */
  #linesAfter(position: number): readonly string[] {
    if (!existsSync(this.log)) return []
    const file = openSync(this.log, 'r')
    const { size } = fstatSync(file)
    const tail = Buffer.alloc(Math.min(EXCERPT_BYTES, size < position ? size : size - position))
    readSync(file, tail, 0, tail.length, size - tail.length)
    closeSync(file)
    const lines = hideSecrets(stripVTControlCharacters(tail.toString())).split(/\r?\n/)
    // A copy lets go of the large text, of which the lines are slices.
    return structuredClone(logExcerpt(lines.slice(tail.length === EXCERPT_BYTES ? 1 : 0)))
  }
}

function ownerNamed(user: string): Owner {
  const id = (option: string) => Number(execFileSync('id', [option, '--', user], { encoding: 'utf8', stdio: 'pipe' }))
  try {
    return { uid: id('-u'), gid: id('-g') }
  } catch (cause) {
    const hint = "Create the user that the system's definition names, or run the nodes in containers."
    throw new EnvironmentError('NO_USER', `this machine has no user '${user}'`, { hint, cause })
  }
}
