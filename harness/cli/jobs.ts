/**
 * Implements `--jobs` with child processes. Runs cannot share a process, because the checkers of one would stall the clients
 * of the others. Each child prepares the same command again (job-main.ts), and then does one task at a time.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { flushCompileCache } from 'node:module'
import { entryPoint } from '../core/entry-points.ts'
import { EnvironmentError } from '../core/errors.ts'
import { isOutOfTime, type Observer } from '../execute/observer.ts'
import { finalIfRecorded } from '../execute/recorded-before-error.ts'
import { adoptTrialResults, type TrialResults, trialResults } from '../runtime/docker/engine-trial.ts'
import { undoLater } from '../runtime/host/cleanup.ts'
import { removeDeadRuns } from '../runtime/start.ts'
import { nodeOptionsFor } from '../simulator/campaign/pool.ts'
import { errorOf, type PoolAnswer } from '../simulator/campaign/pool-message.ts'
import { printMessage } from './terminal/output.ts'

/** `module` exports the function `prepareJob`, which takes `args`, and resolves with the function that does a task. */
type Command = { readonly module: string; readonly args: readonly unknown[] }
export type JobOrder =
  | (Command & { readonly task: unknown; readonly trials: TrialResults })
  | { readonly runsAtOnce: number }
  | { readonly abort: true; readonly isOutOfTime: boolean }
export type JobNews =
  | PoolAnswer
  | { readonly kind: 'violation' }
  | { readonly kind: 'interim'; readonly soFar: unknown }
  | { readonly kind: 'trials'; readonly trials: TrialResults }
  | { readonly kind: 'begun' | 'started' | 'message' | 'progress'; readonly text: string; readonly isUrgent?: boolean }

/** A child exits with this code if it could not remove its cluster. */
export const NOT_REMOVED = 75

/** Returns a function that does a task in a child. The caller limits the tasks at once, and the children end with this process. */
export function inJobs<Task, Result>(module: string, ...args: readonly unknown[]): Jobs<Task, Result>['run'] {
  const jobs = new Jobs<Task, Result>({ module, args })
  return (task, observer) => jobs.run(task, observer)
}

class Jobs<Task, Result> {
  readonly #command: Command
  readonly #idle = new Set<ChildProcess>()
  readonly #busy = new Set<ChildProcess>()
  readonly #ends = new WeakMap<ChildProcess, Promise<string>>()
  readonly #said = new Set<string>()

  constructor(command: Command) {
    this.#command = command
  }

  async run(task: Task, observer: Observer): Promise<Result> {
    observer.signal?.throwIfAborted()
    const [child = this.#start()] = this.#idle
    this.#idle.delete(child)
    this.#busy.add(child)
    const abort = () => child.send({ abort: true, isOutOfTime: isOutOfTime(observer) })
    observer.signal?.addEventListener('abort', abort)
    child.send({ ...this.#command, task, trials: trialResults() })
    for (const each of this.#busy) each.send({ runsAtOnce: this.#busy.size })
    try {
      return await this.#follow(child, observer)
    } finally {
      observer.signal?.removeEventListener('abort', abort)
      child.removeAllListeners('message').removeAllListeners('disconnect')
      this.#busy.delete(child)
      if (child.connected) this.#idle.add(child)
    }
  }

  #follow(child: ChildProcess, observer: Observer): Promise<Result> {
    const { onBegun, onStarted, onMessage, onProgress, onViolation } = observer
    const { promise, resolve, reject } = Promise.withResolvers<Result>()
    let directory: string | undefined
    let isViolated = false
    child.on('message', (news: JobNews) => {
      if ('result' in news) return resolve(news.result as Result)
      if ('error' in news) return reject(errorOf(news.error))
      if (news.kind === 'trials') return adoptTrialResults(news.trials)
      if (news.kind === 'interim') return observer.onInterim?.(news.soFar)
      if (news.kind === 'violation') {
        isViolated = true
        return onViolation?.()
      }
      const { kind, text, isUrgent } = news
      const [oldest] = this.#busy
      // The one status line follows the oldest task, since it would otherwise flicker. A violation is always passed on.
      if (kind === 'progress' && (child === oldest || isViolated))
        onProgress?.(() => (this.#busy.size > 1 ? `${text} · ${this.#busy.size} running` : text), isUrgent)
      if (kind === 'started') onStarted?.(text)
      if (kind === 'begun') {
        directory = text
        onBegun?.(text)
      } else if (kind === 'message' && !this.#said.has(text)) {
        this.#said.add(text)
        onMessage?.(text)
      }
    })
    child.on('disconnect', async () => {
      const message = `the process of a job ${await this.#ends.get(child)}`
      const hint = 'Look for its error above. If there is none, memory may be short, so use fewer --jobs.'
      reject(finalIfRecorded(new EnvironmentError('WORKER_ENDED', message, { hint }), directory))
    })
    return promise
  }

  #start(): ChildProcess {
    const main = entryPoint('harness/cli/job-main')
    flushCompileCache() // In a clone, each job would otherwise strip the types of all sources again.
    // The child is detached, so that Ctrl-C reaches only this process, which first writes the reports.
    const child = fork(main, { execArgv: nodeOptionsFor(main), detached: true, serialization: 'advanced' })
    const ended = endOf(child)
    this.#ends.set(child, ended)
    child.on('exit', () => this.#idle.delete(child))
    undoLater(async () => {
      for (const each of [...this.#idle, ...this.#busy]) if (each.connected) each.disconnect()
      await ended
      if (child.exitCode === NOT_REMOVED) throw new Error('see the lines above')
    }, 'what a job has started; remove it with: ordeal clean')
    return child
  }
}

/** Resolves with the words for how the child ended. If it was killed, its cluster is removed first. */
async function endOf(child: ChildProcess): Promise<string> {
  const how = await new Promise<string>((resolve) => {
    child.on('exit', (code, signal) => resolve(signal ? `was killed by ${signal}` : `ended with exit code ${code}`))
    // Other errors come from messages to a child that has ended.
    child.on('error', ({ message }) => child.pid === undefined && resolve(`did not start: ${message}`))
  })
  // This fails on a machine without an engine, where there is nothing to remove.
  if (child.signalCode !== null) await removeDeadRuns(() => {}, printMessage).catch(() => {})
  return how
}
