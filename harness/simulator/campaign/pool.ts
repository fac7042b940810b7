/**
 * A pool of worker threads. It takes a stream of tasks and yields their results in the order of the tasks, for any
 * number of workers. Tasks and results must be plain data (structured clone). The worker's module defines what a task
 * does.
 *
 * A free worker takes the next task, unless that task is `lookAhead` or more places beyond the next result to be
 * yielded. This bounds the number of buffered results.
 */

import { Worker } from 'node:worker_threads'
import { packageFile } from '../../core/entry-points.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { dataOf, errorOf, type PoolAnswer } from './pool-message.ts'

export type PoolOptions = {
  /** The module that each thread runs. It must call `serveTasks` from pool-worker.ts. See `entryPoint`. */
  readonly module: URL
  /** The number of threads, at least 1. */
  readonly workers: number
  /**
   * The maximum number of tasks that were started but whose results were not yielded yet. The default is four per
   * worker.
   */
  readonly lookAhead?: number
  /** On abort, the stream throws the signal's reason, and the workers are terminated even in the middle of a task. */
  readonly signal?: AbortSignal | undefined
}

/** A thread or a child process inherits neither the resolve hook nor the compile cache that the TypeScript sources need. */
export function nodeOptionsFor(module: URL): string[] {
  const hooks = packageFile('harness/from-source.js').href
  return module.pathname.endsWith('.ts') ? ['--import', hooks, '--disable-warning=ExperimentalWarning'] : []
}

/**
 * Yields one result for each task, in order. There may be infinitely many tasks. Leaving the loop terminates all
 * workers.
 *
 * If a task throws, its error is rethrown in place of its result, with its class and code. If a thread dies (out of
 * memory, or its module cannot be loaded), the error is EnvironmentError WORKER_ENDED. An abort throws the signal's
 * reason at once.
 */
export async function* inOrder<Task, Result>(
  tasks: Iterable<Task>,
  { module, workers, lookAhead = 4 * workers, signal }: PoolOptions,
): AsyncGenerator<Result, void, void> {
  signal?.throwIfAborted()
  const threads = new Threads(module, workers)
  const aborted = abortPromise(signal)
  const due: Promise<PoolAnswer>[] = []
  const next = async (): Promise<Result> => {
    const answer = await Promise.race([due.shift() as Promise<PoolAnswer>, aborted.promise])
    if ('error' in answer) throw errorOf(answer.error)
    return answer.result as Result
  }
  try {
    for (const task of tasks) {
      due.push(threads.run(task))
      if (due.length >= lookAhead) yield await next()
    }
    while (due.length > 0) yield await next()
  } finally {
    aborted.ignore()
    await threads.end()
  }
}

type Waiting = { readonly task: unknown; readonly resolve: (answer: PoolAnswer) => void }

/** Hands out tasks in order, each to the first thread that becomes free. */
class Threads {
  readonly #free: Worker[] = []
  readonly #busy = new Map<Worker, Waiting>()
  readonly #waiting: Waiting[] = []
  #alive: number
  #failure: PoolAnswer | undefined

  constructor(module: URL, workers: number) {
    this.#alive = workers
    for (let i = 0; i < workers; i++) this.#free.push(this.#start(module))
  }

  run(task: unknown): Promise<PoolAnswer> {
    return new Promise((resolve) => {
      this.#waiting.push({ task, resolve })
      this.#proceed()
    })
  }

  async end(): Promise<void> {
    await Promise.all([...this.#free, ...this.#busy.keys()].map((worker) => worker.terminate()))
  }

  #start(module: URL): Worker {
    const worker = new Worker(module, { execArgv: nodeOptionsFor(module) })
    let cause: unknown
    worker.on('message', (answer: PoolAnswer) => this.#answered(worker, answer))
    worker.on('error', (error) => {
      cause = error
    })
    worker.on('exit', (code) => this.#died(worker, cause instanceof Error ? cause.message : `exit code ${code}`))
    return worker
  }

  #answered(worker: Worker, answer: PoolAnswer): void {
    this.#busy.get(worker)?.resolve(answer)
    this.#busy.delete(worker)
    this.#free.push(worker)
    this.#proceed()
  }

  #died(worker: Worker, why: string): void {
    const error = new EnvironmentError('WORKER_ENDED', `a worker thread ended by itself: ${why}`, {
      hint: 'If memory is short, use fewer workers.',
      facts: { why },
    })
    this.#failure = { error: dataOf(error) }
    this.#busy.get(worker)?.resolve(this.#failure)
    this.#busy.delete(worker)
    this.#free.splice(0, this.#free.length, ...this.#free.filter((free) => free !== worker))
    this.#alive -= 1
    this.#proceed()
  }

  #proceed(): void {
    if (this.#alive === 0) for (const { resolve } of this.#waiting.splice(0)) resolve(this.#failure as PoolAnswer)
    while (this.#free.length > 0 && this.#waiting.length > 0) {
      const worker = this.#free.shift() as Worker
      const waiting = this.#waiting.shift() as Waiting
      this.#busy.set(worker, waiting)
      worker.postMessage(waiting.task)
    }
  }
}

/** Returns a promise that rejects with the signal's reason on abort. Without a signal it never settles. */
function abortPromise(signal: AbortSignal | undefined): {
  readonly promise: Promise<never>
  readonly ignore: () => void
} {
  let abort = () => {}
  const promise = new Promise<never>((_, reject) => {
    abort = () => reject(signal?.reason)
  })
  // Avoids an unhandled rejection if nothing awaits the promise at the time of the abort. A later await still rejects.
  promise.catch(() => {})
  signal?.addEventListener('abort', abort)
  return { promise, ignore: () => signal?.removeEventListener('abort', abort) }
}
